/**
 * The trial of a custom protocol before a swap. A swap back is a read and a proposal in the new protocol, so a protocol that
 * cannot make progress could never be left. The trial runs all members in memory and in virtual time, and gives them
 * every kind of input. It checks no safety property, because an experiment may break one on purpose.
 */
import { type CodedError, encodableText, messageOf, type NodeId, seededRandom } from '@quorate/core';
import { type Epoch, firstEpochRecord } from '../../format/epoch.ts';
import type { Input, LogIndex, Protocol, ProtocolOptions } from '../../protocols/protocol.ts';
import { majoritySize } from '../../protocols/quorum/majority.ts';
import { type CustomProtocol, describeProtocol, namingFailures } from './protocol-failure.ts';
import { type TrialDisk, TrialMember, type TrialWorld } from './trial-member.ts';

/** Plain data, so that it can be sent to another thread. */
export interface TrialPlan extends CustomProtocol {
  /** Those that the next epoch will give to the protocol. */
  readonly options: Omit<ProtocolOptions, 'self' | 'seed'>;
}

/** A request to the leader. It is repeated once per election timeout, as a client would retry. */
type Ask = (leader: TrialMember) => void;

/** An epoch that begins with a swap never begins at index 0. */
const base = 1_000 as LogIndex;
/** Each stage may take so many election timeouts, and at least `stageMsMin` in case the protocol has its own timeouts. */
const stageTimeouts = 30;
const stageMsMin = 30_000;
/** The length of a stage whose goal is optional. */
const attemptTimeouts = 4;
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
  readonly #stageMs: number;
  #nowMs = 0;
  #reads = 0;
  #events: (() => void)[] = [];
  #eventsLeft = stageEventsMax;
  #dropped: CodedError | undefined;

  constructor(protocol: TrialWorld['protocol'], { algorithm, options }: TrialPlan) {
    const { members, acceptQuorum } = options;
    const { epoch } = firstEpochRecord({ number: 2, algorithm, acceptQuorum, members }, 'voter', 1);
    this.protocol = protocol;
    this.options = options;
    this.#stageMs = Math.max(stageTimeouts * options.electionTimeoutMs[1], stageMsMin);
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
    this.#pause();
    this.#transfer();
    this.#loseLeader();
    this.#shareSnapshot();
    this.stage = 'restart from a snapshot';
    this.#startAll();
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
    for (const self of this.options.members) this.#start(self, this.members.get(self)?.disk);
  }

  #start(self: NodeId, disk: TrialDisk | undefined): TrialMember {
    const member = new TrialMember(this, { self, seed: this.#random.below(2 ** 32) }, disk);
    this.members.set(self, member);
    return member;
  }

  #elect(stage: string): TrialMember {
    this.#until(stage, () => this.#leader() !== undefined);
    return this.#leader() as TrialMember;
  }

  #commit(stage: string, { isSealed } = { isSealed: false }): void {
    this.#until(stage, ...this.#committing(stage, isSealed));
  }

  #committing(text: string, isSealed = false): [isDone: () => boolean, ask: Ask] {
    const members = [...this.members.values()];
    const majority = majoritySize(this.options.members.length);
    return [
      () => members.filter(({ committed }) => committed.has(text)).length >= majority,
      ({ run, committed }) => {
        if (committed.has(text)) return run.input({ type: 'announce' });
        if (isSealed) run.input({ type: 'seal' });
        run.input(this.#proposal(text));
      },
    ];
  }

  #proposal(text: string): Input<unknown> {
    const payload = new TextEncoder().encode(text);
    return { type: 'propose', proposals: [{ timeMs: Math.floor(this.#nowMs), payload }] };
  }

  /** An idle group may quiesce. The calls that end the pause also reach members that do not lead. */
  #pause(): void {
    this.#attempt('stay idle', () => false);
    this.stage = 'take calls on every member';
    this.#tellAll({ type: 'read', read: ++this.#reads, mayUseLease: true });
    this.#tellAll(this.#proposal(this.stage));
    this.#commit('commit a proposal after a pause');
    this.#leader()?.run.input({ type: 'announce' });
  }

  #transfer(): void {
    const leader = this.#elect('keep a leader');
    const to = this.options.members.find((member) => member !== leader.self);
    if (to === undefined) return;
    this.stage = 'transfer its leadership';
    leader.run.input({ type: 'transfer', to });
    this.#attempt(this.stage, () => this.#leader()?.self === to);
    this.#commit('commit a proposal after a transfer');
  }

  /** The others go on and compact their logs, so the former leader needs a snapshot when it returns. */
  #loseLeader(): void {
    const { self: peer, run, disk } = this.#elect('keep a leader');
    this.stage = 'lose its leader';
    run.stop();
    this.members.delete(peer);
    this.#tellAll({ type: 'peer-down', peer });
    this.#attempt(this.stage, () => this.#leader() !== undefined);
    this.#tellAll({ type: 'peer-silent', peer });
    this.#attempt('commit without a member', ...this.#committing('without a member'));
    this.#compact();
    this.stage = 'take a member back';
    const returned = this.#start(peer, disk);
    const stage = 'commit a proposal after a member has returned';
    this.#commit(stage);
    this.#attempt('bring a member up to date', () => returned.committed.has(stage));
  }

  /** A member may also be sent a snapshot that it does not need. */
  #shareSnapshot(): void {
    this.#compact();
    const leader = this.#elect('keep a leader');
    for (const to of this.members.keys()) if (to !== leader.self) leader.sendSnapshot(to);
    this.#commit('commit a proposal after sending a snapshot');
  }

  #compact(): void {
    this.stage = 'compact its log';
    for (const member of this.members.values()) member.compact();
    this.#deliver();
  }

  #tellAll(input: Input<unknown>): void {
    for (const { run } of this.members.values()) run.input(input);
  }

  #read(stage: string): void {
    this.#until(
      stage,
      () => [...this.members.values()].some(({ hasRead }) => hasRead),
      ({ run }) => run.input({ type: 'read', read: ++this.#reads }),
    );
  }

  #leader(): TrialMember | undefined {
    return [...this.members.values()]
      .filter(({ run }) => run.status().role === 'leader')
      .sort((one, other) => other.run.status().reign - one.run.status().reign)[0];
  }

  #until(stage: string, isDone: () => boolean, ask?: Ask): void {
    if (this.#runFor(this.#stageMs, stage, isDone, ask)) return;
    const hint = this.#dropped && `, and decodeMessage() rejected its own message: ${this.#dropped.message}`;
    throw new Error(`it made no progress in ${this.#stageMs} ms of virtual time${hint ?? ''}`);
  }

  /** For a goal that a working protocol may miss, because it lacks the feature or its quorum needs every member. */
  #attempt(stage: string, isDone: () => boolean, ask?: Ask): void {
    this.#runFor(attemptTimeouts * this.options.electionTimeoutMs[1], stage, isDone, ask);
  }

  #runFor(limitMs: number, stage: string, isDone: () => boolean, ask?: Ask): boolean {
    this.stage = stage;
    this.#eventsLeft = stageEventsMax;
    const { heartbeatMs, electionTimeoutMs, members } = this.options;
    const tickMs = Math.max(heartbeatMs / 5, this.#stageMs / stageTicksMax);
    const endMs = this.#nowMs + limitMs;
    let askAtMs = this.#nowMs;
    while (!isDone()) {
      if (this.#nowMs > endMs) return false;
      const leader = this.#nowMs >= askAtMs ? this.#leader() : undefined;
      if (leader !== undefined) {
        askAtMs = this.#nowMs + electionTimeoutMs[1];
        ask?.(leader);
      }
      // Members tick one after the other, because in lockstep they could split every vote.
      for (const member of members) {
        this.#nowMs += tickMs / members.length;
        this.members.get(member)?.run.input({ type: 'tick' });
        this.#deliver();
      }
    }
    return true;
  }

  #deliver(): void {
    for (let hop = 0; hop < hopsPerTick && this.#events.length > 0; hop++)
      for (const event of this.#events.splice(0)) event();
  }
}
