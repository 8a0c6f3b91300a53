/**
 * The Unix sockets of a shared directory. They are in a folder that only the owner's user may enter, which is all the
 * authentication there is. Each owner makes that folder again, while it holds the lock.
 *
 * On Windows the folder has the tokens of named pipes, and its mode is ignored (`fs__mkdir` in libuv's `src/win/fs.c`).
 */
import { CodedError, invariant, messageOf, type NodeId } from '@quorate/core';
import type { ByteStream } from '@quorate/core/internal';
import { type Platform, platformOf } from '../../platform/platform.ts';
import { type LockedStorage, lockStorage, releaseReserves } from '../local/cluster-lock.ts';
import { LocalNodes, type LocalNodesParts } from '../local/local-nodes.ts';
import type { Claim, OwnNodes } from './ownership.ts';
import { ownerSocket } from './roster.ts';

/** No member may have a name that begins with `lock.`, so this cannot collide with the folder of a node. */
const folderName = 'lock.sockets';

/** The path of the directory may be longer than that of a socket is allowed to be. */
export async function connectIn(platform: Platform, directory: string, socket: string): Promise<ByteStream> {
  const place = await platform.openPlace(`${directory}/${folderName}`);
  return platform.connectTo(`${place.socketPath}/${socket}`).finally(() => place.close());
}

type NodesParts = Pick<LocalNodesParts, 'app' | 'options' | 'isDownHeard'>;

/** @throws CodedError as `lockStorage` */
export async function claimDirectory(parts: NodesParts): Promise<Claim & { readonly directory: string }> {
  const locked = await lockStorage(parts.options, parts.app);
  const claim = new DirectoryClaim(locked, parts);
  const { directory } = claim;
  // If the lock files of an owner in another container were removed, this socket is the last sign of it.
  const owner = await connectIn(platformOf(parts.app.clock), directory, ownerSocket).catch(() => undefined);
  if (owner === undefined) return claim;
  owner.close();
  await locked.release();
  const line = `${directory} is in use by another process, whose lock files were removed`;
  throw new CodedError('ERR_DIRECTORY_IN_USE', line, { directory, isKnown: true });
}

class DirectoryClaim implements Claim {
  readonly clusterId: string;
  /** The real path. */
  readonly directory: string;
  readonly #locked: LockedStorage;
  readonly #parts: NodesParts;
  readonly #platform: Platform;
  readonly #sockets = new Map<NodeId, string>();
  #place: Awaited<ReturnType<Platform['openPlace']>> | undefined;
  #listener: { close(): void } | undefined;

  constructor(locked: LockedStorage, parts: NodesParts) {
    invariant(locked.storage !== 'memory', 'a shared cluster has a directory');
    this.clusterId = locked.identity.clusterId;
    this.#locked = locked;
    this.#parts = parts;
    this.#platform = platformOf(parts.app.clock);
    this.directory = locked.storage.directory;
  }

  get #folder(): string {
    return `${this.directory}/${folderName}`;
  }

  async listen(onStream: (stream: ByteStream) => void): Promise<void> {
    const folder = this.#folder;
    const makeFolder = () => this.#platform.makePrivateFolder(folder);
    try {
      await this.#platform.removeTree(folder);
      await makeFolder().catch(async (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOSPC') throw error;
        await releaseReserves(this.#platform.fileSystem, this.directory);
        await makeFolder();
      });
      this.#place = await this.#platform.openPlace(folder);
      this.#listener = await this.#platform.listenAt(`${this.#place.socketPath}/${ownerSocket}`, onStream);
    } catch (cause) {
      const line = `cannot listen for guests in ${folder}: ${messageOf(cause)}`;
      throw new CodedError('ERR_LISTEN_FAILED', line, { path: folder }, { cause });
    }
  }

  socketOf(node: NodeId): string | undefined {
    return this.#sockets.get(node);
  }

  startNodes({ emit, ...sharing }: Parameters<Claim['startNodes']>[0]): Promise<OwnNodes> {
    const release = () => this.#closeFolder().then(this.#locked.release);
    return LocalNodes.start({
      ...this.#parts,
      emit,
      locked: { ...this.#locked, release, abandon: () => this.abandon() },
      sharing: { ...sharing, newSocket: (node) => this.#newSocket(node) },
    });
  }

  abandon(): Promise<void> {
    return this.#closeFolder().then(this.#locked.abandon);
  }

  /** The name is new each time, because the thread before may have left its socket behind. */
  #newSocket(node: NodeId): string {
    const former = this.#sockets.get(node);
    if (former !== undefined) this.#platform.removeTree(`${this.#folder}/${former}`).catch(() => undefined);
    const socket = `${this.#platform.randomBytes(6).toString('hex')}.sock`;
    this.#sockets.set(node, socket);
    return `${this.#place?.socketPath}/${socket}`;
  }

  /** This has to happen under the lock, or it could remove the sockets of the next owner. */
  async #closeFolder(): Promise<void> {
    const place = this.#place;
    this.#listener?.close();
    this.#listener = this.#place = undefined;
    if (place === undefined) return;
    await Promise.allSettled([this.#platform.removeTree(this.#folder), place.close()]);
  }
}
