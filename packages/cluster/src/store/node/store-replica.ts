/**
 * The replica of one group on a store. It has the same proposals, reads, apply queue and state as `Replica`, with the shared
 * log in place of a protocol and a disk.
 */

import type { ClientRequest, ReplicaStatus } from '@quorate/consensus/format/message';
import { encodeCreateGroup, isBatch, payloadIdentity } from '@quorate/consensus/format/payload';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import { unappliedProblem } from '@quorate/consensus/format/unapplied-entry';
import type { Reign } from '@quorate/consensus/protocols/protocol';
import { ClientDispatch } from '@quorate/consensus/replica/client-dispatch';
import {
  type Requester,
  reject,
  type StatusWatchers,
  WaitingClients,
} from '@quorate/consensus/replica/clients';
import type { MemoryRoom } from '@quorate/consensus/replica/memory/memory-gate';
import type { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import type { Proposals } from '@quorate/consensus/replica/proposals';
import type { Reads } from '@quorate/consensus/replica/reads';
import { buildRequestParts } from '@quorate/consensus/replica/request-parts';
import type { WaitingReads } from '@quorate/consensus/replica/waiting-reads';
import type { WallSource } from '@quorate/consensus/replica/wall-time/clock-comparison';
import type { LogTime } from '@quorate/consensus/replica/wall-time/log-time';
import type { WallClock } from '@quorate/consensus/replica/wall-time/wall-clock';
import { uncheckedReplayWarning } from '@quorate/consensus/state/app-code';
import { tellingOfThrows } from '@quorate/consensus/state/app-machine';
import type { MachineLookup } from '@quorate/consensus/state/effects';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { ActorRef, Clock, NodeId, Random } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Engine } from '@quorate/storage/stores/engines';
import type { Keys } from '@quorate/storage/stores/keys';
import { requestMsMax } from '@quorate/storage/stores/store';
import { localNodeName, notOnStore, operatedByStore, storeCommandBytesMax } from '../../format/on-store.ts';
import { platformOf } from '../../platform/platform.ts';
import type { SnapshotInfo } from '../format/values.ts';
import type { OpenedGroup, Prefix } from '../log/open-prefix.ts';
import type { SeenRecord } from '../log/seen-record.ts';
import { GateUpgrade, type GateUpgradeParts } from './gate-upgrade.ts';
import type { Instances } from './instances.ts';
import { LogOrder } from './log-order.ts';
import { Marks } from './marks.ts';
import { type Reached, RecordFeed } from './record-feed.ts';
import type { GroupScratch } from './scratch.ts';
import { SharedLeaseClock } from './shared-lease-clock.ts';
import { type Connection, type LogItem, SharedLog } from './shared-log.ts';
import { SnapshotSaver } from './snapshot-saver.ts';
import type { WatchedStore } from './watched-store.ts';

/** What all replicas of an instance share. */
export interface SharedReplicaParts extends Pick<GateUpgradeParts, 'isTool' | 'upgradeDelayMs'> {
  readonly store: WatchedStore;
  readonly engine: Engine;
  readonly seen: SeenRecord;
  readonly instances: Instances;
  readonly clocks: WallSource;
  readonly writer: string;
  readonly budgets: NodeBudgets;
  readonly memory?: MemoryRoom | undefined;
  readonly machineOf?: MachineLookup['machineOf'];
  readonly tuning: Pick<ReplicaTuning, 'snapshotEveryBytes' | 'uncommittedBytesMax'>;
  /** As the option of `Cluster.start`. */
  readonly acceptReplayedState: boolean;
  /** How long an orderly stop waits for a snapshot. */
  readonly finishWithinMs: number;
}

export interface StoreReplicaParts extends SharedReplicaParts, OpenedGroup {
  readonly group: number;
  readonly keys: Keys;
  readonly prefix: Prefix;
  readonly foundingLevel: number;
  readonly clock: Clock;
  readonly random: Random;
  /** Of the state machine of a named group. */
  readonly key?: string | undefined;
  /** Undefined if everything stays in memory. The replica closes it. */
  readonly scratch: GroupScratch | undefined;
  /** Set if the group is loaded again: the last reign of the former replica, and another name for the records of this one. */
  readonly again: { readonly reign: Reign; readonly writer: string } | undefined;
  readonly watchers: StatusWatchers;
  readonly warn: (message: string) => void;
  /** Called when the replica has begun to lead, and then whenever it has applied something. */
  readonly onCurrent: () => void;
  /** Called once, when the replica has stopped because of `error`. */
  readonly onFailure: (error: unknown) => void;
}

/** The header of a batch comes in addition to its command. */
const payloadBytesMax = storeCommandBytesMax + 64;
const standInMsMin = 3_000;
const finishPauseMs = 20;
const roomPauseMs = 1_000;
const markAttemptsMax = 3;
/** How long a deadline in wall time is left to the writer of the last record. */
const standByMsMin = 200;

export class StoreReplica {
  readonly state: ReplicatedState;
  readonly proposals: Proposals;
  readonly reads: Reads;
  /** See `Replica.onProgress`. A lost connection only delays calls, so it is not reported. */
  onProgress: ((leads: boolean) => void) | undefined;
  readonly #parts: StoreReplicaParts;
  readonly #feed: RecordFeed;
  readonly #log: SharedLog;
  readonly #order: LogOrder;
  readonly #logTime: LogTime;
  readonly #leaseClock: SharedLeaseClock;
  readonly #wallClock: WallClock;
  readonly #waitingReads: WaitingReads;
  readonly #marks: Marks;
  readonly #saver: SnapshotSaver;
  readonly #upgrade: GateUpgrade;
  readonly #dispatch: ClientDispatch;
  /** The latest one that the state has caught up with. */
  #connection: Connection | undefined;
  #joins = 0;
  #hasWrittenLast = false;
  #version: number;
  #isStopped = false;
  #onStopped: (() => void) | undefined;

  constructor(parts: StoreReplicaParts) {
    const { clock, random, state, store, group, tuning, watchers } = parts;
    const node = localNodeName;
    const clients = new WaitingClients();
    const waitingBytesMax = tuning.uncommittedBytesMax;
    const standInMs = standInMsMin * (1 + random.next());
    const feed = new RecordFeed({
      clock,
      state,
      prefix: parts.prefix,
      clients,
      waitingBytesMax,
      replica: this,
    });
    const { applyQueue } = feed;
    const log = new SharedLog({
      ...parts,
      writer: (parts.again ?? parts).writer,
      reader: feed,
      replica: this,
    });
    const order = new LogOrder({ clock, state, log, feed, replica: this });
    const wake = (): void => this.#wake();
    const marks = new Marks({ ...parts, log, feed, standInMs });
    const upgrade = new GateUpgrade(
      {
        ...parts,
        log,
        logTime: { stampMs: () => this.#logTime.stampMs() },
        proposeLevel: (level) => this.proposals.proposeLevel(level),
      },
      parts.foundingLevel,
    );
    const epochs = {
      run: order,
      isMoving: false,
      get level() {
        return upgrade.level;
      },
    };
    const { logTime, wallClock, leaseClock, waitingReads, reads, proposals } = buildRequestParts({
      node,
      group,
      clock,
      state,
      clients,
      epochs,
      upgrade,
      backlog: feed,
      wallClock: {
        source: parts.clocks,
        mayWake: () => this.#mayWrite,
        wake,
        standByMs: () => (this.#hasWrittenLast ? 0 : (standByMsMin * standInMs) / standInMsMin),
      },
      leaseClock: (wallClock) => new SharedLeaseClock({ clock, random, state, wallClock, wake }),
      reads: { applyQueue, send: () => undefined, retryAfterMs: 2 * requestMsMax, firstRead: 1 },
      proposals: {
        proposer: {
          clock,
          random,
          warn: parts.warn,
          bytesMax: storeCommandBytesMax,
          hasRivals: true,
          ...({ machineOf: parts.machineOf } satisfies MachineLookup),
        },
        upgrade: {
          // No instance can reopen the gate while the quota is exceeded, so commands are rejected instead of held.
          get isHolding() {
            return upgrade.isHolding && store.full === undefined;
          },
          willKeepTypes: true,
        },
        applyQueue: {
          get waitingBytes() {
            return feed.waitingBytes + order.unsentBytes;
          },
        },
        reconfiguration: { isSealing: false, stopRefused: () => undefined },
        // Below the limit of the feed, so that an instance's own commands do not cost it the connection.
        waitingBytesMax: waitingBytesMax / 2,
        memory: parts.memory,
        storageRefusal: () => store.full,
      },
    });
    this.state = state;
    this.reads = reads;
    this.proposals = proposals;
    this.#dispatch = new ClientDispatch(
      { node, state, memberStatuses: () => [{ name: node, silentForMs: 0 }] },
      {
        epochs,
        proposals: { receive: (...given) => this.#propose(...given) },
        reads: this.reads,
        waitingReads,
        watchers,
        change: rejectChange,
      },
    );
    this.#parts = parts;
    this.#feed = feed;
    this.#log = log;
    this.#order = order;
    this.#logTime = logTime;
    this.#leaseClock = leaseClock;
    this.#wallClock = wallClock;
    this.#waitingReads = waitingReads;
    this.#marks = marks;
    this.#saver = new SnapshotSaver({
      ...parts,
      log,
      feed,
      marks,
      wake,
      standInMs,
      everyBytes: tuning.snapshotEveryBytes,
    });
    this.#upgrade = upgrade;
    this.#version = state.version;
    this.#listenToState(node);
  }

  start(): void {
    // Every instance proposes its own calls, so the thread loads the handlers while the log is read.
    this.state.handlerThreads?.loadAhead(() => {
      if (!this.#isStopped) this.#parts.watchers.publish();
    });
    this.#log.start();
  }

  /** Until then the state has not been checked against the mark, and must not be read. */
  get hasJoined(): boolean {
    return this.#joins > 0;
  }

  /** How far it has come. Undefined once it has joined, and if it has found no data. */
  get loading(): string | undefined {
    return this.hasJoined ? undefined : this.#log.progress.describe(this.#feed.reached.place.count);
  }

  /** Resolves when the snapshot that is being written, if any, has ended. */
  get snapshotWritten(): Promise<void> | undefined {
    return this.#saver.work;
  }

  get unappliedBytes(): number {
    return this.#feed.waitingBytes;
  }

  /** For the health. */
  get problem(): string | undefined {
    const { state, group } = this.#parts;
    return (
      state.machineProblem ??
      state.conversionProblem ??
      unappliedProblem(group, state.appliedIndex, this.#feed.waitingForMs)
    );
  }

  status(): Pick<ReplicaStatus, 'role' | 'leader' | 'reign' | 'isLoading'> {
    const isLoading = this.#order.leads && this.state.handlerThreads?.isLoading();
    return {
      ...this.#order.status(),
      reign: ((this.#parts.again?.reign ?? 0) + this.#joins) as Reign,
      isLoading,
    };
  }

  receive(message: ClientRequest, from: ActorRef): void {
    this.#dispatch.receive(message, from);
  }

  tick(): void {
    if (this.#isStopped) return;
    this.reads.tick();
    this.#waitingReads.tick();
    if (this.#feed.isSettled) this.#reviewPages();
    if (this.#parts.store.full !== undefined && this.#upgrade.isHolding) this.proposals.release();
    if (!this.#mayWrite) return;
    this.#wallClock.review();
    this.#marks.tick();
    if (!this.#feed.isSettled) return;
    this.#reviewSnapshot();
    this.#upgrade.tick();
  }

  /** Completes its upgrade, a snapshot that is due and the mark, and stops. Instances with short lives have no other time for them. */
  async finish(): Promise<void> {
    const { clock, finishWithinMs } = this.#parts;
    const deadline = clock.after(finishWithinMs, () => this.stop());
    const stopped = new Promise<void>((resolve) => {
      this.#onStopped = resolve;
    });
    this.#upgrade.finish();
    while (this.#upgrade.isUnderway && !this.#isStopped) {
      this.tick();
      await pause(clock, finishPauseMs);
    }
    // The mark comes first, because a snapshot may use up the time. An attempt fails if the previous mark is still on its way.
    for (let attempt = 0; attempt < markAttemptsMax && this.#mayWrite; attempt++) {
      if ((await Promise.race([this.#marks.flush(), stopped])) !== false) break;
      await pause(clock, finishPauseMs);
    }
    this.#saver.finish();
    // The first round may only complete the trial that the snapshot needs.
    for (let round = 0; round < 2 && !this.#isStopped; round++) {
      if (this.#mayWrite && this.#feed.isSettled) this.#reviewSnapshot();
      await Promise.race([this.#saver.work, stopped]);
    }
    deadline.cancel();
    this.stop();
  }

  stop(): void {
    this.#isStopped = true;
    this.onProgress?.(false);
    this.onProgress = undefined;
    this.#onStopped?.();
    this.#log.stop();
    this.#feed.stop();
    this.#saver.stop();
    this.#leaseClock.stop();
    this.#wallClock.stop();
    this.#order.end();
    this.state.release();
    this.#parts.scratch?.close();
  }

  /** Stops, and tells the clients that wait. */
  close(): void {
    this.stop();
    this.lost();
    this.#waitingReads.refuseAll();
  }

  fail(error: unknown): void {
    if (this.#isStopped) return;
    this.close();
    this.#parts.onFailure(error);
  }

  // --- what the log and the feed report -----------------------------------------------------------

  /** Like a deposed leader, it tells its clients that the outcome of their commands is unknown. */
  lost(): void {
    this.#order.end();
    this.proposals.orphan();
    this.proposals.release();
    this.reads.refuseAll();
    this.#parts.watchers.publish();
  }

  damaged({ place }: SnapshotInfo): void {
    this.#parts.warn(`the snapshot after record ${place.count} is damaged, so an earlier state is used`);
    this.#saver.want(place.count + 1);
  }

  reached(reached: Reached): void {
    const { state } = this;
    const { count } = reached.place;
    if (reached.weightBytes === 0) this.#saver.restored();
    // A start needs every version since the newest snapshot, so a later release can drop one only after the next.
    else if (state.version !== this.#version) this.#saver.want(count);
    this.#version = state.version;
    this.#logTime.reached(state.timeMs);
    this.#leaseClock.applied(reached.isOwn);
    this.#hasWrittenLast = reached.isOwn;
    this.#wallClock.review();
    this.#marks.reached(count);
    this.#saver.reached(reached);
    this.#reviewPages();
    if (!this.#mayWrite) return;
    if (state.effects?.awaitsTurn?.() === true) this.#parts.store.expectNews();
    this.#reviewSnapshot();
  }

  handle(item: LogItem & { readonly type: 'mark' | 'joined' }): void {
    if (item.type === 'joined') return this.#joined(item.connection);
    const mayOverrule = this.#parts.acceptReplayedState && !this.hasJoined;
    const matches = this.#marks.check(item.mark, item.revision, mayOverrule);
    if (!this.hasJoined && this.#marks.hasReplayedUnchecked(item.mark))
      this.#parts.warn(uncheckedReplayWarning);
    if (matches) return;
    this.#parts.warn('the log has given another state than before, and that state is accepted');
    this.#saver.want(item.mark.count);
  }

  readable(): void {
    if (!this.hasJoined) return;
    if (this.#order.leads) this.#parts.onCurrent();
    this.onProgress?.(true);
    this.#order.releaseReads();
    this.reads.serve();
    this.#waitingReads.serve();
  }

  #joined(connection: Connection): void {
    if (!connection.isOpen) return;
    this.#connection = connection;
    this.#joins += 1;
    this.#upgrade.joined(connection);
    this.#order.begin();
    this.#marks.joined();
    if (this.#mayWrite) {
      this.#marks.writeIfFirst();
      this.#reviewSnapshot();
    }
    this.#parts.watchers.publish();
  }

  // --- writing ------------------------------------------------------------------------------------

  get #mayWrite(): boolean {
    return this.#order.leads && this.#parts.store.full === undefined;
  }

  #wake(): void {
    if (this.#mayWrite) this.proposals.proposeWake();
  }

  #reviewPages(): void {
    const spilled = this.#parts.scratch?.review(this.state.anyPages);
    if (spilled !== undefined) this.#feed.applyQueue.holdUntil(spilled);
  }

  #reviewSnapshot(): void {
    const gate = this.#connection?.gate;
    if (gate?.state === 'open') this.#saver.review({ key: this.#parts.keys.gate, revision: gate.revision });
  }

  #propose(requester: Requester, payload: Uint8Array, version?: number): void {
    if (payload.byteLength <= payloadBytesMax)
      return this.proposals.receive(requester, this.#placed(payload), version);
    const allowed = `at most ${storeCommandBytesMax} bytes encoded`;
    reject(
      requester,
      'ERR_OPTION_INVALID',
      `the command is too large for storage.etcd or storage.postgres; allowed: ${allowed}`,
    );
  }

  /** Every instance has every group. A placed group gets the members that it will have if the data leaves etcd. */
  #placed(payload: Uint8Array): Uint8Array {
    const identity = isBatch(payload) ? undefined : payloadIdentity(payload);
    if (identity === undefined || !('creates' in identity) || identity.creates.members === undefined)
      return payload;
    return encodeCreateGroup(identity.creates.wanted, undefined, this.state.epoch.members);
  }

  #listenToState(node: NodeId): void {
    const { clock, state, budgets, memory, store, keys, warn } = this.#parts;
    const side = { node, clock, queue: budgets.sideQueue, calls: new Map() };
    const { onStatement } = platformOf(clock);
    state.settle({
      sqlTime: budgets.sqlTime,
      appTime: budgets.appTime,
      side,
      cache: budgets.cache,
      scratch: this.#parts.scratch,
      onFault: (fault) => this.fail(fault),
      room: {
        memory,
        quota: {
          reserve: (bytes) => store.quota.reserveConversion(keys.group, bytes),
          release: () => store.quota.releaseConversion(keys.group),
        },
        pause: () => pause(clock, roomPauseMs),
      },
      wallMs: () => clock.wallMs(),
      onStatement,
    });
    const tellOfThrow = tellingOfThrows(clock, warn, state);
    state.checkQueries(clock, warn);
    state.listenToThrows((method, error) => {
      // What is replayed at a start was reported when it happened. The error of a damaged page reaches no caller.
      if (this.hasJoined && !this.#isStopped) tellOfThrow(method, error);
    });
  }
}

/** The answer to `transferLeadership` and `reconfigure`. */
export function rejectChange(requester: Requester, { type }: { readonly type: string }): void {
  const { code, message } = notOnStore(type === 'transfer' ? 'transferLeadership' : type, operatedByStore);
  reject(requester, code, message);
}
