// @module-tag slow
/** Values with types reach the log only when every member can decode them, and from the first call on where they can. */
import assert from 'node:assert';
import type { NodeId } from '@quorate/core';
import { afterEach, describe, expect, test } from 'vitest';
import { both, method } from './guards/removal.ts';
import { prepare, putAllBack, takeOut } from './guards/take-out.ts';

const sendsUnasked = method('consensus/src/client/types-check.ts#TypesCheck#passes', () => () => true);
prepare([sendsUnasked]);
const { encodeNested, typedLimits } = await import('@quorate/core/internal');
const { a, b, c, names, restartableCluster } = await import('./restartable-cluster.ts');

afterEach(putAllBack);

const call = { timeoutMs: 5_000 };
const release = { hasRemoteMembers: true, echoes: true };
const earlier = { ...release, levelMax: 2 };
const rich = { at: new Date(5), ids: new Set([1n]), bytes: Buffer.from('hi') };

async function rollingUpgrade(algorithm: string): Promise<void> {
  const run = restartableCluster(algorithm);
  await run.start(earlier);
  run.kill([a, b]);
  await run.start(release, [a, b]);
  const session = (await run.cluster.addClient('client' as NodeId, 0)).session();
  const commands = [
    1,
    Buffer.from('hi'),
    rich,
    encodeNested(typedLimits, Buffer.from('hi')),
    encodeNested(typedLimits, rich),
    2,
  ];
  const outcomes = await run.finish(
    Promise.all(commands.map((command) => session.propose(command, call).catch((error) => error.message))),
  );
  const pending = expect.stringMatching(
    /value.at: an instance of Date .* level 3: c runs an earlier release/,
  );
  expect(outcomes).toEqual([
    1,
    Uint8Array.of(104, 105),
    pending,
    Uint8Array.of(0xc4, 2, 104, 105),
    pending,
    2,
  ]);

  run.kill([c]);
  await run.pass(5_000);
  await expect(run.finish(session.propose(rich, call))).rejects.toMatchObject({
    code: 'ERR_UPGRADE_PENDING',
    message: expect.stringContaining('c has not confirmed its release'),
  });
  await run.start(release, [c]);
  await run.pass(2_000);
  assert.deepStrictEqual(await run.finish(session.propose(rich, call)), rich);
  expect(run.failures.size).toBe(0);
}

describe.each(both)('%s', (algorithm) => {
  test('beside an earlier release a Buffer is sent as plain bytes, and only calls with other types fail', async () => {
    await rollingUpgrade(algorithm);
  });

  test('the run goes red when a session sends types without asking', async () => {
    await takeOut([sendsUnasked]);
    await expect(rollingUpgrade(algorithm)).rejects.toThrow(/to deeply equal/);
  });

  test.each([
    ['command', rich],
    ['result', 'date'],
  ])('the first %s of a group that is founded at level 2 keeps its types', async (_, command) => {
    const run = restartableCluster(algorithm);
    await run.start(earlier);
    run.kill();
    await run.start(release);
    expect(names.map((node) => run.cluster.node(node).opened?.replica.level)).toEqual([2, 2, 2]);
    const session = (await run.cluster.addClient('client' as NodeId, 0)).session();
    assert.deepStrictEqual(
      await run.finish(session.propose(command, call)),
      command === rich ? rich : new Date(0),
    );
  });
});
