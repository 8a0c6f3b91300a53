/** When a dead node is started again, and when it is not. The test moves the clock and plays the threads. */
import { CodedError, type ErrorCode, type NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { manualClock } from '../../core/test/manual-clock.ts';
import { type GivenUpNode, NodeRestarts, type NodeRestartsParts } from '../src/hosts/local/node-restarts.ts';
import { checkRestart, type RestartOptions } from '../src/options/restart-options.ts';

const a = 'a' as NodeId;
const hourMs = 3_600_000;

function oneNode(options: boolean | RestartOptions = true, inMemory?: NodeRestartsParts['inMemory']) {
  const clock = manualClock();
  const node = {
    nodes: [a],
    isUp: true,
    isHeard: true,
    failure: undefined as { code: ErrorCode; message: string } | undefined,
    /** Resolves when the next thread may begin. */
    changing: undefined as Promise<void> | undefined,
    opening: (): void => undefined,
    startsMs: [] as number[],
    givenUp: [] as GivenUpNode[],
  };
  const end = (reason: string): void => {
    if (!node.isUp) return;
    node.isUp = false;
    restarts.nodeDown(a, reason, { cause: reason, isHeard: node.isHeard });
  };
  const restarts: NodeRestarts = new NodeRestarts({
    clock,
    options: checkRestart(options),
    lifecycle: {
      nodes: node.nodes,
      isUp: () => node.isUp,
      isOpen: () => node.isUp,
      isBeginning: () => node.changing !== undefined && node.startsMs.length > 0,
      threadChanged: async () => node.changing,
      async restart() {
        end('killed');
        node.startsMs.push(clock.nowMs());
        await node.changing;
        node.isUp = true;
        node.failure = undefined;
        restarts.nodeUp(a);
        node.opening();
      },
    },
    failureOf: () => node.failure,
    inMemory,
    warn: () => undefined,
    givenUp: (event) => void node.givenUp.push(event),
  });
  const diesWhileOpening = (): void => {
    node.opening = () => {
      end('exit');
      throw new CodedError('ERR_STOPPED', 'it died');
    };
  };
  return {
    clock,
    node,
    restarts,
    end,
    diesWhileOpening,
    kill: () => restarts.kill(a, async () => end('killed')),
  };
}

test.each(['exit', 'error', 'out-of-memory'])('after %s it is back in a second', async (reason) => {
  const { clock, node, end } = oneNode();
  end(reason);
  await clock.advance(hourMs);
  expect([node.startsMs, node.isUp]).toEqual([[1_000], true]);
});

test('the pauses double up to their limit, the app is told once, and its own restart begins anew', async () => {
  const { clock, node, restarts, end, diesWhileOpening } = oneNode({ delayMsMax: 5_000 });
  diesWhileOpening();
  end('exit');
  await clock.advance(hourMs);
  expect(node.startsMs).toEqual([1_000, 3_000, 7_000, 12_000, 17_000]);
  expect(node.givenUp).toEqual([{ node: 'a', attempts: 5, message: expect.stringContaining('it died') }]);
  node.opening = () => undefined;
  await restarts.restart(a);
  end('exit');
  await clock.advance(hourMs);
  expect(node.startsMs.slice(5)).toEqual([hourMs, hourMs + 1_000]);
});

test.each([
  [9_999, 1],
  [10_000, 0],
])('a node that lived for %i ms is given up %i times', async (livedMs, times) => {
  const { clock, node, end } = oneNode({ max: 1, resetAfterMs: 10_000 });
  end('exit');
  await clock.advance(1_000 + livedMs);
  end('exit');
  await clock.advance(hourMs);
  expect([node.givenUp.length, node.isUp]).toEqual([times, times === 0]);
});

test.each(['ERR_DISK_FAILED', 'ERR_DISK_FULL', 'ERR_STATE_DIVERGED', 'ERR_LOG_CORRUPT'] as const)(
  'one that dies after %s is given up at once',
  async (code) => {
    const { clock, node, end } = oneNode();
    node.failure = { code, message: 'why' };
    end('error');
    await clock.advance(0);
    expect(node.givenUp).toMatchObject([{ attempts: 0, message: expect.stringContaining(`${code}: why`) }]);
    expect([node.startsMs, clock.timerCount]).toEqual([[], 0]);
  },
);

test('one that refuses its data is tried once', async () => {
  const { clock, node, end } = oneNode();
  node.opening = () => {
    throw new CodedError('ERR_LOG_CORRUPT', 'damaged');
  };
  end('exit');
  await clock.advance(hourMs);
  expect(node.givenUp).toMatchObject([{ attempts: 1, message: expect.stringContaining('damaged') }]);
});

describe('it stays down', () => {
  type Scene = ReturnType<typeof oneNode>;
  test.each<[string, (scene: Scene) => unknown]>([
    ['when it is killed while it waits', ({ kill }) => kill()],
    ['when the cluster stops', ({ restarts }) => restarts.stop()],
  ])('%s, and no timer is left', async (_, act) => {
    const scene = oneNode();
    scene.end('exit');
    await act(scene);
    expect(scene.clock.timerCount).toBe(0);
  });

  test.each<[string, boolean, (scene: Scene) => unknown]>([
    ['when it was killed', true, ({ kill }) => kill()],
    ['when the option says so', false, ({ end }) => end('exit')],
    ['when it has left the cluster', true, ({ end, node }) => [end('exit'), node.nodes.pop()]],
  ])('%s', async (_, option, act) => {
    const scene = oneNode(option);
    await act(scene);
    await scene.clock.advance(hourMs);
    expect([scene.node.startsMs, scene.node.givenUp]).toEqual([[], []]);
  });

  test('when it is killed before its new thread exists', async () => {
    const { clock, node, end, kill } = oneNode();
    let begin = (): void => undefined;
    node.changing = new Promise((resolve) => {
      begin = resolve;
    });
    end('exit');
    await clock.advance(1_000);
    const killed = kill();
    begin();
    await killed;
    await clock.advance(hourMs);
    expect([node.startsMs, node.isUp]).toEqual([[1_000], false]);
  });
});

describe('a restart by the app', () => {
  test('takes the place of ours', async () => {
    const { clock, node, restarts, end } = oneNode();
    end('exit');
    await restarts.restart(a);
    expect([node.startsMs, clock.timerCount]).toEqual([[0], 0]);
  });

  test('that comes late ends nothing, once for each death; further ones restart the node', async () => {
    const { clock, node, restarts, end } = oneNode();
    for (const _ of [1, 2]) {
      end('exit');
      await clock.advance(5_000);
    }
    for (const _ of [1, 2]) await restarts.restart(a);
    expect(node.startsMs).toEqual([1_000, 7_000]);
    for (const _ of [1, 2]) await restarts.restart(a);
    expect(node.startsMs).toEqual([1_000, 7_000, 10_000, 10_000]);
  });

  test.each<[string, boolean, number, ErrorCode | undefined]>([
    ['nobody listened', false, 5_000, undefined],
    ['the death is long past', true, hourMs + 1, undefined],
    ['the node has failed since', true, 5_000, 'ERR_DISK_FULL'],
  ])('restarts a node that is back, if %s', async (_, isHeard, afterMs, code) => {
    const { clock, node, restarts, end } = oneNode();
    node.isHeard = isHeard;
    end('exit');
    await clock.advance(afterMs);
    node.failure = code && { code, message: '' };
    await restarts.restart(a);
    expect(node.startsMs).toEqual([1_000, afterMs]);
  });
});

test.each([
  [true, 5],
  [false, 0],
])('in memory, with a majority left: %s, a replacement is tried %i times', async (hasMajority, attempts) => {
  const replace = () => Promise.reject(new CodedError('ERR_NO_QUORUM', 'no leader'));
  const { clock, node, end } = oneNode(true, { hasMajority: () => hasMajority, replace });
  end('exit');
  await clock.advance(hourMs);
  expect([node.startsMs, node.givenUp]).toMatchObject([[], [{ attempts }]]);
});

test.each([
  ['yes', 'option restart: "yes" is not allowed; allowed: true, false, or an object'],
  [{ tries: 1 }, 'option restart.tries'],
  [{ max: 0 }, 'option restart.max: 0 is not allowed; allowed: a whole number in 1..1000000'],
  [{ delayMs: 500, delayMsMax: 499 }, 'option restart.delayMsMax: 499'],
])('the option %j is refused', (option, message) => {
  expect(() => checkRestart(option as RestartOptions)).toThrow(message);
});

test.each([
  ['ERR_DISK_FAILED', 'open /data/a/log: EMFILE, too many files are open in this process'],
  ['ERR_THREAD_REFUSED', 'no thread could be started: EAGAIN'],
] as const)('attempts that fail with %s for lack of resources do not count', async (code, message) => {
  const { clock, node, end } = oneNode();
  node.opening = () => {
    if (clock.nowMs() >= 20_000) return;
    node.failure = { code, message };
    throw new CodedError(code, message);
  };
  end('exit');
  await clock.advance(hourMs);
  expect([node.startsMs.length, node.startsMs.at(-1)]).toEqual([20, 20_000]);
  expect([node.givenUp, node.failure]).toEqual([[], undefined]);
});
