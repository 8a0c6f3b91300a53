/** An actor that records each run of its handlers, and the rules for the runs that count. */
import assert from 'node:assert/strict';
import { type DurableActor, defineDurableActor } from '../../../src/index.ts';

export const actions = ['write', 'write', 'look', 'send', 'throw', 'remove', 'setTimer', 'post'] as const;

export interface Work {
  readonly name: string;
  readonly action: (typeof actions)[number];
  readonly key?: string | undefined;
  readonly readsTime?: boolean;
  /** Every run takes at least this long, so slow work cannot finish by a lucky quick run. */
  readonly leastMs: number;
  readonly resultLength?: number;
  /** Only for a transaction: what it does with its further actors. */
  readonly parts?: readonly { readonly id: string; readonly action: Work['action'] }[] | undefined;
}

export interface Run {
  /** Its index in `Model.runs`. It is the result, or the message of the error. */
  readonly number: number;
  readonly id: string;
  readonly cause: 'call' | 'timer' | 'message';
  readonly work: Work;
  /** The run that had last written the state, or -1. */
  readonly saw: number;
  readonly nowMs: number | undefined;
  readonly durationMs: number;
  readonly hasThrown: boolean;
  /** Only in a transaction. The run of its first actor has those of the others, which count exactly if it does. */
  parts?: readonly Run[];
  isPart?: boolean;
}

interface Expected {
  last: number;
  nowMs: number;
  timerAtMs: number | undefined;
}

const timerMs = 100;

export class Model {
  readonly runs: Run[] = [];
  readonly counted = new Set<Run>();
  readonly actors = new Map<string, Expected>();
  spentMs = 0;
  readonly #firstByKey = new Map<string, Run>();
  /** In the order in which they were sent. An actor sends only to itself. */
  readonly #messages: { id: string; name: string }[] = [];
  readonly #draw: () => { durationMs: number; throws: boolean };

  readonly definition = defineDurableActor({
    state: { last: -1, timerLeastMs: 0 },
    timers: {
      ring: (actor) =>
        void this.#run(actor, 'timer', {
          name: 'ring',
          action: 'write',
          readsTime: true,
          leastMs: actor.state.timerLeastMs,
        }),
    },
    methods: {
      call: (actor, work: Work) => this.#run(actor, 'call', work),
      receive: (actor, work: Work) => this.#run(actor, 'message', work),
    },
    transactions: { call: (actors, work: Work) => this.#transact(actors, work) },
  });

  constructor(draw: () => { durationMs: number; throws: boolean }) {
    this.#draw = draw;
  }

  get hasWorkLeft(): boolean {
    return (
      this.#messages.length > 0 || [...this.actors.values()].some(({ timerAtMs }) => timerAtMs !== undefined)
    );
  }

  firstRunOf(id: string, work: Work): Run | undefined {
    return this.#firstByKey.get(nameOfKey(id, work));
  }

  /** Checks that the run can follow those that have counted before it, and applies it. */
  count(run: Run, hasThrown = run.hasThrown): void {
    for (const part of run.parts ?? []) this.count(part, hasThrown);
    const { id, cause, work, nowMs } = run;
    const actor = this.actors.get(id) ?? { last: -1, nowMs: 0, timerAtMs: undefined };
    const must = (holds: boolean, rule: string) =>
      holds || assert.fail(`${rule}: ${JSON.stringify({ run, actor })}`);
    must(!this.counted.has(run), 'a run counts once');
    must(this.firstRunOf(id, work) === undefined, 'no run counts once its key is stored');
    must(run.saw === actor.last, 'a run sees the latest state');
    this.counted.add(run);
    if (nowMs !== undefined) {
      must(nowMs >= actor.nowMs, 'the time does not go back');
      const isDue = actor.timerAtMs !== undefined && actor.timerAtMs <= nowMs;
      must(isDue === (cause === 'timer'), 'a timer runs when it is due, and before anything else');
      actor.nowMs = nowMs;
    }
    if (cause === 'timer') actor.timerAtMs = undefined;
    if (cause === 'message') {
      const at = this.#messages.findIndex((message) => message.id === id);
      must(this.#messages[at]?.name === work.name, 'messages arrive once, and in order');
      this.#messages.splice(at, 1);
    }
    if (hasThrown) return;
    if (work.key !== undefined) this.#firstByKey.set(nameOfKey(id, work), run);
    if (work.action === 'post') this.#messages.push(...postedBy(run).map(({ name }) => ({ id, name })));
    if (work.action === 'setTimer') actor.timerAtMs = (nowMs as number) + timerMs;
    if (work.action === 'remove') this.actors.delete(id);
    if (writes(work)) this.actors.set(id, { ...actor, last: run.number });
  }

  #transact([first, ...others]: readonly [Actor, ...Actor[]], work: Work): string {
    const { name, readsTime = false } = work;
    const parts = others.map((actor, at) => {
      const action = work.parts?.[at]?.action ?? 'look';
      const number = this.#run(actor, 'call', { name, action, readsTime, leastMs: 0 });
      return Object.assign(this.runs[Number(number)] as Run, { isPart: true });
    });
    try {
      return this.#run(first, 'call', work);
    } finally {
      (this.runs.at(-1) as Run).parts = parts;
    }
  }

  #run(actor: Actor, cause: Run['cause'], work: Work): string {
    const { id, state } = actor;
    const { action, leastMs } = work;
    const drawn = this.#draw();
    // A message fails at most once, because the pauses between its retries grow.
    const isRetry = cause === 'message' && this.runs.some((other) => other.work.name === work.name);
    const run = {
      number: this.runs.length,
      id,
      cause,
      work,
      saw: state.last,
      nowMs: work.readsTime || action === 'setTimer' ? actor.nowMs : undefined,
      durationMs: Math.max(leastMs, drawn.durationMs),
      hasThrown: action === 'throw' && drawn.throws && !isRetry,
    };
    this.runs.push(run);
    this.spentMs += run.durationMs;
    // The outbox for this name shows which runs have taken effect.
    if (action !== 'look') actor.send('journal', `${run.number}`)['note']?.();
    if (writes(work)) state.last = run.number;
    if (action === 'remove') actor.remove();
    if (action === 'post') for (const posted of postedBy(run)) actor.send('left', id)['receive']?.(posted);
    if (action === 'setTimer') {
      actor.setTimer('ring', actor.nowMs + timerMs);
      state.timerLeastMs = leastMs;
    }
    if (run.hasThrown) throw new Error(`${run.number}`);
    return `${run.number}`.padEnd(work.resultLength ?? 0);
  }
}

type Actor = DurableActor<{ last: number; timerLeastMs: number }, 'ring', never> & {
  send(to: string, id: string): Record<string, (...args: unknown[]) => void>;
};

function nameOfKey(id: string, { key, parts }: Work): string {
  return `${parts === undefined ? id : 'any transaction'}/${key}`;
}

function writes({ action }: Work): boolean {
  return action === 'write' || action === 'throw' || action === 'setTimer';
}

function postedBy({ number, work: { leastMs } }: Run): Work[] {
  return [
    { name: `first of ${number}`, action: 'send', readsTime: true, leastMs: 0 },
    { name: `second of ${number}`, action: 'throw', leastMs: 0 },
    { name: `third of ${number}`, action: 'write', leastMs },
  ];
}
