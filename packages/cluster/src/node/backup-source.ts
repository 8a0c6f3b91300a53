/**
 * A node's part in backups: it holds the commands of the groups that it leads, takes their snapshots, and gives these
 * and the files of its service actors to the client. `maintenance/backup/cut.ts` says why the result is one state.
 *
 * Whatever it keeps for a client ends when its link closes or a timer expires, so a client that dies leaves nothing behind.
 */

import { describeGroup } from '@quorate/consensus/format/names';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import { SnapshotAhead } from '@quorate/consensus/replica/snapshots/snapshot-ahead';
import { drained } from '@quorate/consensus/state/state-bytes';
import { type ActorTimers, assertNever, type Clock, type NodeId, type Timer } from '@quorate/core';
import { errorFromData, errorToData } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import type { SnapshotReader } from '@quorate/storage/internal';
import {
  abandonedAfterMs,
  decodeBackupRequest,
  encodeTaken,
  holdMsMax,
  type StreamName,
  tryAgain,
} from '../format/backup-message.ts';
import { offersOfFiles, PartStream, partsOfSnapshot } from './part-stream.ts';

export interface BackupSourceParts {
  readonly node: NodeId;
  readonly clock: Clock;
  readonly timers: Pick<ActorTimers, 'after'>;
  readonly fileSystem: FileSystem;
  /** Holds the folders of the service actors. */
  readonly servicesDirectory: string;
  /** The open replicas, by group. */
  readonly replicas: ReadonlyMap<number, OpenedReplica>;
  /** How long commands may wait for a state that comes in parts. */
  readonly waitMsMax: number;
}

/** How often a hold looks whether the entries that were in flight are applied. */
const lookEveryMs = 1;

export class BackupSource {
  readonly #parts: BackupSourceParts;
  readonly #attempts = new Map<
    string,
    { readonly attempt: Attempt; readonly client: NodeId; expiry?: Timer }
  >();

  constructor(parts: BackupSourceParts) {
    this.#parts = parts;
  }

  get isBackingUp(): boolean {
    return this.#attempts.size > 0;
  }

  /** Rejects only with coded errors, because any other would end the actor of the node. */
  async receive(wire: unknown, client: NodeId): Promise<unknown> {
    try {
      return (await this.#handle(wire, client)) ?? null;
    } catch (error) {
      throw errorFromData(errorToData(error));
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#attempts.keys()].map((id) => this.#end(id)));
  }

  guestLeft(guest: NodeId): void {
    for (const [id, { client }] of this.#attempts) if (client === guest) void this.#end(id);
  }

  #handle(wire: unknown, client: NodeId): unknown {
    const { attempt: id, request } = decodeBackupRequest(wire);
    if (request[0] === 'end') return this.#end(id);
    if (request[0] === 'begin' && !this.#attempts.has(id))
      this.#attempts.set(id, { attempt: new Attempt(this.#parts), client });
    const open = this.#attempts.get(id);
    if (open === undefined) throw tryAgain(`${this.#parts.node} has restarted, or has abandoned the backup`);
    open.expiry?.cancel();
    open.expiry = this.#parts.timers.after(abandonedAfterMs, () => void this.#end(id));
    switch (request[0]) {
      case 'begin':
        return true;
      case 'renew':
        return null;
      case 'hold':
        return open.attempt.hold(request[1]);
      case 'take':
        return open.attempt.take();
      case 'read':
        return open.attempt.stream(request[1]).read(request[2]);
      case 'skip':
        return open.attempt.stream('offers').read(request[1], true);
      default:
        return assertNever(request, 'backup request');
    }
  }

  async #end(id: string): Promise<void> {
    const open = this.#attempts.get(id);
    this.#attempts.delete(id);
    open?.expiry?.cancel();
    await open?.attempt.end();
  }
}

class Attempt {
  readonly #parts: BackupSourceParts;
  readonly #streams = new Map<StreamName, PartStream>();
  /** A stream that was never read does not close its image. */
  readonly #images: SnapshotReader[] = [];
  /** What lets each held group continue; empty when nothing is held. */
  readonly #resumes: (() => void)[] = [];
  #holdTimer: Timer | undefined;
  #indexes: Promise<readonly LogIndex[]> | undefined;
  #noted: readonly { readonly opened: OpenedReplica; readonly index: LogIndex }[] = [];
  #taken: readonly unknown[] | undefined;

  constructor(parts: BackupSourceParts) {
    this.#parts = parts;
    this.#streams.set('offers', new PartStream(offersOfFiles(parts.fileSystem, parts.servicesDirectory)));
  }

  hold(groups: readonly number[]): Promise<readonly LogIndex[]> {
    this.#indexes ??= this.#hold(groups);
    return this.#indexes;
  }

  /** All in one turn: a large state may take longer than the hold lasts, and no group may resume meanwhile. */
  take(): readonly unknown[] {
    try {
      this.#taken ??= this.#noted.map(({ opened, index }) => this.#take(opened, index));
      return this.#taken;
    } finally {
      this.#resume();
    }
  }

  stream(name: StreamName): PartStream {
    const stream = this.#streams.get(name);
    if (stream === undefined)
      throw tryAgain(`${this.#parts.node} has taken no snapshot of ${describeGroup(name)}`);
    return stream;
  }

  async end(): Promise<void> {
    this.#resume();
    await Promise.all([...this.#streams.values(), ...this.#images].map((open) => open.close()));
  }

  async #hold(groups: readonly number[]): Promise<readonly LogIndex[]> {
    const { node, timers } = this.#parts;
    const held = groups.map((group) => this.#leading(group));
    for (const { replica } of held) this.#resumes.push(replica.proposals.pause());
    this.#holdTimer = timers.after(holdMsMax, () => this.#resume());
    for (let busy = held.filter(isBusy); busy[0] !== undefined; busy = busy.filter(isBusy)) {
      const { group } = this.#leading(busy[0].group);
      if (this.#resumes.length === 0)
        throw tryAgain(`${node} did not apply all entries of ${describeGroup(group)} in time`);
      await new Promise<void>((resolve) => timers.after(lookEveryMs, resolve));
    }
    this.#noted = held.map((opened) => ({ opened, index: opened.state.appliedIndex }));
    return this.#noted.map(({ index }) => index);
  }

  #leading(group: number): OpenedReplica {
    const opened = this.#parts.replicas.get(group);
    if (opened?.replica.status().role === 'leader') return opened;
    throw tryAgain(`${this.#parts.node} does not lead ${describeGroup(group)}`);
  }

  #take({ group, replica, state, foundingVersion }: OpenedReplica, index: LogIndex): unknown {
    const { clock, waitMsMax } = this.#parts;
    if (state.appliedIndex !== index || !replica.applyQueue.isReadable)
      throw tryAgain(`${describeGroup(group)} resumed before its snapshot was taken`);
    const image = state.pages && state.image();
    if (image !== undefined) this.#images.push(image);
    const chunks = image
      ? drained(image)
      : state.trials.take({
          clock,
          isForBackup: true,
          draw(take) {
            const snapshot = take();
            if (snapshot.isFixed) return snapshot;
            const ahead = new SnapshotAhead(snapshot, clock, waitMsMax);
            replica.applyQueue.holdUntil(ahead.drawn);
            return ahead;
          },
        });
    this.#streams.set(group, new PartStream(partsOfSnapshot(chunks)));
    const { position } = state;
    // The state of a new group gets its level only with the first command.
    const epoch = { ...state.epoch, level: replica.level };
    const catalog = [...state.catalog.entries()].map(({ number }) => number);
    return encodeTaken({ number: group, index, position, epoch, foundingVersion, catalog });
  }

  #resume(): void {
    this.#holdTimer?.cancel();
    for (const resume of this.#resumes.splice(0)) resume();
  }
}

function isBusy({ replica, state }: OpenedReplica): boolean {
  if (replica.proposals.isPreparing) return true;
  return !replica.applyQueue.isReadable || state.appliedIndex < replica.run.status().lastIndex;
}
