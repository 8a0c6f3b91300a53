/** A refusal shows the type of a value, except where a log that is replayed may hold its former text. */
import { SortedMap } from '@quorate/consensus';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { checkWhole, invalid } from '../../src/format/limits.ts';
import { DurableActors, defineDurableActor } from '../../src/index.ts';

test('a bigint and an invalid date are shown as such', () => {
  expect(() => checkWhole('limit', 5n, 1)).toThrow('option limit: 5n is not allowed');
  expect(invalid('at', new Date(Number.NaN), 'a Date').message).toContain('an invalid Date is not allowed');
});

test('the message of a SortedMap, which a state machine can store, stays', () => {
  expect(() => new SortedMap().set(5n as never, 1)).toThrow('option key: 5 is not allowed');
});

test.each([
  [{}, ['atMs: 5n is', 'delayMs: 5n is', 'runAt: an invalid Date is']],
  [{ version: 1 }, ['atMs: 5 is', 'delayMs: 5 is', 'runAt: this Date is']],
])('an actor with %j gets its messages', async (version, texts) => {
  const definition = defineDurableActor({
    ...(version as Record<never, never>),
    state: {},
    tasks: { mail: new URL('file:///mail.js') },
    timers: { ring: () => undefined },
    methods: {
      refusals: ({ setTimer, enqueue }) =>
        [
          () => setTimer('ring', 5n as never),
          () => enqueue('mail', null, { delayMs: 5n as never }),
          () => enqueue('mail', null, { runAt: new Date(Number.NaN) }),
        ].map((attempt) => {
          try {
            return attempt();
          } catch (error) {
            return String(error);
          }
        }),
    },
  });
  await simulateCluster({ seed: 1, faults: false, stateMachines: { kind: definition } }, async (cluster) => {
    const actors = await DurableActors.open(cluster, 'kind', definition);
    expect(await actors.at('one').refusals()).toEqual(texts.map((text) => expect.stringContaining(text)));
  });
});
