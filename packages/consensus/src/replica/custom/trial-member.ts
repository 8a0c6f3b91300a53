/** A member in the trial of a protocol. It carries out effects as a replica does, with its disk and links in memory. */
import { CodedError, decodeValue, encodeValue, type NodeId } from '@quorate/core';
import type { LogRecord } from '@quorate/storage';
import { beginOf, type Epoch, foundingHardState } from '../../format/epoch.ts';
import type { Entry, Protocol, ProtocolOptions } from '../../protocol.ts';
import { type EpochReplica, EpochRun } from '../epoch-run.ts';

/** What the members of a trial share. */
export interface TrialWorld {
  readonly protocol: Protocol<unknown, unknown>;
  readonly epoch: Epoch;
  readonly options: Omit<ProtocolOptions, 'self' | 'seed'>;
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
  readonly entries = new Map<number, Entry>();

  constructor({ epoch, protocol }: TrialWorld) {
    this.hardState = foundingHardState(epoch, beginOf(epoch), protocol);
  }

  write(record: LogRecord): void {
    if (record.type === 'hard-state') this.hardState = record.state;
    if (record.type === 'entries')
      for (const entry of record.entries) this.entries.set(entry.index, entry as Entry);
    if (record.type === 'truncate')
      for (const index of this.entries.keys()) if (index > record.after) this.entries.delete(index);
  }
}

export class TrialMember {
  readonly run: EpochRun;
  readonly disk: TrialDisk;
  /** The payloads that were committed since this start, as text. */
  readonly committed = new Set<string>();
  readonly #world: TrialWorld;
  #appliedIndex: number;
  #readIndex = Number.POSITIVE_INFINITY;

  /** @param disk of the member before its restart */
  constructor(world: TrialWorld, { self, seed }: Pick<ProtocolOptions, 'self' | 'seed'>, disk?: TrialDisk) {
    const { protocol, epoch, options } = world;
    this.#world = world;
    this.disk = disk ?? new TrialDisk(world);
    this.#appliedIndex = epoch.base;
    const hasJustBegun = disk === undefined;
    const protocolState = protocol.start(
      { ...options, self, seed, isAppointed: hasJustBegun && self === epoch.designatedLeader },
      {
        hardState: this.disk.hardState,
        snapshot: beginOf(epoch).snapshot,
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
      replica: this.#asReplica(self),
    });
  }

  /** A trial has one epoch. */
  readonly isMoving = false;

  /** Whether a read was confirmed, and could be served. */
  get hasRead(): boolean {
    return this.#readIndex <= this.#appliedIndex;
  }

  #asReplica(self: NodeId): EpochReplica {
    const ignore = (): void => undefined;
    const world = this.#world;
    const ready = (_: number, index: number): void => {
      this.#readIndex = Math.min(this.#readIndex, index);
    };
    return {
      applyQueue: { entries: (entries) => this.#apply(entries), acknowledged: ignore },
      proposals: { accepted: ignore, refused: ignore },
      reads: { ready, refused: ignore },
      // Nothing is compacted in a trial, so no member needs a snapshot.
      exchange: { sendTo: ignore },
      install: ignore,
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
    for (const { index, payload } of entries) {
      if (index <= this.#appliedIndex) continue;
      if (index !== this.#appliedIndex + 1)
        throw new Error(`it committed index ${index} after index ${this.#appliedIndex}`);
      this.#appliedIndex = index;
      this.committed.add(new TextDecoder().decode(payload));
    }
  }
}
