import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { NodeClock, VirtualTime } from '../../../simulation/src/cluster/virtual-time.ts';
import { Batcher } from '../../src/client/batcher.ts';

interface Sent {
  readonly fields: readonly string[];
  readonly timeoutMs: number;
  readonly answer: () => void;
  readonly fail: (error: unknown) => void;
}

/** Calls whose names begin with `commit` may expire first. */
function setUp() {
  const time = new VirtualTime();
  const clock = new NodeClock(time);
  const sent: Sent[] = [];
  const outcomes: string[] = [];
  const batcher = new Batcher<string, string>({
    clock,
    outstandingMax: 3,
    waitsFrom: () => Number.POSITIVE_INFINITY,
    mayExpireFirst: (name) => name.startsWith('commit'),
    write: (name, fields) => fields.push(name),
    send: (fields, { timeoutMs }) =>
      new Promise((resolve, fail) => sent.push({ fields, timeoutMs, answer: () => resolve(fields), fail })),
  });
  const pass = async (durationMs: number): Promise<void> => {
    let isOver = false;
    await time.settle();
    time.after(durationMs, () => {
      isOver = true;
    });
    await time.runUntil(() => isOver);
  };
  const call = (timeouts: Record<string, number>): Promise<void> => {
    const beganMs = clock.nowMs();
    sent.length = 0;
    outcomes.length = 0;
    for (const [name, timeoutMs] of Object.entries(timeouts)) {
      const note = (what: string) => void outcomes.push(`${name} ${what} after ${clock.nowMs() - beganMs}`);
      const receiver = { resolve: note, reject: (error: unknown) => note((error as CodedError).code) };
      batcher.add(name, receiver, beganMs + timeoutMs);
    }
    return pass(0);
  };
  const getAnswer = async (): Promise<void> => {
    await call({ commit: 5_000 });
    sent[0]?.answer();
    await pass(0);
  };
  return { sent, outcomes, pass, call, getAnswer, batches: () => sent.map(({ fields }) => fields) };
}

test('commits share a batch, and each fails once, at its own deadline', async () => {
  const { sent, outcomes, pass, call, getAnswer } = setUp();
  await getAnswer();
  await call({ commit1: 4_900, commit2: 5_000, commit3: 4_800 });
  expect(sent).toMatchObject([{ fields: ['commit1', 'commit2', 'commit3'], timeoutMs: 5_000 }]);
  await pass(4_950);
  sent[0]?.answer();
  await pass(1_000);
  expect(outcomes).toEqual([
    'commit3 ERR_OUTCOME_UNKNOWN after 4800',
    'commit1 ERR_OUTCOME_UNKNOWN after 4900',
    'commit2 commit2 after 4950',
  ]);
  // All three have left the count of calls in flight.
  await call({ put1: 100, put2: 100, put3: 100 });
  expect(outcomes).toEqual([]);
});

test('a commit that was answered does not fail at its deadline', async () => {
  const { sent, outcomes, pass, call, getAnswer } = setUp();
  await getAnswer();
  await call({ commit1: 4_900, commit2: 5_000 });
  sent[0]?.answer();
  await pass(6_000);
  expect(outcomes).toEqual(['commit1 commit1 after 0', 'commit2 commit2 after 0']);
});

test.each([
  ['deadlines that are far apart', { commit1: 1_000, commit2: 5_000 }],
  ['a put behind a commit', { commit: 4_900, put: 5_000 }],
  ['a commit behind a put', { put: 4_900, commit: 5_000 }],
])('no batch is shared by %s', async (_, timeouts) => {
  const { call, getAnswer, batches } = setUp();
  await getAnswer();
  await call(timeouts);
  expect(batches()).toEqual(Object.keys(timeouts).map((name) => [name]));
});

test.each(['silence', 'a failure'])(
  'after %s, the session decides the error of each commit',
  async (what) => {
    const { sent, pass, call, getAnswer, batches } = setUp();
    await getAnswer();
    if (what === 'a failure') {
      await call({ commit: 1 });
      sent[0]?.fail(new CodedError('ERR_NO_QUORUM', 'no leader answered in time', {}));
    }
    await pass(what === 'silence' ? 1_000 : 1);
    await call({ commit1: 4_900, commit2: 5_000 });
    expect(batches()).toEqual([['commit1'], ['commit2']]);
  },
);
