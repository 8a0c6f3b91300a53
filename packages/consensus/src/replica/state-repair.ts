/**
 * Replaces a state that is in doubt after a start by a snapshot of the leader. The log and the votes stay as they are,
 * and nothing is applied, read or saved meanwhile.
 *
 * A replica whose replay did not match its mark is left out of the protocol until then. So there is a leader only if a
 * majority has matched.
 *
 * With `acceptReplayedState` every replica begins in doubt, because two replays need not agree, but takes part in the
 * protocol. The one that is elected accepts its own state, and the others copy it.
 * docs/internals/replication.md has the reasons.
 */
import type { Clock, CodedError, NodeId } from '@quorate/core';
import type { ReplicaMessage } from '../format/message.ts';
import type { ReplicaTuning } from '../format/tuning.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import type { ApplyQueue } from './apply-queue.ts';
import type { Epochs } from './epochs.ts';

/** Why the state with which a replica opens is not used as it is. */
export interface Doubt {
  /** The error of the replay, if it did not match its mark. */
  readonly mismatch: CodedError | undefined;
  /** Whether `acceptReplayedState` is set. */
  readonly mayAccept: boolean;
}

export interface StateRepairParts {
  readonly node: NodeId;
  readonly group: number;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly state: Pick<ReplicatedState, 'appliedIndex' | 'epoch'>;
  readonly epochs: Pick<Epochs, 'run' | 'isMoving' | 'level'>;
  readonly tuning: Pick<ReplicaTuning, 'electionTimeoutMs'>;
  readonly doubt?: Doubt | undefined;
  readonly revokeMarks: () => void;
  /** Takes a snapshot as soon as possible. */
  readonly saveState: () => void;
  readonly warn: (message: string, error?: unknown) => void;
  readonly replica: {
    readonly applyQueue: Pick<ApplyQueue, 'resume'>;
    readonly proposals: { proposeLevel(level: number): void };
    readonly exchange: { sendTo(to: NodeId, epochOfPeer: number, atLeast: number): void };
    send(to: NodeId, message: ReplicaMessage): void;
  };
}

/** What a leader in doubt waits for before it accepts its state. */
interface Acceptance {
  readonly epoch: number;
  readonly reign: number;
  /** A new entry. When it is committed, so is everything from before the start. */
  readonly index: number;
  atMs: number;
  /** The entry was not committed in time: the quorum may need a follower that lacks compacted entries. */
  isStalled: boolean;
}

/** For so many election timeouts a replica leaves the lead to one with a better state. */
const yieldTimeouts = 2;

export class StateRepair {
  readonly #parts: StateRepairParts;
  readonly #yieldMs: number;
  readonly #openedAtMs: number;
  #doubt: Doubt | undefined;
  #askAtMs = Number.NEGATIVE_INFINITY;
  #acceptance: Acceptance | undefined;

  constructor(parts: StateRepairParts) {
    this.#parts = parts;
    this.#doubt = parts.doubt;
    this.#yieldMs = yieldTimeouts * parts.tuning.electionTimeoutMs[1];
    this.#openedAtMs = parts.clock.nowMs();
  }

  get isInDoubt(): boolean {
    return this.#doubt !== undefined;
  }

  /** The reason why this replica takes no part in the protocol; undefined if it does. */
  get leftOutFor(): CodedError | undefined {
    return this.#doubt?.mayAccept === false ? this.#doubt.mismatch : undefined;
  }

  /** A state that has matched its mark is the better one to accept, so its replica gets the first turn. */
  get mayElect(): boolean {
    if (this.#doubt?.mismatch === undefined) return true;
    return this.#doubt.mayAccept && this.#parts.clock.nowMs() >= this.#openedAtMs + this.#yieldMs;
  }

  /** The lowest index of a snapshot that may be sent. A peer would have to replay entries after an earlier one itself. */
  get sendsFrom(): number {
    // A follower that gets an earlier one is no longer in doubt, so this replica hands the lead over and copies its state.
    if (this.isInDoubt) return this.#acceptance?.isStalled === true ? 0 : Number.POSITIVE_INFINITY;
    const { epoch: accepted = 0, index = 0 } = this.#acceptance ?? {};
    const { number, base } = this.#parts.state.epoch;
    // The entry may have come after a STOP, and then it is never applied.
    return number > accepted ? Math.min(index, base) : index;
  }

  /** Whether a snapshot up to `index` ends the doubt, even if its entries are committed here. */
  wants(index: number): boolean {
    return this.isInDoubt && index > this.#parts.state.appliedIndex;
  }

  tick(): void {
    const { node, group, clock, state, epochs, tuning, replica } = this.#parts;
    if (!this.isInDoubt || epochs.isMoving) return;
    const { run } = epochs;
    if (run.status().role === 'leader' && this.leftOutFor === undefined) return this.#acceptWhenDue();
    if (clock.nowMs() < this.#askAtMs) return;
    this.#askAtMs = clock.nowMs() + tuning.electionTimeoutMs[0];
    const ask = { type: 'ask-state', group, epoch: run.epoch.number, above: state.appliedIndex } as const;
    for (const member of run.epoch.members) if (member !== node) replica.send(member, ask);
  }

  /** A peer in doubt asks for a snapshot. It repeats that until it has one. */
  asked(from: NodeId, { epoch, above }: ReplicaMessage & { readonly type: 'ask-state' }): void {
    const { state, epochs, replica } = this.#parts;
    const { role, lastIndex } = epochs.run.status();
    if (this.isInDoubt || epochs.isMoving || role !== 'leader') return;
    if (state.appliedIndex > above) replica.exchange.sendTo(from, epoch, above + 1);
    else if (lastIndex === above) this.#proposeNothing();
  }

  /** `peer` has a state that is not in doubt. If this replica accepted its own too, there would be two. */
  heardOfSoundState(peer: NodeId): void {
    const { clock, epochs } = this.#parts;
    const { run } = epochs;
    if (!this.isInDoubt || run.status().role !== 'leader' || !run.isMember(peer)) return;
    if (this.#acceptance !== undefined) this.#acceptance.atMs = clock.nowMs() + this.#yieldMs;
    run.input({ type: 'transfer', to: peer });
  }

  /** A snapshot of another replica takes the place of the state. */
  replaced(): void {
    const { group, warn } = this.#parts;
    if (this.#doubt?.mismatch !== undefined) warn(`group ${group} was repaired with the state of its leader`);
    this.#doubt = undefined;
    this.#acceptance = undefined;
  }

  /** Only protocols may propose an empty entry, so this one repeats the level that is in force. */
  #proposeNothing(): void {
    this.#parts.replica.proposals.proposeLevel(this.#parts.epochs.level);
  }

  #acceptWhenDue(): void {
    const { group, clock, epochs, replica, revokeMarks, saveState, warn } = this.#parts;
    const { reign, lastIndex, commitIndex } = epochs.run.status();
    const epoch = epochs.run.epoch.number;
    if (this.#acceptance?.epoch !== epoch || this.#acceptance.reign !== reign)
      this.#acceptance = {
        epoch,
        reign,
        index: lastIndex + 1,
        atMs: clock.nowMs() + this.#yieldMs,
        isStalled: false,
      };
    const acceptance = this.#acceptance;
    const { index, atMs } = acceptance;
    if (lastIndex < index) this.#proposeNothing();
    if (commitIndex < index) {
      acceptance.isStalled ||= clock.nowMs() >= atMs;
      if (acceptance.isStalled) acceptance.atMs = clock.nowMs() + this.#yieldMs;
    }
    if (commitIndex < index || clock.nowMs() < atMs) return;
    const mismatch = this.#doubt?.mismatch;
    if (mismatch !== undefined) {
      revokeMarks();
      warn(`the replayed state of group ${group} was accepted, although it differs from the original one`);
    }
    this.#doubt = undefined;
    replica.applyQueue.resume();
    // The stored snapshots may be what mismatched, and the next start would fail on them again.
    if (mismatch !== undefined) saveState();
  }
}
