/**
 * The trial of a custom protocol before a swap. A swap back is a read and a proposal in the new protocol, so a protocol that
 * cannot make progress could never be left. The trial runs all members in memory and in virtual time, without faults.
 * It checks no safety property, because an experiment may break one on purpose.
 */
import { type CodedError, encodableText, messageOf, type NodeId, seededRandom } from '@quorate/core';
import { type Epoch, firstEpochRecord } from '../../format/epoch.ts';
import type { LogIndex, Protocol, ProtocolOptions } from '../../protocol.ts';
import { majoritySize } from '../../quorum/majority.ts';
import { type CustomProtocol, describeProtocol, namingFailures } from './protocol-failure.ts';
import { TrialMember, type TrialWorld } from './trial-member.ts';

/** Plain data, so that it can be sent to another thread. */
export interface TrialPlan extends CustomProtocol {
  /** Those that the next epoch will give to the protocol. */
  readonly options: Omit<ProtocolOptions, 'self' | 'seed'>;
}

/** An epoch that begins with a swap never begins at index 0. */
const base = 1_000 as LogIndex;
/** Each stage may take so many election timeouts, and at least `stageMsMin` in case the protocol has its own timeouts. */
const stageTimeouts = 30;
const stageMsMin = 30_000;
/** Ticks are spaced wider if a stage would have more, which needs a heartbeat far below the election timeout. */
const stageTicksMax = 10_000;
/** Ends a stage in which messages cause ever more messages. */
const stageEventsMax = 500_000;
/** The messages and writes in a row between two ticks. Time must pass even if the members never stop talking. */
const hopsPerTick = 8;

/** @returns why the swap must be rejected, or undefined if the protocol has passed */
export function obstacleToSwap(protocol: Protocol<unknown, unknown>, plan: TrialPlan): string | undefined {
  const trial = new Trial(namingFailures(protocol, plan), plan);
  try {
    trial.run();
    return undefined;
  } catch (error) {
    return trialFailure(plan, `while it had to ${trial.stage}: ${encodableText(messageOf(error), 2_000)}`);
  }
}

export function trialFailure(plan: TrialPlan, how: string): string {
  const members = plan.options.members.join(', ');
  return `the swap was rejected, because ${describeProtocol(plan)} failed a trial in memory on ${members} ${how}. Repair the module and swap again`;
}

class Trial implements TrialWorld {
  readonly protocol: TrialWorld['protocol'];
  readonly epoch: Epoch;
  readonly options: TrialWorld['options'];
  readonly members = new Map<NodeId, TrialMember>();
  stage = 'start';
  readonly #random = seededRandom(1);
  #nowMs = 0;
  #events: (() => void)[] = [];
  #eventsLeft = stageEventsMax;
  #dropped: CodedError | undefined;

  constructor(protocol: TrialWorld['protocol'], { algorithm, options }: TrialPlan) {
    const { members, acceptQuorum } = options;
    const { epoch } = firstEpochRecord({ number: 2, algorithm, acceptQuorum, members }, 'voter', 1);
    this.protocol = protocol;
    this.options = options;
    this.epoch = { ...epoch, base, designatedLeader: members[0] };
  }

  run(): void {
    this.#startAll();
    this.#elect('get its first leader');
    this.#commit('commit a proposal');
    this.#read('confirm a read');
    this.stage = 'restart';
    this.#startAll();
    this.#elect('elect a leader after a restart');
    this.#read('confirm a read after a restart');
    this.#commit('commit a proposal after a restart and a seal', { isSealed: true });
  }

  nowMs(): number {
    return this.#nowMs;
  }

  later(event: () => void): void {
    if (--this.#eventsLeft < 0)
      throw new Error(`it made no progress in ${stageEventsMax} messages and writes`);
    this.#events.push(event);
  }

  dropped(error: CodedError): void {
    this.#dropped = error;
  }

  #startAll(): void {
    this.#events = [];
    for (const self of this.options.members) {
      const seed = this.#random.below(2 ** 32);
      this.members.set(self, new TrialMember(this, { self, seed }, this.members.get(self)?.disk));
    }
  }

  #elect(stage: string): void {
    this.#until(stage, () => this.#leader() !== undefined);
  }

  #commit(stage: string, { isSealed } = { isSealed: false }): void {
    const members = [...this.members.values()];
    const payload = new TextEncoder().encode(stage);
    this.#until(
      stage,
      () => members.filter(({ committed }) => committed.has(stage)).length >= majoritySize(members.length),
      ({ run, committed }) => {
        if (committed.has(stage)) return run.input({ type: 'announce' });
        if (isSealed) run.input({ type: 'seal' });
        run.input({ type: 'propose', proposals: [{ timeMs: Math.floor(this.#nowMs), payload }] });
      },
    );
  }

  #read(stage: string): void {
    let read = 0;
    this.#until(
      stage,
      () => [...this.members.values()].some(({ hasRead }) => hasRead),
      ({ run }) => run.input({ type: 'read', read: ++read }),
    );
  }

  #leader(): TrialMember | undefined {
    return [...this.members.values()]
      .filter(({ run }) => run.status().role === 'leader')
      .sort((one, other) => other.run.status().reign - one.run.status().reign)[0];
  }

  /** @param ask is repeated once per election timeout, as a client would retry */
  #until(stage: string, isDone: () => boolean, ask?: (leader: TrialMember) => void): void {
    this.stage = stage;
    this.#eventsLeft = stageEventsMax;
    const { heartbeatMs, electionTimeoutMs } = this.options;
    const limitMs = Math.max(stageTimeouts * electionTimeoutMs[1], stageMsMin);
    const tickMs = Math.max(heartbeatMs / 5, limitMs / stageTicksMax);
    const endMs = this.#nowMs + limitMs;
    let askAtMs = this.#nowMs;
    while (!isDone()) {
      if (this.#nowMs > endMs) {
        const hint =
          this.#dropped && `, and decodeMessage() rejected its own message: ${this.#dropped.message}`;
        throw new Error(`it made no progress in ${limitMs} ms of virtual time${hint ?? ''}`);
      }
      const leader = this.#nowMs >= askAtMs ? this.#leader() : undefined;
      if (leader !== undefined) {
        askAtMs = this.#nowMs + electionTimeoutMs[1];
        ask?.(leader);
      }
      // Members tick one after the other, because in lockstep they could split every vote.
      for (const { run } of this.members.values()) {
        this.#nowMs += tickMs / this.members.size;
        run.input({ type: 'tick' });
        for (let hop = 0; hop < hopsPerTick && this.#events.length > 0; hop++)
          for (const event of this.#events.splice(0)) event();
      }
    }
  }
}
