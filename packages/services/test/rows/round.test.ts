/** What a round commits, for loads whose timing a real server produces only by chance. */
import {
  type RowBatch,
  type RowHost,
  type RowSupport,
  rowSupportKey,
} from '@quorate/cluster/store/format/actor-rows';
import { systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { messageKind } from '../../src/actors/message.ts';
import { Defaults } from '../../src/actors/replicated/defaults.ts';
import { messageFrom } from '../../src/actors/replicated/message-queue.ts';
import { AgreedTime } from '../../src/actors/rows/agreed-time.ts';
import { RunGuesses } from '../../src/actors/rows/last-written.ts';
import { RoundRunner, type RunnerParts } from '../../src/actors/rows/round.ts';
import { View } from '../../src/actors/rows/view.ts';
import { toStored } from '../../src/format/value.ts';
import { defineDurableActor } from '../../src/index.ts';

const order = defineDurableActor({
  state: {},
  timers: { finish: () => undefined },
  methods: { close: ({ nowMs, setTimer }) => setTimer('finish', nowMs) },
});

const message = messageFrom('order', [
  'a',
  'order',
  'a',
  messageKind.call,
  'close',
  toStored([]),
  null,
  toStored(null),
  0,
]);

/** An actor without timers is loaded at 1,000, with a message that sets a timer for that time. */
async function commitOf({ isWoken = false, committedAtMs = 1_000 }): Promise<RowBatch | undefined> {
  const commits: RowBatch[] = [];
  const commit = async (batch: RowBatch) => {
    commits.push(batch);
    return [];
  };
  let ms = 1_000;
  const host = {
    clock: systemClock,
    stamp: () => ({ ms, isAgreed: true }),
    warn: expect.unreachable,
    rows: { committedTimes: [], newVersion: () => 1, commit },
  } as unknown as RowHost;
  const time = new AgreedTime(host);
  const runner = new RoundRunner({
    host,
    time,
    kind: 1,
    code: (Reflect.get(order, rowSupportKey) as RowSupport).code,
    newClaims: () => () => ({ isClaimed: true }),
    onPrepared: () => undefined,
    onStored: () => undefined,
    guesses: new RunGuesses(),
  } as unknown as RunnerParts);
  const view = new View({ name: 'order', requireRoomFor: () => undefined }, new Defaults(), time.now());
  view.loaded.set('a', {
    id: 'a',
    row: undefined,
    actor: undefined,
    turn: undefined,
    answers: new Map(),
    isWoken,
  });
  view.messages.set(1, { message, attempts: 0, trace: undefined });
  ms = committedAtMs;
  await runner.run(view, [], 500);
  return commits[0];
}

test.each([false, true])(
  'a due timer gets a wake if the loaded actor had none (woken: %s)',
  async (isWoken) => {
    expect((await commitOf({ isWoken }))?.wakes).toEqual([{ id: 'a', due: 1_000 }]);
  },
);

test('a commit stores the time at which it is queued, which is not before that of a quicker round', async () => {
  expect((await commitOf({ committedAtMs: 1_040 }))?.agreedMs).toBe(1_040);
});
