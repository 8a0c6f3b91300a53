/** The levels of a node's memory, for readings that a real process cannot be made to give. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type NodeId, systemClock } from '@quorate/core';
import { expect, test, vi } from 'vitest';
import { MemoryGuard, type MemoryGuardParts } from '../../src/node/memory/memory-guard.ts';

const [a, b, c] = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId];
const mib = 2 ** 20;

/** Both limits are 100 MiB, so sizes are percentages. */
function guarded(peer?: MemoryGuard, parts: Partial<MemoryGuardParts> = {}) {
  const used = { heap: 10, garbage: 0, inSnapshot: 0, buffers: 0, resident: 20 };
  const warnings: string[] = [];
  let nowMs = 0;
  const guard = new MemoryGuard({
    node: a,
    clock: { nowMs: () => nowMs, after: (ms, run) => systemClock.after(ms, run) },
    gauge: {
      heapLimitBytes: 100 * mib,
      processLimitBytes: 100 * mib,
      read: () => ({
        heapBytes: (used.heap + used.garbage + used.inSnapshot) * mib,
        bufferBytes: used.buffers * mib,
        residentBytes: used.resident * mib,
      }),
      collect: async () => Object.assign(used, { garbage: 0 }),
    },
    warn: (message) => warnings.push(message),
    release: async () => Object.assign(used, { garbage: used.inSnapshot, inSnapshot: 0 }),
    announce: (shortage) => peer?.heard(a, shortage),
    ...parts,
  });
  const aSecondLater = async (change: Partial<typeof used> = {}): Promise<string> => {
    Object.assign(used, change);
    nowMs += 1_000;
    guard.review();
    await nextTurn();
    return guard.check().problems?.[0] ?? 'ok';
  };
  return { guard, used, warnings, aSecondLater };
}

test('a growing heap warns once at each level, and recovers after deletions', async () => {
  const { guard, warnings, aSecondLater } = guarded();
  expect(await aSecondLater({ heap: 66 })).toMatch(/low on memory: it uses 66 of 100 MiB of its heap/);
  expect(guard.shortageAmong([])).toBeUndefined();
  await aSecondLater({ heap: 76 });
  await aSecondLater({ heap: 74 });
  expect(guard.shortageAmong([])).toMatchObject({ isConfirmed: true });
  expect(warnings).toHaveLength(2);
  expect(await aSecondLater({ heap: 30, garbage: 44 })).toBe('ok');
});

test.each(['garbage', 'inSnapshot'])('memory that is only %s rejects nothing', async (kind) => {
  const { guard, aSecondLater } = guarded();
  expect(await aSecondLater({ [kind]: 80 })).toBe('ok');
  expect(guard.shortageAmong([])).toBeUndefined();
});

test('a deletion ends a shortage whose confirmation still waits for a snapshot', async () => {
  let endSnapshot = (): void => undefined;
  const release = () => new Promise<void>((resolve) => (endSnapshot = resolve));
  const { guard, aSecondLater } = guarded(undefined, { release });
  await aSecondLater({ heap: 76 });
  expect(guard.shortageAmong([])).toMatchObject({ isConfirmed: false });
  expect(await aSecondLater({ heap: 10 })).toBe('ok');
  expect(guard.shortageAmong([])).toBeUndefined();
  endSnapshot();
});

test('buffers fill a container, and deleting them helps although the resident size stays', async () => {
  const { aSecondLater } = guarded();
  expect(await aSecondLater({ buffers: 60, resident: 88 })).toMatch(
    /no memory .* 88 of 100 MiB .* container/,
  );
  expect(await aSecondLater({ buffers: 20 })).toBe('ok');
  expect(await aSecondLater({ resident: 89 })).toMatch(/no memory/);
});

test('garbage is collected whenever the buffers have grown by the budget, or by half of a larger heap', async () => {
  const { guard, used, aSecondLater } = guarded();
  const collectsAt = async (buffers: number, heap = 2): Promise<boolean> => {
    await aSecondLater({ heap, buffers, garbage: 1 });
    return used.garbage === 0;
  };
  expect(guard.budgetBytes).toBe(8 * mib);
  expect([await collectsAt(10), await collectsAt(17), await collectsAt(18)]).toEqual([false, false, true]);
  expect([await collectsAt(18), await collectsAt(30, 40), await collectsAt(39, 40)]).toEqual([
    false,
    false,
    true,
  ]);
});

test('a full peer stops its own groups, until it has room or is no longer heard', async () => {
  const leader = guarded();
  const follower = guarded(leader.guard);
  await follower.aSecondLater({ heap: 76 });
  expect(leader.guard.shortageAmong([a, b])?.description).toMatch(/node a uses 76/);
  expect(leader.guard.shortageAmong([b])).toBeUndefined();
  await follower.aSecondLater({ heap: 10 });
  expect(leader.guard.shortageAmong([a, b])).toBeUndefined();
  await follower.aSecondLater({ heap: 76 });
  for (let second = 0; second < 3; second++) await leader.aSecondLater();
  expect(leader.guard.shortageAmong([a, b])).toBeUndefined();
});

test('the leader learns at once that the reserve of a peer is used up', async () => {
  const leader = guarded();
  const follower = guarded(leader.guard);
  for (const node of [leader, follower]) await node.aSecondLater({ heap: 80 });
  expect(leader.guard.shortageAmong([a])).toMatchObject({ hasReserve: true });
  await follower.aSecondLater({ heap: 84 });
  expect(leader.guard.shortageAmong([a])).toMatchObject({ hasReserve: false });
});

test.each([88, 99])(
  'an app that fills %i percent of the process is a problem, but rejects and trims nothing',
  async (resident) => {
    const relieve = vi.fn();
    const { guard, aSecondLater } = guarded(undefined, { relieve });
    expect(await aSecondLater({ resident, garbage: 5 })).toMatch(/is low on memory.* make the app/);
    expect([guard.shortageAmong([a]), guard.mayOverflow(0, [a])]).toEqual([undefined, false]);
    expect(relieve).not.toHaveBeenCalled();
  },
);

test('the data of all nodes in a process may take half of what the app leaves', async () => {
  const { guard, aSecondLater } = guarded(undefined, { nodesInProcess: () => 2 });
  await aSecondLater({ heap: 11, resident: 97 });
  expect(guard.shortageAmong([a])).toBeUndefined();
  await aSecondLater({ heap: 11.5, resident: 98 });
  expect(guard.shortageAmong([a])).toMatchObject({ isConfirmed: true, isCausedByApp: true });
  await aSecondLater({ heap: 10 });
  expect(guard.shortageAmong([a])).toBeUndefined();
});

test('a member that its app has filled stops a group only if the group needs it for a majority', async () => {
  const down = new Set<NodeId>();
  const isSilent = (peer: NodeId): boolean => down.has(peer);
  const other = guarded(undefined, { node: b, isSilent });
  const full = guarded(other.guard, { isSilent });
  const stops = (): boolean[] => [
    ...[other, full].map(({ guard }) => guard.shortageAmong([a, b, c]) !== undefined),
    full.guard.mayOverflow(0, [a, b, c]),
  ];
  expect(await full.aSecondLater({ heap: 20, resident: 97 })).toMatch(/has no memory.* make the app/);
  expect(stops()).toEqual([false, false, false]);
  down.add(c);
  expect(stops()).toEqual([true, true, true]);
  down.clear();
  await full.aSecondLater({ heap: 30 });
  expect(stops()).toEqual([true, true, true]);
});

test('the memory of the app does not excuse a full heap', async () => {
  const { guard, aSecondLater } = guarded();
  await aSecondLater({ heap: 76, resident: 400 });
  expect(guard.shortageAmong([a, b, c])?.description).toMatch(/of its heap/);
});

test('the batches that other groups have in flight count until they are applied', () => {
  const { guard } = guarded();
  const [one, other] = [{ size: 3 }, { size: 1 }];
  expect([guard.pendingBesides(one, mib), guard.pendingBesides(other, mib)]).toEqual([0, 3 * mib]);
  one.size = 0;
  expect(guard.pendingBesides(other, mib)).toBe(0);
});

test.each([
  ['lets it through after a deletion', { heap: 10, garbage: 66 }, undefined],
  ['rejects it if nothing was freed', {}, true],
])('the first write to a full node waits for another collection, which %s', async (_, change, isFull) => {
  const { guard, used, aSecondLater } = guarded();
  await aSecondLater({ heap: 76 });
  Object.assign(used, change);
  expect(guard.rechecks()).toBe(true);
  await nextTurn();
  expect(guard.rechecks()).toBe(false);
  expect(guard.shortageAmong([])?.isConfirmed).toBe(isFull);
});

test.each([
  ['quick readings', [0, 0, 0], 5],
  ['one preempted reading', [0, 0, 4], 5],
  ['slow readings', [2, 2, 2], 100],
  ['very slow readings', [20, 20, 20], 250],
])('after %s, of %j ms, the next follows in %i ms', (_, durationsMs, pauseMs) => {
  let nowMs = 0;
  const readAtMs: number[] = [];
  const read = () => {
    nowMs += durationsMs[readAtMs.push(nowMs) - 1] ?? 0;
    return { heapBytes: mib, bufferBytes: 0, residentBytes: mib };
  };
  const { guard } = guarded(undefined, {
    clock: { nowMs: () => nowMs, after: (ms, run) => systemClock.after(ms, run) },
    gauge: { heapLimitBytes: 100 * mib, processLimitBytes: 100 * mib, read, collect: async () => undefined },
  });
  for (; readAtMs.length < 4; nowMs++) guard.review();
  expect(Number(readAtMs[3]) - Number(readAtMs[2])).toBe(pauseMs);
});
