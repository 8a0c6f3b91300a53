/** The merge, against its laws and against a naive twin in which each write carries its whole causal history. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  confirmedOf,
  deleteOf,
  type KeyState,
  merge,
  neverWritten,
  partOf,
  putOf,
} from '../../src/available/key-state.ts';
import type { Dot } from '../../src/available/version-vector.ts';

/** Every put and delete that a node has heard of, with all that its author had heard of when it read. */
type Twin = ReadonlyMap<string, { readonly isPut: boolean; readonly history: ReadonlySet<string> }>;

interface Both {
  readonly state: KeyState;
  readonly twin: Twin;
}

const blank: Both = { state: neverWritten, twin: new Map() };
const node = fc.nat(2);
const steps = fc.array(
  fc.record({
    kind: fc.constantFrom('put', 'put', 'blind put', 'delete', 'lost put', 'pull', 'pull', 'restart'),
    at: node,
    other: node,
    /** Which of all states so far the author has read, and its clock. */
    number: fc.nat(50),
  }),
  { maxLength: 40, size: 'max' },
);

function valuesOf(twin: Twin): string[] {
  const isReplaced = (name: string) => [...twin.values()].some(({ history }) => history.has(name));
  return [...twin].flatMap(([name, { isPut }]) => (isPut && !isReplaced(name) ? [name] : [])).sort();
}

const joined = (one: Both, other: Both): Both => ({
  state: merge(one.state, other.state),
  twin: new Map([...one.twin, ...other.twin]),
});

/** All states that three nodes go through. A put may get its dot at one node and be stored at another, or nowhere. */
const histories = steps.map((all) => {
  const nodes = [0, 1, 2].map((at) => ({ both: blank, writer: `w${at}`, counter: 0 }));
  const states = [blank];
  for (const [step, { kind, at, other, number }] of all.entries()) {
    const [here, there] = [nodes[at], nodes[other]];
    if (here === undefined || there === undefined) continue;
    const read = kind === 'blind put' ? blank : (states.at(-1 - (number % states.length)) ?? blank);
    const history = new Set([...read.twin].flatMap(([name, write]) => [name, ...write.history]));
    const twin = new Map([[`v${step}`, { isPut: kind !== 'delete', history }]]);
    if (kind === 'restart') Object.assign(here, { both: blank, writer: `r${step}`, counter: 0 });
    else if (kind === 'pull') here.both = joined(here.both, there.both);
    else if (kind === 'delete') here.both = joined(here.both, { state: deleteOf(read.state[0]), twin });
    else {
      const dot: Dot = [there.writer, ++there.counter];
      const state = putOf(read.state[0], [dot, number, `v${step}`]);
      if (kind !== 'lost put') here.both = joined(here.both, { state, twin });
    }
    states.push(here.both);
  }
  return states;
});

const triples = histories.chain((states) => {
  const one = fc.constantFrom(...states.map(({ state }) => state));
  return fc.tuple(one, one, one);
});

const runs = { numRuns: 300 };

test('the merge is commutative, associative and idempotent', () => {
  fc.assert(
    fc.property(triples, ([x, y, z]) => {
      expect(merge(x, y)).toEqual(merge(y, x));
      expect(merge(merge(x, y), z)).toEqual(merge(x, merge(y, z)));
      expect(merge(x, x)).toEqual(x);
    }),
    runs,
  );
});

test('exactly the values remain that are in the history of no other write', () => {
  fc.assert(
    fc.property(histories, (states) => {
      for (const { state, twin } of [...states, states.reduce(joined)])
        expect(state[1].map(([, , value]) => value).sort()).toEqual(valuesOf(twin));
    }),
    runs,
  );
});

test('a state that arrives in parts of one value gives the same as the whole', () => {
  fc.assert(
    fc.property(triples, ([x, y, z]) => {
      const whole = merge(y, z);
      let pulled = x;
      for (let isComplete = false; !isComplete; ) {
        const next = partOf(whole, confirmedOf(pulled), 1);
        expect(next.part[1].length).toBeLessThan(2);
        pulled = merge(pulled, next.part);
        isComplete = next.isComplete;
      }
      expect(pulled).toEqual(merge(x, whole));
    }),
    runs,
  );
});
