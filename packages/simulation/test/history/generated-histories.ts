/**
 * Long histories whose verdicts are known by construction.
 *
 * Clients use a single copy of the data, so the history is linearizable. Among them a witness runs a short script with
 * values that no other client writes. Changing the answer to its last operation gives a second history, which is not
 * linearizable from that line on, whatever the other clients did.
 */
import { seededRandom } from '@quorate/core';
import type { HistoryEvent, HistoryValue } from '../../src/index.ts';
import { answer, invocation } from './history-twin.ts';

type Model = 'cas-register' | 'kv-append';

export interface GeneratedHistory {
  readonly name: string;
  readonly model: Model;
  /** As the file would have it: one event a line. */
  readonly text: string;
  /** The line of the false answer; undefined if the history is linearizable. */
  readonly falseLine: number | undefined;
}

type Outcome = 'ok' | 'fail' | 'info';
type Scripted = readonly [f: HistoryEvent['f'], value?: HistoryEvent['value'], outcome?: Outcome];

interface Anomaly {
  readonly name: string;
  readonly model: Model;
  readonly script: readonly Scripted[];
  /** No order of the operations allows this answer to the last one of the script. */
  readonly falseAnswer: HistoryValue;
}

function anomaly(name: string, model: Model, falseAnswer: HistoryValue, ...script: Scripted[]): Anomaly {
  return { name, model, falseAnswer, script };
}

const anomalies = [
  anomaly('unwritten-value', 'cas-register', 'A', ['read']),
  anomaly('stale-read', 'cas-register', 'A', ['write', 'A'], ['write', 'B'], ['read']),
  anomaly('reset-to-null', 'cas-register', null, ['write', 'A'], ['read']),
  anomaly('failed-write-seen', 'cas-register', 'A', ['write', 'A', 'fail'], ['read']),
  anomaly('stale-cas', 'cas-register', true, ['write', 'A'], ['write', 'B'], ['cas', ['A', 'C']]),
  anomaly('unmatched-unknown-cas', 'cas-register', 'B', ['cas', ['A', 'B'], 'info'], ['read']),
  anomaly('lost-append', 'kv-append', 'A', ['write', 'A'], ['append', 'B'], ['read']),
  anomaly('unknown-append-twice', 'kv-append', 'ABB', ['write', 'A'], ['append', 'B', 'info'], ['read']),
  anomaly('swapped-appends', 'kv-append', 'ACB', ['write', 'A'], ['append', 'B'], ['append', 'C'], ['read']),
];

/** The search is exponential in the concurrent operations on a key, and one of unknown outcome never ends. */
const workloads = [
  { clientCount: 1, operations: 40, keys: 4, unknownShare: 0, uniqueWrites: true },
  { clientCount: 5, operations: 80, keys: 1, unknownShare: 0.1, uniqueWrites: false },
  { clientCount: 5, operations: 200, keys: 1, unknownShare: 0.01, uniqueWrites: false },
  { clientCount: 10, operations: 400, keys: 10, unknownShare: 0.05, uniqueWrites: true },
  { clientCount: 10, operations: 300, keys: 3, unknownShare: 0, uniqueWrites: false },
  { clientCount: 30, operations: 400, keys: 5, unknownShare: 0.02, uniqueWrites: true },
];

/** For each anomaly under each workload, the linearizable history and the one with the false answer. */
export function generatedHistories(): GeneratedHistory[] {
  return anomalies.flatMap((one) =>
    workloads.flatMap((workload, at) => {
      const name = `${one.name}-${at}`;
      const { model, falseAnswer } = one;
      const { events, lastAnswerAt } = record(name, one, workload);
      const changed = events.with(lastAnswerAt, {
        ...(events[lastAnswerAt] as HistoryEvent),
        result: falseAnswer,
      });
      return [
        { name: `${name}-good`, model, text: textOf(events), falseLine: undefined },
        { name: `${name}-bad`, model, text: textOf(changed), falseLine: lastAnswerAt + 1 },
      ];
    }),
  );
}

function textOf(events: readonly HistoryEvent[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

function record(seed: string, { model, script }: Anomaly, workload: (typeof workloads)[number]) {
  const { clientCount, operations, keys, unknownShare } = workload;
  const random = seededRandom(1).fork(seed);
  const events: HistoryEvent[] = [];
  const contents = new Map<string | undefined, HistoryValue>();
  const initial = model === 'kv-append' ? '' : null;
  const apply = (invoked: HistoryEvent) => answer(invoked, { outcome: 1 }, contents, initial);
  /** Each is a client, or an operation that its client has given up. They take steps in random order. */
  const running: Generator<void>[] = [];
  let started = 0;
  let lastAnswerAt = -1;

  function* late(invoked: HistoryEvent): Generator<void> {
    while (random.chance(0.8)) yield;
    if (random.chance(0.5)) apply(invoked);
  }

  function* perform(invoked: HistoryEvent, outcome: Outcome): Generator<void> {
    const { process, f, key } = invoked;
    events.push(invoked);
    yield;
    const completion = outcome === 'ok' ? apply(invoked) : { process, type: outcome, f, key };
    if (outcome === 'info') running.push(late(invoked));
    yield;
    events.push(completion);
  }

  function* client(process: number): Generator<void> {
    while (started < operations) {
      const number = started++;
      const key = `k${random.below(keys)}`;
      const step = { key, kind: random.below(6), first: random.below(5), second: random.below(5) };
      const outcome = random.chance(unknownShare) ? 'info' : random.chance(0.05) ? 'fail' : 'ok';
      yield* perform(
        invocation(step, process, { ...workload, model }, () => number),
        outcome,
      );
      yield;
    }
  }

  function* witness(process: number): Generator<void> {
    while (started < operations * 0.8) yield;
    for (const [f, value, outcome = 'ok'] of script) {
      yield* perform({ process, type: 'invoke', f, key: 'k0', value }, outcome);
      lastAnswerAt = events.length - 1;
      yield;
    }
  }

  running.push(witness(clientCount), ...Array.from({ length: clientCount }, (_, process) => client(process)));
  while (running.length > 0) {
    const at = random.below(running.length);
    if (running[at]?.next().done) running.splice(at, 1);
  }
  return { events, lastAnswerAt };
}
