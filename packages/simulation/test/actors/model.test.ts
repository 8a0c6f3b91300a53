// @module-tag slow
/**
 * Random programs of core actors, judged by the rules of `model/rules.ts`.
 * `QUORATE_ACTOR_SEEDS=1-5000` runs other seeds, and `QUORATE_ACTOR_SEEDS=7` only one.
 */
import { expect, test } from 'vitest';
import { type Journal, leftCode, never } from './model/journal.ts';
import { play } from './model/play.ts';
import { violationsOf } from './model/rules.ts';

const givenSeeds = process.env['QUORATE_ACTOR_SEEDS'];
const [first = 1, last = first] = (givenSeeds ?? '1-150').split('-').map(Number);
/** After so many, the usual seeds end as soon as they have reached all expected cases. */
const seedsMin = 50;

/** The rules say nothing about what never happens, so the usual seeds must reach all of these. */
const expectedCases = [
  ...[
    'DEAD_LETTER',
    'OVERLOADED',
    'ABORTED',
    'OUTCOME_UNKNOWN',
    'ASK_TIMEOUT',
    'STOPPED',
    'ACTOR_FAILED',
    'NOT_FOUND',
  ].map((code) => `ERR_${code}`),
  ...['no-actor', 'no-link', 'stopped', 'overloaded'].map((reason) => `dead letter: ${reason}`),
  ...['stopped', 'failed', 'node-down', 'unreachable', 'unwatched'].map((end) => `watch: ${end}`),
  ...['handled after a stash', 'handled by a pool', 'stop by a parent', 'grandchild'],
  ...['signal', 'interruption', 'long stream', 'stream through a pool to a third node'],
  ...[leftCode, 'ERR_STOPPED', 'ERR_OUTCOME_UNKNOWN', 'ERR_ACTOR_FAILED'].map(
    (code) => `after items: ${code}`,
  ),
];

function* casesOf({ messages, watches, stops, lives, interruptions }: Journal): Iterable<string | undefined> {
  for (const { outcome, deadLetters, handlings, wasStashed, items, sender } of messages) {
    if ((handlings[0]?.signalledAt ?? never) !== never) yield 'signal';
    if (items !== undefined && items.read.length > 0) {
      if (items.read.length === 40) yield 'long stream';
      if (outcome !== undefined && 'code' in outcome) yield `after items: ${outcome.code}`;
      if (handlings[0]?.life.pool && sender !== 'app' && sender.node !== 'app')
        yield 'stream through a pool to a third node';
    }
    if (outcome !== undefined && 'code' in outcome) yield outcome.code;
    yield* deadLetters.map((reason) => `dead letter: ${reason}`);
    if (wasStashed && handlings.length > 0) yield 'handled after a stash';
    if (handlings[0]?.life.pool !== undefined) yield 'handled by a pool';
  }
  if (interruptions > 0) yield 'interruption';
  yield* watches.map(({ end }) => `watch: ${end}`);
  if (stops.some(({ caller }) => caller !== 'app')) yield 'stop by a parent';
  if (lives.some(({ parent }) => parent?.parent !== undefined)) yield 'grandchild';
}

test('core actors keep to their model', async () => {
  const cases = new Set<string | undefined>();
  for (let seed = first; seed <= last; seed++) {
    const journal = await play(seed, true);
    expect.soft(violationsOf(journal), `seed ${seed}`).toEqual([]);
    for (const one of casesOf(journal)) cases.add(one);
    if (givenSeeds === undefined && seed >= seedsMin && expectedCases.every((one) => cases.has(one))) break;
  }
  if (givenSeeds === undefined) expect(expectedCases.filter((one) => !cases.has(one))).toEqual([]);
});

test('a stop may reach its deadline while the factory of a child is running', async () => {
  expect(violationsOf(await play(168, false))).toEqual([]);
});

test.each([366, 451, 3447, 3836, 4275])(
  'an ask may expire on its way through a pool (seed %i)',
  async (seed) => {
    expect(violationsOf(await play(seed, false))).toEqual([]);
  },
);

test('a handler may end before the notice that its ask has expired in a pool', async () => {
  expect(violationsOf(await play(7138, true))).toEqual([]);
});
