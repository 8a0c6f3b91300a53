// @module-tag slow
/**
 * The proposer against a model. A seed draws the calls, their keys, what callers do with their tickets, the boundaries of
 * batches, the duration of each run, and the delay or loss of each entry.
 */
import assert from 'node:assert/strict';
import { slowHandlerMs } from '@quorate/consensus/handlers/handler-thread';
import { builtInKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { oneOf, World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { withKey } from '../../../src/actors/caller/keyed-calls.ts';
import {
  decoded,
  keyReused,
  type Postponement,
  runAgain,
  timersBehind,
} from '../../../src/actors/message.ts';
import { type Change, decodeEffects, encodeEffects, tagOf } from '../../../src/actors/replicated/effects.ts';
import type { StoredValue } from '../../../src/format/value.ts';
import { call, type Entry, Log, type Machine, transaction } from '../log.ts';
import { actions, Model, type Run, type Work } from './model.ts';
import { ScriptedThreads } from './scripted-threads.ts';

interface Setting {
  /** Under a leader, they lead in turn. */
  readonly proposers: number;
  readonly hasRivals?: boolean;
  /** Whether entries and tickets get lost, callers give up, and entries overflow. */
  readonly hasFaults?: boolean;
  readonly durationsMs: readonly number[];
  readonly actions?: readonly Work['action'][];
  /** Between two calls. */
  readonly pausesMs?: readonly number[];
  /** Whether half of the calls are transactions. */
  readonly hasTransactions?: boolean;
  /** Plants a fault: a link keeps only these changes. */
  readonly staysLinked?: (change: Change) => boolean;
}

interface Call {
  readonly id: string;
  readonly work: Work;
  /** Its proposer, if there is no leader. */
  readonly home: number;
  ticket: number;
}

const seeds = Number(process.env['QUORATE_MODEL_SEEDS'] ?? 16);
const firstSeed = Number(process.env['QUORATE_MODEL_FIRST_SEED'] ?? 1);
const ids = ['a', 'a', 'b', 'c'];
const callsPerSeed = 60;
const mixedMs = [0, 0, 0, 0, 0, 0, 0, 0, 2, 6, 30, 70, 300];
const smallEntryBytes = 8_000;
/** A result of this length fits into no small entry. */
const tooLong = smallEntryBytes + 1;
const startMs = 1.8e12;

class Play {
  readonly world: World;
  readonly model: Model;
  /** How often a call has come back without an answer. */
  returns = 0;
  readonly #setting: Setting;
  readonly #log: Log;
  readonly #ready = new Set<Call>();
  readonly #answered = new Set<Call>();
  #tenure = 0;
  #journalFrom = 0;

  constructor(seed: number, setting: Setting) {
    this.world = new World({ seed });
    this.model = new Model(() => ({
      durationMs: this.#pick(setting.durationsMs),
      throws: this.#pick([true, false]),
    }));
    this.#setting = setting;
    this.#log = new Log(Array(setting.proposers).fill(this.model.definition));
    this.#log.clock = {
      nowMs: () => this.world.time.nowMs,
      after: (ms, run) => this.world.time.after(ms, run),
    };
    this.#log.hasRivals = setting.hasRivals === true;
    if (setting.hasFaults && seed % 2 === 1) this.#log.bytesMax = smallEntryBytes;
  }

  async run(): Promise<void> {
    const proposing = this.#log.machines.map((machine, at) => this.#propose(machine, at));
    await Promise.all([this.#makeCalls(), ...proposing]);
  }

  async #makeCalls(): Promise<void> {
    const { proposers, hasRivals, durationsMs, pausesMs = [0, 0, 0, 5, 30, 300] } = this.#setting;
    const calls: Call[] = [];
    while (calls.length < callsPerSeed) {
      const name = `call ${calls.length}`;
      const fresh: Work = {
        name,
        action: this.#pick(this.#setting.actions ?? actions),
        key: this.#pick([undefined, undefined, name, name, 'reused']),
        readsTime: this.#pick([true, false]),
        leastMs: this.#pick(durationsMs),
        resultLength: this.#pick([0, 0, 0, 3_000, 3_000, 3_000, tooLong]),
      };
      const earlier = calls.at(-this.#pick([1, 1, 2, 10]));
      const repeats = earlier?.work.key !== undefined && this.#pick([true, false]);
      const { id, work } = repeats ? earlier : this.#addressed(fresh);
      const made = { id, work, home: this.world.random.below(proposers), ticket: 0 };
      calls.push(made);
      this.#ready.add(made);
      if (!hasRivals && this.#strikes(0.2)) this.#tenure += 1;
      await this.world.sleep(this.#pick(pausesMs));
    }
  }

  #addressed(work: Work): Pick<Call, 'id' | 'work'> {
    const id = this.#pick(ids);
    if (!this.#setting.hasTransactions || this.#pick([true, false])) return { id, work };
    const others = [...new Set([this.#pick(ids), this.#pick(ids), 'd'].slice(0, this.#pick([2, 2, 3])))];
    const allowed = (this.#setting.actions ?? actions).filter((action) => action !== 'throw');
    const parts = others.filter((one) => one !== id).map((one) => ({ id: one, action: this.#pick(allowed) }));
    // The messages of three actors share the room with the result.
    const resultLength = work.resultLength === 3_000 ? 1_500 : (work.resultLength ?? 0);
    return { id, work: { ...work, parts, resultLength } };
  }

  /** The entry as a faulty replica would treat it. */
  #withFault(entry: Entry): Entry {
    const { staysLinked } = this.#setting;
    if (staysLinked === undefined) return entry;
    const [proposer, tag, changes, defaults, links = []] = decodeEffects(entry.effects);
    const kept = links.map((link) => link.filter((at) => staysLinked(changes[at] as Change)));
    return { ...entry, effects: encodeEffects([proposer, tag, changes, defaults, kept]) };
  }

  async #propose(machine: Machine, self: number): Promise<void> {
    const { world, model } = this;
    const { proposers, hasRivals } = this.#setting;
    const threads = new ScriptedThreads(world.time, model.definition, () => model.spentMs);
    let committedAtMs = 0;
    while (this.#answered.size < callsPerSeed || model.hasWorkLeft) {
      await world.sleep(this.#pick([1, 10, 30]));
      const tenure = this.#tenure;
      if (!hasRivals && tenure % proposers !== self) continue;
      const stamp = { ms: startMs + Math.floor(world.time.nowMs), isAgreed: true };
      const isWake = machine[wallTimeKey].wakeAtMs() <= stamp.ms && this.#pick([true, false]);
      const own = [...this.#ready].filter(({ home }) => !hasRivals || home === self);
      const batch = isWake ? [] : own.slice(0, this.#pick([1, 3, 20, 20]));
      if (batch.length === 0 && !isWake) continue;
      for (const one of batch) this.#ready.delete(one);
      const proposing = { ...this.#log, stamp, tenure, threads };
      const entry = await machine[builtInKey].effects?.prepare(batch.map(commandOf), proposing);
      if (typeof entry !== 'object') continue;
      committedAtMs = Math.max(committedAtMs + 1, world.time.nowMs + this.#pick([0, 5, 60]));
      world.time.after(committedAtMs - world.time.nowMs, () => {
        const isLost = hasRivals ? this.#strikes(0.05) : tenure !== this.#tenure;
        if (isLost) for (const one of batch) this.#ready.add(one);
        else this.#apply(entry, stamp.ms, batch);
      });
    }
  }

  #apply(entry: Entry, stampMs: number, batch: readonly Call[]): void {
    const { model } = this;
    this.#log.stamp.ms = stampMs;
    const answers = this.#log.apply(this.#withFault(entry));
    const answered = answers.map((answer) => model.runs[Number(textOf(answer))]);
    const noted = this.#readJournal();
    const journal = noted.filter(({ isPart }) => !isPart);
    for (const run of journal)
      assert(run.cause !== 'call' || answered.includes(run), 'a call that takes effect gets its answer');
    const unrecorded = new Set(
      answered.flatMap((run) => (run && !model.counted.has(run) && !journal.includes(run) ? run : [])),
    );
    for (const run of unrecorded)
      assert(run.hasThrown || run.work.action === 'look', 'a call that returns takes effect');
    const counting = [...journal, ...unrecorded].sort((one, other) => one.number - other.number);
    const parts = counting.flatMap(({ parts = [], hasThrown }) => (hasThrown ? [] : parts));
    assert.deepEqual(
      new Set(noted.filter(({ isPart }) => isPart)),
      new Set(parts.filter(({ work }) => work.action !== 'look')),
      'a transaction takes effect at all its actors or at none',
    );
    for (const run of counting) model.count(run);
    const resultBytes = answered.reduce(
      (sum, run) => sum + (run?.hasThrown ? 0 : (run?.work.resultLength ?? 0)),
      0,
    );
    assert(entry.effects.length <= this.#log.bytesMax, 'the effects fit into their entry');
    assert(resultBytes <= this.#log.bytesMax + 3_000, 'the results exceed the limit by at most the last');
    for (const [at, one] of batch.entries()) this.#answer(one, answers[at], answered[at]);
  }

  #readJournal(): Run[] {
    const { mail } = (this.#log.machines[0] as Machine)[builtInKey].state();
    const notes = [...(mail.outboxes.get('journal')?.range(this.#journalFrom) ?? [])];
    this.#journalFrom = mail.lastNumber + 1;
    return notes.map(([, { toId }]) => this.model.runs[Number(toId)] as Run);
  }

  #answer(made: Call, answer: unknown, run: Run | undefined): void {
    const { code, details } = answer as { code?: unknown; details?: Postponement };
    if (answer === runAgain || code === timersBehind) return this.#repeat(made, details);
    const first = this.model.firstRunOf(made.id, made.work);
    if (first !== undefined && first.work.name !== made.work.name) assert.equal(code, keyReused);
    else if (code === 'ERR_OPTION_INVALID') assert.equal(made.work.resultLength, tooLong);
    else {
      assert.equal(run?.work.name, made.work.name, `a call gets its own answer: ${JSON.stringify(answer)}`);
      assert.equal(run, first ?? run, 'a repetition gets the first result');
    }
    this.#answered.add(made);
  }

  #repeat(made: Call, postponement: Postponement | undefined): void {
    this.returns += 1;
    if (this.#strikes(0.01)) return void this.#answered.add(made);
    made.ticket = this.#strikes(0.02) ? 0 : (postponement?.ticket ?? made.ticket);
    const pauseMs = (postponement?.retryMs ?? 0) + this.#pick([0, 50, 200]);
    this.world.time.after(pauseMs, () => this.#ready.add(made));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return oneOf(this.world.random, items);
  }

  #strikes(share: number): boolean {
    return this.#setting.hasFaults === true && this.world.random.chance(share);
  }
}

function commandOf({ id, work, ticket }: Call): unknown {
  const others = work.parts?.map((part) => part.id);
  const plain = others ? transaction([id, ...others], 'call', work) : call(id, 'call', work);
  return (work.key === undefined ? plain : withKey(plain, work.key, false)).toSpliced(4, 1, ticket);
}

function textOf(answer: unknown): unknown {
  return (answer as Partial<Error>).message ?? decoded(answer as StoredValue);
}

/** @param kept seeds that once failed */
async function playSeeds(
  setting: Setting,
  check?: (play: Play) => void,
  kept: readonly number[] = [],
): Promise<void> {
  for (const seed of [...kept, ...Array.from({ length: seeds }, (_, at) => firstSeed + at)]) {
    const play = new Play(seed, setting);
    try {
      await play.world.complete('all work', play.run(), 60_000);
      check?.(play);
    } catch (cause) {
      throw new Error(`seed ${seed} fails`, { cause });
    } finally {
      play.world.end();
    }
  }
}

/** A run that throws is left out, because a later result with its key takes its place. */
function wastedRunsOf({ runs, counted }: Model): Run[] {
  return runs.filter((run) => !counted.has(run) && !run.hasThrown);
}

test('without faults, each quick call is answered by its first entry, and no run is wasted', () =>
  playSeeds({ proposers: 1, durationsMs: [0] }, ({ model, returns }) => {
    expect([returns, wastedRunsOf(model)]).toEqual([0, []]);
  }));

// A wake may repeat a message that an entry of calls has taken along, which voids the runs that build on it.
test('without faults, the outcome of a slow call is wasted only before its method is known to be slow', () =>
  playSeeds(
    { proposers: 1, durationsMs: mixedMs, actions: actions.filter((one) => one !== 'post') },
    ({ model }) => {
      const [, ...later] = model.runs.filter((run) => run.cause === 'call' && run.durationMs > slowHandlerMs);
      expect(wastedRunsOf(model).filter((run) => later.includes(run))).toEqual([]);
    },
    // An entry both holds an actor and changes it.
    [41_023],
  ));

const rivals = { proposers: 3, hasRivals: true };

test.for<[string, Setting]>([
  ['while leaders change', { proposers: 2, durationsMs: mixedMs }],
  ['among rivals', { ...rivals, durationsMs: mixedMs }],
  [
    'among rivals that mostly read',
    { ...rivals, durationsMs: [0], actions: ['write', 'look', 'send'], pausesMs: [15] },
  ],
  ['in bursts that overflow their entries', { proposers: 1, durationsMs: [0], pausesMs: [0] }],
])('the rules hold %s', ([, setting]) => playSeeds({ ...setting, hasFaults: true }));

test('without faults, each quick transaction is answered by its first entry', () =>
  playSeeds({ proposers: 1, durationsMs: [0], hasTransactions: true }, ({ returns }) =>
    expect(returns).toBe(0),
  ));

const readingRivals: Setting = {
  ...rivals,
  durationsMs: [0],
  actions: ['write', 'write', 'look', 'remove'],
  pausesMs: [15],
};

test.for<[string, Setting]>([
  ['while leaders change', { proposers: 2, durationsMs: mixedMs }],
  ['among rivals', { ...rivals, durationsMs: mixedMs }],
  ['among rivals that read and remove', readingRivals],
  ['in bursts that overflow their entries', { proposers: 1, durationsMs: [0], pausesMs: [0] }],
])('with transactions, the rules hold %s', ([, setting]) =>
  playSeeds({ ...setting, hasFaults: true, hasTransactions: true }),
);

const isAbsent = ([, baseTag]: Change) => baseTag === tagOf(undefined);

test.for<[string, RegExp, (change: Change) => boolean]>([
  ['half a link is stored', /takes effect/, (change) => change[2] === 'same'],
  [
    'an actor that was only read is not checked',
    /latest state|takes effect/,
    (one) => one[2] !== 'same' || isAbsent(one),
  ],
  [
    'an absent actor is not checked',
    /latest state|takes effect/,
    (one) => one[2] !== 'same' || !isAbsent(one),
  ],
])('the model fails when %s', ([, rule, staysLinked]) =>
  expect(playSeeds({ ...readingRivals, hasTransactions: true, staysLinked })).rejects.toMatchObject({
    cause: { message: expect.stringMatching(rule) },
  }),
);
