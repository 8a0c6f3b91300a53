/** A member in the trial of a protocol. It carries out effects as a replica does, with its disk and links in memory. */
import { CodedError, decodeValue, encodeValue, type NodeId } from '@quorate/core';
import type { LogRecord } from '@quorate/storage';
import { beginOf, type Epoch, foundingHardState } from '../../format/epoch.ts';
import type { Entry, Protocol, ProtocolOptions, RecoveredState } from '../../protocols/protocol.ts';
import { type EpochReplica, EpochRun, type InstallEffect } from '../epoch-run.ts';

type Place = RecoveredState['snapshot'];

/** What the members of a trial share. */
export interface TrialWorld {
  readonly protocol: Protocol<unknown, unknown>;
  readonly epoch: Epoch;
  readonly options: Omit<ProtocolOptions, 'self' | 'seed'>;
  /** Those that are running. */
  readonly members: ReadonlyMap<NodeId, TrialMember>;
  nowMs(): number;
  /** Queues the arrival of a message or the end of a write. */
  later(event: () => void): void;
  /** The protocol has rejected one of its own messages. A replica drops it too. */
  dropped(error: CodedError): void;
}

/** What a member has recorded, and finds again at a restart. */
export class TrialDisk {
  hardState: Uint8Array | undefined;
  snapshot: Place;
  readonly entries = new Map<number, Entry>();

  constructor({ epoch, protocol }: TrialWorld) {
    this.hardState = foundingHardState(epoch, beginOf(epoch), protocol);
    this.snapshot = beginOf(epoch).snapshot;
  }

  write(record: LogRecord): void {
    if (record.type === 'hard-state') this.hardState = record.state;
    if (record.type === 'entries')
      for (const entry of record.entries) this.entries.set(entry.index, entry as Entry);
    if (record.type === 'truncate')
      for (const index of this.entries.keys()) if (index > record.after) this.entries.delete(index);
  }

  keepSnapshot(snapshot: Place, discardsLog = false): void {
    this.snapshot = snapshot;
    for (const index of this.entries.keys())
      if (discardsLog || index <= snapshot.index) this.entries.delete(index);
  }
}

export class TrialMember {
  readonly self: NodeId;
  readonly run: EpochRun;
  readonly disk: TrialDisk;
  /** The payloads that were committed since this start, as text. */
  readonly committed = new Set<string>();
  readonly #world: TrialWorld;
  #applied: Place;
  #readIndex = Number.POSITIVE_INFINITY;

  /** @param disk of the member before its restart */
  constructor(world: TrialWorld, { self, seed }: Pick<ProtocolOptions, 'self' | 'seed'>, disk?: TrialDisk) {
    const { protocol, epoch, options } = world;
    this.#world = world;
    this.disk = disk ?? new TrialDisk(world);
    this.self = self;
    this.#applied = this.disk.snapshot;
    const hasJustBegun = disk === undefined;
    const protocolState = protocol.start(
      { ...options, self, seed, isAppointed: hasJustBegun && self === epoch.designatedLeader },
      {
        hardState: this.disk.hardState,
        snapshot: this.disk.snapshot,
        entries: [...this.disk.entries.values()].sort((one, other) => one.index - other.index),
      },
      world.nowMs(),
    );
    if (!['leader', 'candidate', 'follower'].includes(protocol.status(protocolState)?.role))
      throw new Error('status() returns no status for the result of start()');
    const append = (records: readonly LogRecord[], onDurable: () => void): void =>
      world.later(() => {
        for (const record of records) this.disk.write(record);
        onDurable();
      });
    this.run = new EpochRun({
      hasJustBegun,
      group: 0,
      epoch,
      votingRole: 'voter',
      clock: world,
      log: { append },
      protocol,
      protocolState,
      epochs: this,
      replica: this.#asReplica(),
    });
  }

  /** A trial has one epoch. */
  readonly isMoving = false;

  /** Whether a read was confirmed, and could be served. */
  get hasRead(): boolean {
    return this.#readIndex <= this.#applied.index;
  }

  /** Takes a snapshot of what was applied. */
  compact(): void {
    const snapshot = this.#applied;
    const { index } = snapshot;
    this.#world.later(() => {
      if (index > this.disk.snapshot.index) this.disk.keepSnapshot(snapshot);
      if (index > this.run.status().snapshotIndex) this.run.input({ type: 'compacted', index });
    });
  }

  sendSnapshot(to: NodeId): void {
    const { reign, role } = this.run.status();
    const last = this.disk.snapshot;
    const offer = { from: this.self, reign, leads: role === 'leader', last };
    this.#world.later(() => {
      const peer = last.index > this.#world.epoch.base ? this.#world.members.get(to) : undefined;
      peer?.run.input({ type: 'snapshot-received', ...offer });
      this.run.input({ type: 'snapshot-sent', to, delivered: peer !== undefined });
    });
  }

  #install(effect: InstallEffect): void {
    this.#applied = effect.snapshot;
    this.#world.later(() => {
      this.disk.keepSnapshot(effect.snapshot, effect.discardsLog);
      this.run.durable(effect);
    });
  }

  #asReplica(): EpochReplica {
    const { self } = this;
    const ignore = (): void => undefined;
    const world = this.#world;
    const ready = (_: number, index: number): void => {
      this.#readIndex = Math.min(this.#readIndex, index);
    };
    return {
      applyQueue: { entries: (entries) => this.#apply(entries), acknowledged: ignore },
      proposals: { accepted: ignore, refused: ignore },
      reads: { ready, refused: ignore },
      exchange: { sendTo: (to) => this.sendSnapshot(to) },
      install: (_, effect) => this.#install(effect),
      roleChanged: ignore,
      transferFailed: ignore,
      send(to, message) {
        if (message.type !== 'protocol') return;
        const bytes = encodeValue(message.wire);
        world.later(() => world.members.get(to)?.receive(self, bytes));
      },
      fail(error) {
        throw error;
      },
    };
  }

  receive(from: NodeId, bytes: Uint8Array): void {
    try {
      this.run.receive(from, decodeValue(bytes));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#world.dropped(error);
    }
  }

  #apply(entries: readonly Entry[]): void {
    for (const { index, reign, payload } of entries) {
      if (index <= this.#applied.index) continue;
      if (index !== this.#applied.index + 1)
        throw new Error(`it committed index ${index} after index ${this.#applied.index}`);
      this.#applied = { index, reign };
      this.committed.add(new TextDecoder().decode(payload));
    }
  }
}
