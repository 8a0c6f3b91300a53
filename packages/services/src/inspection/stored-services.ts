/**
 * The services on the data of a backup or of a stopped directory. Each group is a state in memory, so the ordinary clients
 * can read it, and what they write to open themselves or to settle a transaction goes nowhere.
 */
import { readFile } from 'node:fs/promises';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import type { StoredCluster } from '@quorate/cluster/maintenance/inspection/stored-cluster';
import { NotYet, type WakeContext } from '@quorate/consensus';
import { CodedError, systemClock } from '@quorate/core';
import { Call } from '../client/call.ts';
import { ServiceGroup, servicesGroupName } from '../client/service-group.ts';
import { blockActorName } from '../files/block-message.ts';
import type { FileInfo } from '../files/file-info.ts';
import { FileTree } from '../files/file-tree.ts';
import { blockNameOf, blocksOf } from '../files/manifest.ts';
import { filesGroupName } from '../files/needed-blocks.ts';
import { folderOf } from '../files/node/block-disk.ts';
import { SmallFiles } from '../files/small-files.ts';
import { type Command, commandKind, type Query } from '../format/message.ts';
import machine from '../machine.ts';
import { defaultHistoryLimits } from '../state/history.ts';
import { checkPath } from '../state/path.ts';
import { ServicesState } from '../state/services-state.ts';

type OpenedGroup = Awaited<ReturnType<GroupSource['openGroup']>>;

/** No lease ends, because the state is never woken. But every unfinished transaction is old enough to be settled. */
const entry: WakeContext = { leaseTimeMs: 2 ** 50, notify: () => undefined };

export class StoredServices implements ActorSource {
  readonly clock = systemClock;
  readonly #stopping = new AbortController();
  readonly stopped: AbortSignal = this.#stopping.signal;
  readonly stored: StoredCluster | undefined;
  readonly #groups = new Map<string, OpenedGroup>();

  /** @param stored undefined for services that hold nothing */
  constructor(stored: StoredCluster | undefined) {
    this.stored = stored;
  }

  async members(): ReturnType<GroupSource['members']> {
    return [{ name: 'stored', silentForMs: 0 }];
  }

  readonly openGroup = (async (name: string) => {
    const group = this.#groups.get(name) ?? this.#groupOf(name);
    this.#groups.set(name, group);
    return group;
  }) as GroupSource['openGroup'];

  /** Ends the background work of the clients that were opened on it. */
  stop(): void {
    this.#stopping.abort(new CodedError('ERR_STOPPED', 'the stored data is closed', {}));
  }

  spawn(): never {
    throw needsRunning('a service actor');
  }

  async readdir(path: string): Promise<FileInfo[]> {
    checkPath(path);
    using call = new Call(this.clock, {});
    return await (await this.#tree()).entries(path, false, call);
  }

  /** @throws CodedError ERR_NOT_FOUND; ERR_DATA_LOST if no intact copy of a block is stored here */
  async *readFile(path: string): AsyncGenerator<Uint8Array> {
    checkPath(path);
    using call = new Call(this.clock, {});
    const { manifest } = await (await this.#tree()).file(path, call);
    const smallFiles = new SmallFiles(await ServiceGroup.open(this, filesGroupName, {}));
    for (const { name } of blocksOf(manifest)) {
      const bytes = (await smallFiles.block(name, call)) ?? (await this.#block(name));
      if (bytes !== undefined) yield bytes;
      else
        throw new CodedError('ERR_DATA_LOST', `no intact copy of a block of ${path} is stored here`, {
          path,
        });
    }
  }

  async #block(name: string): Promise<Uint8Array | undefined> {
    for (const place of this.stored?.placesOf(`${blockActorName}/${folderOf(name)}/${name}`) ?? []) {
      const bytes = await readFile(place).catch(() => undefined);
      if (bytes !== undefined && (await blockNameOf(bytes, this.clock)) === name) return bytes;
    }
    return undefined;
  }

  async #tree(): Promise<FileTree> {
    return new FileTree(await ServiceGroup.open(this, filesGroupName, {}));
  }

  /** The state is read at the first call, so that one key costs one shard. */
  #groupOf(name: string): OpenedGroup {
    let loading: Promise<ServicesState> | undefined;
    const load = (): Promise<ServicesState> => (loading ??= this.#load(name));
    const propose = async (command: Command): Promise<unknown> =>
      command[0] === commandKind.limitHistory ? undefined : (await load()).apply(command, entry);
    const group = {
      propose,
      async query(query: Query): Promise<unknown> {
        const answer = (await load()).query(query);
        if (answer instanceof NotYet) throw needsRunning('waiting for a change');
        return answer;
      },
      session: () => ({ propose }),
      status: () => ({ members: [], epoch: 1 }),
      followVersion: async () => machine.version,
    };
    return group as unknown as OpenedGroup;
  }

  async #load(name: string): Promise<ServicesState> {
    const state = new ServicesState(defaultHistoryLimits);
    const saved = await this.stored?.stateOf(name, machine);
    if (saved !== undefined) await state.restore(saved);
    else if (name.startsWith(`${servicesGroupName}-`)) {
      const line = `shard ${name} is not stored here: read a backup, or the directory of a member that has it`;
      throw new CodedError('ERR_NOT_FOUND', line, { name });
    }
    // Keys that have expired by now would be gone after a start too.
    state.advanceWallTime({ ms: this.clock.wallMs(), isAgreed: true }, entry, false);
    state.markOverdue();
    return state;
  }
}

function needsRunning(what: string): CodedError {
  return new CodedError('ERR_STOPPED', `${what} needs a running cluster`, {});
}
