/** An admin operation that is given up tells its caller whether the change can still happen. */
import { CodedError, systemClock } from '@quorate/core';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { type ManualClock, manualClock } from '../../../core/test/manual-clock.ts';
import {
  type AdminOperation,
  AdminOperations,
  type GivenUpBy,
  givenUpError,
  type Progress,
} from '../../src/groups/admin-operation.ts';

let clock: ManualClock;
beforeEach(() => {
  clock = manualClock();
});

/** A promise that a test settles. */
function gate<T = void>() {
  let open: (value: T) => void = () => undefined;
  let fail: (error: unknown) => void = () => undefined;
  const passed = new Promise<T>((resolve, reject) => {
    open = resolve;
    fail = reject;
  });
  passed.catch(() => undefined);
  return { passed, open, fail };
}

/** The present state of a call. */
function watch(call: Promise<unknown>): () => string {
  let state = 'waits';
  call.then(
    (value) => {
      state = `resolved ${value}`;
    },
    (error: CodedError) => {
      state = error.code;
    },
  );
  return () => state;
}

const settle = (): Promise<void> => clock.settle();
const pass = (timeMs: number): Promise<void> => clock.advance(timeMs);

test.each<[GivenUpBy, Progress, string]>([
  ['deadline', 'waiting', 'ERR_OVERLOADED'],
  ['deadline', 'preparing', 'ERR_NO_QUORUM'],
  ['deadline', 'wiped', 'ERR_NO_QUORUM'],
  ['deadline', 'asked', 'ERR_OUTCOME_UNKNOWN'],
  ['deadline', 'decided', 'ERR_OUTCOME_UNKNOWN'],
  ['signal', 'waiting', 'ERR_ABORTED'],
  ['signal', 'preparing', 'ERR_ABORTED'],
  ['signal', 'wiped', 'ERR_ABORTED'],
  ['signal', 'asked', 'ERR_OUTCOME_UNKNOWN'],
  ['signal', 'decided', 'ERR_OUTCOME_UNKNOWN'],
  ['stop', 'waiting', 'ERR_STOPPED'],
  ['stop', 'preparing', 'ERR_STOPPED'],
  ['stop', 'wiped', 'ERR_STOPPED'],
  ['stop', 'asked', 'ERR_OUTCOME_UNKNOWN'],
  ['stop', 'decided', 'ERR_OUTCOME_UNKNOWN'],
])('given up by %s while %s is %s', (by, progress, code) => {
  expect(givenUpError(by, progress)).toMatchObject({ code });
});

describe('while an operation waits for its turn', () => {
  async function behind(options: { timeoutMs?: number; signal?: AbortSignal }) {
    const operations = new AdminOperations(clock);
    const first = gate();
    const before = watch(operations.inTurn({ timeoutMs: 60_000 }, () => first.passed));
    const begun: number[] = [];
    const call = watch(
      operations.inTurn(options, async (operation) => {
        begun.push(operation.callOptions().timeoutMs as number);
        return 'done';
      }),
    );
    await settle();
    return { operations, first, before, call, begun };
  }

  test('the wait counts against its timeout', async () => {
    const { first, call, begun } = await behind({ timeoutMs: 1_000 });
    await pass(400);
    expect([call(), begun]).toEqual(['waits', []]);
    first.open();
    await settle();
    expect([call(), begun]).toEqual(['resolved done', [600]]);
  });

  test('it fails at its deadline, and is never begun', async () => {
    const { first, before, call, begun } = await behind({ timeoutMs: 1_000 });
    await pass(999);
    expect(call()).toBe('waits');
    await pass(1);
    expect(call()).toBe('ERR_OVERLOADED');
    first.open();
    await settle();
    expect([before(), begun]).toEqual(['resolved undefined', []]);
  });

  test('it fails as soon as its signal is aborted, and is never begun', async () => {
    const controller = new AbortController();
    const { first, call, begun } = await behind({ signal: controller.signal });
    controller.abort();
    await settle();
    expect(call()).toBe('ERR_ABORTED');
    first.open();
    await settle();
    expect(begun).toEqual([]);
  });

  test('it fails as soon as the cluster stops, and the stop waits for the operation under way', async () => {
    const { operations, first, before, call, begun } = await behind({});
    const stopped = watch(operations.stop());
    await settle();
    expect([call(), before(), stopped()]).toEqual(['ERR_STOPPED', 'ERR_STOPPED', 'waits']);
    first.open();
    await settle();
    expect([stopped(), begun]).toEqual(['resolved undefined', []]);
    const late = watch(operations.inTurn({}, async () => 'begun'));
    await settle();
    expect(late()).toBe('ERR_STOPPED');
  });

  test('the failure of another one does not affect it', async () => {
    const { first, before, call } = await behind({});
    first.fail(new CodedError('ERR_EPOCH_CHANGED', 'too late', {}));
    await settle();
    expect([before(), call()]).toEqual(['ERR_EPOCH_CHANGED', 'resolved done']);
  });
});

test('an operation with invalid options is refused before it waits', async () => {
  const operations = new AdminOperations(clock);
  void operations.inTurn({}, () => new Promise(() => undefined)).catch(() => undefined);
  for (const timeoutMs of [0, -1, Number.NaN, 2 ** 32])
    await expect(operations.inTurn({ timeoutMs }, async () => undefined)).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
    });
  const reason = new Error('changed my mind');
  const aborted = operations.inTurn({ signal: AbortSignal.abort(reason) }, async () => undefined);
  await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED', cause: reason });
});

describe('once its turn has come', () => {
  function atWork(work: (operation: AdminOperation) => Promise<unknown>, signal?: AbortSignal) {
    const operations = new AdminOperations(clock);
    const options = { timeoutMs: 1_000, ...(signal === undefined ? {} : { signal }) };
    return { operations, call: watch(operations.inTurn(options, work)) };
  }
  const never = (): Promise<never> => new Promise(() => undefined);

  test.each<[GivenUpBy, string]>([
    ['deadline', 'ERR_NO_QUORUM'],
    ['signal', 'ERR_ABORTED'],
    ['stop', 'ERR_STOPPED'],
  ])('and nothing was asked, a step that lasts is left at its %s, and none follows', async (by, code) => {
    const controller = new AbortController();
    const steps: string[] = [];
    const { operations, call } = atWork(async (operation) => {
      await operation.wait(async () => void steps.push('one'));
      await operation.wait(never).catch(() => steps.push('left'));
      await operation.wait(async () => void steps.push('two'));
    }, controller.signal);
    await settle();
    if (by === 'deadline') await pass(1_000);
    else if (by === 'signal') controller.abort();
    else void operations.stop();
    await settle();
    expect([call(), steps]).toEqual([code, ['one', 'left']]);
  });

  test('a step can have its own error for the deadline, and only for that', async () => {
    const late = () => new CodedError('ERR_DISK_FAILED', 'it hangs', {});
    const { call } = atWork((operation) => operation.wait(never, late));
    await pass(1_000);
    expect(call()).toBe('ERR_DISK_FAILED');
    const { operations, call: other } = atWork((operation) => operation.wait(never, late));
    await settle();
    void operations.stop();
    await settle();
    expect(other()).toBe('ERR_STOPPED');
  });

  test('of several steps at once, one that is still under way gives the error for the deadline', async () => {
    const over = () => new CodedError('ERR_LOG_CORRUPT', 'that was over', {});
    const late = () => new CodedError('ERR_DISK_FAILED', 'it hangs', {});
    const short = gate();
    const { call } = atWork((operation) =>
      Promise.all([
        operation.wait(() => short.passed, over),
        operation.wait(never, late),
        operation.wait(() => short.passed),
      ]),
    );
    await settle();
    short.open();
    await pass(1_000);
    expect(call()).toBe('ERR_DISK_FAILED');
  });

  test.each<GivenUpBy>(['deadline', 'signal', 'stop'])(
    'whoever waits on its behalf hears of its %s at once',
    async (by) => {
      const controller = new AbortController();
      let signal: AbortSignal | undefined;
      const { operations } = atWork((operation) => {
        signal = operation.signal;
        return operation.wait(never);
      }, controller.signal);
      await settle();
      expect(signal?.aborted).toBe(false);
      if (by === 'deadline') await pass(1_000);
      else if (by === 'signal') controller.abort();
      else void operations.stop();
      expect(signal?.aborted).toBe(true);
    },
  );

  test('work that goes on by itself is waited for until the deadline, without an error', async () => {
    const [quick, slow] = [gate(), gate()];
    const { call } = atWork(async (operation) => {
      operation.decided();
      await operation.waitIfTime(quick.passed);
      await operation.waitIfTime(slow.passed);
      return 'epoch 2';
    });
    await settle();
    quick.open();
    await pass(999);
    expect(call()).toBe('waits');
    await pass(1);
    expect(call()).toBe('resolved epoch 2');
    const failure = new CodedError('ERR_STOPPED', 'it failed', {});
    const { call: other } = atWork((operation) => operation.waitIfTime(Promise.reject(failure)));
    await settle();
    expect(other()).toBe('ERR_STOPPED');
  });

  test('and a leader was asked, its answer decides, also at the deadline', async () => {
    const answer = gate<string>();
    const { call } = atWork(async (operation) => {
      operation.asking();
      return answer.passed;
    });
    await pass(1_000);
    expect(call()).toBe('waits');
    answer.open('epoch 2');
    await settle();
    expect(call()).toBe('resolved epoch 2');
  });

  test.each(['asking', 'decided'] as const)(
    'what follows %s is left with an outcome unknown',
    async (step) => {
      const { call } = atWork(async (operation) => {
        operation[step]();
        await operation.wait(never);
      });
      await pass(1_000);
      expect(call()).toBe('ERR_OUTCOME_UNKNOWN');
    },
  );

  test('no leader is asked after the operation was given up', async () => {
    let wasAsked = false;
    const preparing = gate();
    const { call } = atWork(async (operation) => {
      await preparing.passed;
      operation.asking();
      wasAsked = true;
    });
    await pass(1_000);
    preparing.open();
    await settle();
    expect([call(), wasAsked]).toEqual(['ERR_NO_QUORUM', false]);
  });
});

test('an operation whose steps had ended by its deadline succeeds, although the thread was busy then', async () => {
  const operations = new AdminOperations(clock);
  const [answer, confirmation] = [gate<number>(), gate()];
  const call = watch(
    operations.inTurn({ timeoutMs: 1_000 }, async (operation) => {
      operation.asking();
      const epoch = await operation.wait(() => answer.passed);
      operation.decided();
      await operation.wait(() => confirmation.passed);
      return epoch;
    }),
  );
  await settle();
  clock.busy(1_500);
  answer.open(2);
  await pass(300);
  confirmation.open();
  await pass(1_000);
  expect(call()).toBe('resolved 2');
});

describe('the preparations are undone', () => {
  function failing(timeoutMs: number) {
    const operations = new AdminOperations(clock);
    const back = gate();
    const warnings: string[] = [];
    const call = watch(
      operations.inTurn({ timeoutMs }, (operation) =>
        operation.undo(
          new CodedError('ERR_FOREIGN_DATA', 'not ours', {}),
          () => back.passed,
          (line) => warnings.push(line),
        ),
      ),
    );
    const next = watch(operations.inTurn({ timeoutMs: 60_000 }, async () => 'begun'));
    return { operations, back, warnings, call, next };
  }

  test('before the caller hears of the failure, and before the next operation', async () => {
    const { back, call, next } = failing(1_000);
    await settle();
    expect([call(), next()]).toEqual(['waits', 'waits']);
    back.open();
    await settle();
    expect([call(), next()]).toEqual(['ERR_FOREIGN_DATA', 'resolved begun']);
  });

  test('after the deadline if that takes so long: the caller hears in time, and the next operation waits', async () => {
    const { back, call, next } = failing(1_000);
    await pass(1_000);
    expect([call(), next()]).toEqual(['ERR_FOREIGN_DATA', 'waits']);
    back.open();
    await settle();
    expect(next()).toBe('resolved begun');
  });

  test('as far as possible: a warning says what remains, and the failure is still reported', async () => {
    const { back, call, warnings } = failing(1_000);
    back.fail(new Error('disk full'));
    await settle();
    expect(call()).toBe('ERR_FOREIGN_DATA');
    expect(warnings).toEqual([expect.stringContaining('disk full')]);
  });

  test('before a stop is over', async () => {
    const { operations, back, call } = failing(1_000);
    await settle();
    const stopped = watch(operations.stop());
    await settle();
    expect([call(), stopped()]).toEqual(['ERR_FOREIGN_DATA', 'waits']);
    back.open();
    await settle();
    expect(stopped()).toBe('resolved undefined');
  });
});

test('an operation that has ended leaves no timer and no listener behind', async () => {
  const operations = new AdminOperations(clock);
  const { signal } = new AbortController();
  const removed = vi.spyOn(signal, 'removeEventListener');
  await operations.inTurn({ signal }, async () => 'done');
  await settle();
  expect(clock.timerCount).toBe(0);
  expect(removed).toHaveBeenCalledTimes(1);
});

test('steps share a turn, 64 at a time, and never with an operation that runs alone', async () => {
  const operations = new AdminOperations(systemClock);
  let running = 0;
  /** Resolves with how many ran at its beginning or its end, itself included. */
  const step = async (): Promise<number> => {
    const atFirst = ++running;
    await new Promise<void>((resolve) => systemClock.defer(resolve));
    return Math.max(atFirst, running--);
  };
  const shared = () =>
    Promise.all(
      Array.from({ length: 100 }, () => operations.atOnce({}, (one) => operations.shareTurn(one, step))),
    );
  const [before, alone, after] = await Promise.all([shared(), operations.inTurn({}, step), shared()]);
  expect([Math.max(...before), alone, Math.max(...after)]).toEqual([64, 1, 64]);
});

test('an open turn admits the steps that wait behind a later change, which then waits for them', async () => {
  const operations = new AdminOperations(systemClock);
  const events: string[] = [];
  const move = (name: string, step: () => Promise<unknown>) =>
    operations.atOnce({}, (operation) =>
      operations.shareTurn(operation, () => step().then(() => events.push(name)), 'move'),
    );
  const first = operations.inTurn({ timeoutMs: 5_000 }, async (operation) => {
    operation.openTurn();
    await operation.wait(() => waiting);
    void move('late move', () => new Promise((resolve) => setImmediate(resolve)));
    events.push('first');
  });
  const second = operations.inTurn({}, async () => events.push('second'));
  const waiting = move('waiting move', async () => undefined);
  await Promise.all([first, second]);
  expect(events).toEqual(['waiting move', 'first', 'late move', 'second']);
});
