/**
 * A claim: the files by which a process holds the locks of a directory. One is a socket that answers while the process
 * lives. The other describes the process, for those who get no answer.
 */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { access, readdir, readFile, readlink, rm } from 'node:fs/promises';
import net from 'node:net';
import { promisify } from 'node:util';
import { rulesOf } from '../disk/platform.ts';
import { isFirstReleaseListeningBeside, isListeningOn } from './listening-sockets.ts';
import { isOnLocalFileSystem } from './local-file-system.ts';
import { describeSelf, isHolderRunning, type LockHolder, parseHolder } from './lock-holder.ts';
import { type HolderState, hasLinuxKernel, judgeHolder, recordLockFlags } from './lock-judgement.ts';

const { O_CREAT, O_DIRECTORY, O_RDONLY, O_WRONLY } = fs.constants;
// Plain descriptors, because a file handle would be closed when it is garbage collected.
const [openFile, closeFile, writeFile] = [promisify(fs.open), promisify(fs.close), promisify(fs.writeFile)];

/** The longest socket address on macOS and the BSDs; Linux allows four bytes more. */
const socketPathBytesMax = 103;
/** The whole address, because some versions of Node pad a shorter name and others do not. */
const abstractNameBytes = 108;

/** The directory of the lock (`path`), and a name for it that is short enough for a socket address. */
export interface LockPlace {
  readonly path: string;
  readonly socketPath: string;
  close(): Promise<void>;
}

export async function openPlace(
  path: string,
  platform: NodeJS.Platform = process.platform,
): Promise<LockPlace> {
  const longest = Buffer.byteLength(`${path}/${socketOf(newName(true))}`);
  if (longest <= socketPathBytesMax || !rulesOf(platform).hasSocketFiles)
    return { path, socketPath: path, close: async () => undefined };
  if (hasLinuxKernel(platform)) {
    const descriptor = await openFile(path, O_DIRECTORY);
    return { path, socketPath: `/proc/self/fd/${descriptor}`, close: () => closeFile(descriptor) };
  }
  return linkedPlace(path);
}

/** A cleaner of `/tmp` may remove the link, and another user may then take its name. So it is checked at each use. */
function linkedPlace(path: string): LockPlace {
  const newLink = (): string => {
    // Not in `tmpdir()`, which has a long path on macOS.
    const name = `/tmp/quorate-${randomBytes(6).toString('hex')}`;
    fs.symlinkSync(path, name);
    return name;
  };
  let link = newLink();
  let isClosed = false;
  const isOurs = (): boolean => fs.lstatSync(link, { throwIfNoEntry: false })?.uid === process.geteuid?.();
  return {
    path,
    get socketPath() {
      if (!isClosed && !isOurs()) link = newLink();
      return link;
    },
    async close() {
      isClosed = true;
      if (isOurs()) await rm(link, { force: true });
    },
  };
}

export function nameOf(level: number): string {
  return `lock.${level}.sock`;
}

/** Undefined without a lock, and for a lock of release 0.1, which has no record. */
export async function recordedHolder(directory: string): Promise<LockHolder | undefined> {
  const lock = `${directory}/${nameOf(0)}`;
  const claim = claimAt(await readlink(lock).catch(() => ''));
  // A holder without a socket writes its record in the place of the link.
  const record = claim === undefined ? lock : await findRecord(directory, claim);
  return parseHolder(await readFile(record, 'utf8').catch(() => ''));
}

export interface Claim {
  /** The name of its files, without their extensions. */
  readonly name: string;
  /** Whether this process sees the directory on a local file system. */
  readonly isLocal: boolean;
  readonly self: LockHolder;
  withdraw(): Promise<void>;
}

export function socketOf(claim: string): string {
  return `${claim}.sock`;
}

/** It holds JSON, but with that extension nodemon would restart the app during every start. */
function recordOf(claim: string): string {
  return `${claim}.holder`;
}

function formerRecordOf(claim: string): string {
  return `${claim}.json`;
}

/** The path of a claim's record, which has its former name if release 0.2 wrote it. */
function findRecord(directory: string, claim: string): Promise<string> {
  const former = `${directory}/${formerRecordOf(claim)}`;
  return access(former).then(
    () => former,
    () => `${directory}/${recordOf(claim)}`,
  );
}

/** The claim that a link leads to; undefined for another target. */
export function claimAt(target: string): string | undefined {
  return /^(lock\.[ls][0-9a-f]{11})\.sock$/.exec(target)?.[1];
}

/**
 * The first letter tells whether the file system is local (`l`) or may be shared (`s`). That has to be known of a
 * holder even when a full disk had no room for its record. Names of release 0.1 begin with a digit.
 */
function newName(isLocal: boolean): string {
  return `lock.${isLocal ? 'l' : 's'}${randomBytes(6).toString('hex').slice(1)}`;
}

function wasMadeLocally(claim: string): boolean {
  return claim.startsWith('lock.l');
}

/** Writes the record first. The socket listens when this resolves. */
export async function makeClaim(place: LockPlace, hasKernelLock = false): Promise<Claim> {
  const isLocal = await isOnLocalFileSystem(place.path);
  const name = newName(isLocal);
  const self = { ...(await describeSelf()), ...(hasKernelLock && { hasKernelLock }) };
  const record = await writeRecord(`${place.path}/${recordOf(name)}`, self);
  const remove = async (): Promise<void> => {
    // A name that cannot be removed has no socket behind it, so others take it for that of a dead holder.
    await removeClaim(place, name).catch(() => undefined);
    await closeFile(record);
  };
  try {
    const server = await listen(`${place.socketPath}/${socketOf(name)}`);
    return { name, isLocal, self, withdraw: () => close(server).then(remove) };
  } catch (error) {
    await remove();
    throw error;
  }
}

export async function removeClaim({ path }: LockPlace, name: string): Promise<void> {
  for (const file of [socketOf(name), recordOf(name), formerRecordOf(name)])
    await rm(`${path}/${file}`, { force: true });
}

/** The other claims in the directory whose sockets answer, whether or not a lock leads to them. */
export async function answeringClaims(place: LockPlace, own: Claim): Promise<readonly string[]> {
  const found: string[] = [];
  for (const file of await readdir(place.path)) {
    const claim = claimAt(file);
    if (claim === undefined || claim === own.name) continue;
    // The socket of another user cannot be tried, and must not block the directory for ever after a crash.
    if (await answers(`${place.socketPath}/${file}`).catch(() => false)) found.push(claim);
  }
  return found;
}

/**
 * Listens on an abstract socket that is named after the directory's inode. It has no file that could be removed. Only
 * Linux has such sockets, and only local file systems have reliable inode numbers; elsewhere nothing is reserved.
 * @returns the function that ends the reservation, or undefined if another holder has it
 */
export async function reserveInode(place: LockPlace, own: Claim): Promise<(() => Promise<void>) | undefined> {
  const nothing = async (): Promise<void> => undefined;
  if (!hasLinuxKernel(process.platform) || !own.isLocal) return nothing;
  // While it is open, no new directory can get the number of this one, even if this one is deleted.
  const descriptor = await openFile(place.path, O_DIRECTORY);
  try {
    const { dev, ino } = fs.fstatSync(descriptor, { bigint: true });
    const server = await listen(`\0quorate-lock-${dev}-${ino}`.padEnd(abstractNameBytes, '-'));
    return () => close(server).then(() => closeFile(descriptor));
  } catch (error) {
    await closeFile(descriptor);
    // A sandbox may forbid abstract sockets. The files still lock the directory then.
    return errno(error) === 'EADDRINUSE' ? undefined : nothing;
  }
}

/** What can be seen of a holder. */
export interface HolderFacts {
  readonly state: HolderState;
  /** Undefined when there is no record, as with release 0.1. */
  readonly holder: LockHolder | undefined;
}

/** A process that only inspects the directory has no claim, and so no name. */
type Onlooker = Pick<Claim, 'isLocal' | 'self'> & Partial<Pick<Claim, 'name'>>;

/** @param socket its name in the directory. @param claim undefined for a holder without a record */
export async function lookAtHolder(
  { path, socketPath }: LockPlace,
  { socket, claim }: { readonly socket: string; readonly claim: string | undefined },
  own: Onlooker,
): Promise<HolderFacts> {
  const hasAnswered = await answers(`${socketPath}/${socket}`);
  const record = claim === undefined ? undefined : await findRecord(path, claim);
  const text = record === undefined ? '' : await readFile(record, 'utf8').catch(() => '');
  const holder = parseHolder(text);
  const state = judgeHolder({
    platform: process.platform,
    isListening: hasAnswered || (await isListed(claim, own)),
    isRecordLocked: record === undefined ? undefined : await isLocked(record),
    isRunning: holder === undefined ? undefined : await isHolderRunning(holder, own.self),
    isLocal: own.isLocal && (claim === undefined || wasMadeLocally(claim)),
    // The host is compared because a network file system may keep the locks of each machine apart.
    hasLostKernelLock:
      own.self.hasKernelLock === true && holder?.hasKernelLock === true && holder.host === own.self.host,
  });
  return { state, holder };
}

/** Judges the holder of a directory as a start does, but writes nothing there. */
export async function holderStateIn(directory: string): Promise<HolderState> {
  if (!rulesOf().hasSocketFiles) return 'unknown';
  const claim = claimAt(await readlink(`${directory}/${nameOf(0)}`).catch(() => ''));
  const socket = claim === undefined ? nameOf(0) : socketOf(claim);
  const own = { isLocal: await isOnLocalFileSystem(directory), self: await describeSelf() };
  const place = await openPlace(directory);
  return (await lookAtHolder(place, { socket, claim }, own).finally(() => place.close())).state;
}

async function isListed(claim: string | undefined, { name }: Onlooker): Promise<boolean> {
  if (claim !== undefined) return isListeningOn(socketOf(claim));
  return name !== undefined && isFirstReleaseListeningBeside(recordOf(name));
}

/** Writes the record and locks it until it is closed, where the kernel has such locks. @returns its descriptor */
async function writeRecord(path: string, self: LockHolder): Promise<number> {
  const flags = O_WRONLY | O_CREAT;
  const { exclusive = 0 } = recordLockFlags(process.platform) ?? {};
  const descriptor = await openFile(path, flags | exclusive).catch((error: unknown) => {
    // Some network file systems have no locks. Then nobody can tell whether a silent holder is dead.
    if (exclusive === 0 || !lacksLocks(error)) throw error;
    return openFile(path, flags);
  });
  // A full disk must not stop the app from starting, and the name alone says what others need.
  await writeFile(descriptor, `${JSON.stringify(self)}\n`).catch(() => undefined);
  return descriptor;
}

export function lacksLocks(error: unknown): boolean {
  return ['ENOTSUP', 'EOPNOTSUPP'].includes(String(errno(error)));
}

async function isLocked(record: string): Promise<boolean | undefined> {
  const flags = recordLockFlags(process.platform);
  if (flags === undefined) return undefined;
  try {
    await closeFile(await openFile(record, O_RDONLY | flags.shared));
    return false;
  } catch (error) {
    return errno(error) === 'EAGAIN' ? true : undefined;
  }
}

function listen(path: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.destroy());
    server.on('error', reject);
    server.listen({ path, exclusive: true }, () => {
      server.unref();
      resolve(server);
    });
  });
}

function close(server: net.Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

/**
 * Whether a process listens at `path`. On Linux `EAGAIN` means that its queue is full, so it does. `ECONNRESET` means
 * that it stopped while we were in its queue; the name of the lock then shows whether it has released the lock.
 */
function answers(path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ path });
    socket.on('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', (error) => {
      const name = errno(error);
      if (name === 'ECONNREFUSED' || name === 'ENOENT') resolve(false);
      else if (name === 'EAGAIN' || name === 'ECONNRESET') resolve(true);
      else reject(error);
    });
  });
}

export function errno(error: unknown): string | undefined {
  const { code } = error as { code?: unknown };
  return typeof code === 'string' ? code : undefined;
}
