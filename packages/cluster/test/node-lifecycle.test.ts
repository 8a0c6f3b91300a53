/** The app and admin operations start and stop the same nodes at the same time. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { outcomeOf } from '../../core/test/outcomes.ts';
import { idle, scriptedNodes } from './scripted-nodes.ts';

const [a, b, c, d] = ['a', 'b', 'c', 'd'] as [NodeId, NodeId, NodeId, NodeId];
const patient = { timeoutMs: 60_000 };

describe('a restart by the app', () => {
  test('joins another that is under way: the replicas are opened once', async () => {
    const { lifecycle, steps, up } = await scriptedNodes();
    up.delete(c);
    await Promise.all([lifecycle.restart(c), lifecycle.restart(c)]);
    expect(steps.fresh()).toEqual(['restart c', 'open c']);
    expect(lifecycle.isOpen(c)).toBe(true);
  });

  test('of a member that is being replaced waits, and finds it running on its new disk', async () => {
    const { epochs, lifecycle, steps, record } = await scriptedNodes();
    const { disks } = await record();
    // Like an app that restarts each node when it hears that it is down.
    let restarted: Promise<unknown> | undefined;
    steps.meets('barrier 0', () => {
      restarted ??= outcomeOf(lifecycle.restart(b));
    });
    expect(await epochs.replace('b', patient)).toBe(2);
    expect(await restarted).toBeUndefined();
    expect(steps.taken.filter((step) => /kill|restart|open/.test(step))).toEqual([
      'kill b',
      'restart b',
      'open b',
    ]);
    expect((await record()).disks?.['b']).not.toBe(disks?.['b']);
  });

  test('of a member that an operation removes starts nothing, and says that the node has left', async () => {
    const { epochs, lifecycle, steps, up } = await scriptedNodes();
    const { end } = steps.lasts('remove c');
    const ordered = epochs.reconfigure({ members: ['a', 'b'] }, patient);
    await steps.reached('remove c');
    const restarted = lifecycle.restart(c).catch((error: unknown) => error);
    await idle();
    expect(steps.fresh()).not.toContain('restart c');
    end();
    expect(await restarted).toMatchObject({ code: 'ERR_STOPPED', message: 'node c has left the cluster' });
    expect(await ordered).toBe(2);
    expect(steps.fresh()).toEqual(['forget c']);
    expect(up).toEqual(new Set([a, b]));
  });

  test('of a member that an operation stops meanwhile ends as the operation leaves the member', async () => {
    const { epochs, lifecycle, steps } = await scriptedNodes();
    const opening = steps.lasts('open b');
    const restarted = outcomeOf(lifecycle.restart(b));
    await steps.reached('open b');
    steps.meets('kill b', () => {
      // Its thread ends, and the pending calls with it.
      opening.fail('ERR_STOPPED');
      steps.succeeds('open b');
    });
    expect(await epochs.replace('b', patient)).toBe(2);
    expect(await restarted).toBeUndefined();
    expect(lifecycle.failureOf(b)).toBeUndefined();
  });

  test('that fails says why, and so does the status from then on, until another succeeds', async () => {
    const { lifecycle, steps } = await scriptedNodes();
    steps.fails('open c', 'ERR_LOG_CORRUPT');
    expect(await outcomeOf(lifecycle.restart(c))).toBe('ERR_LOG_CORRUPT');
    expect([lifecycle.isOpen(c), lifecycle.failureOf(c)?.code]).toEqual([false, 'ERR_LOG_CORRUPT']);
    steps.succeeds('open c');
    await lifecycle.restart(c);
    expect([lifecycle.isOpen(c), lifecycle.failureOf(c)]).toEqual([true, undefined]);
  });
});

describe('replace', () => {
  test('that cannot rename the folder leaves the member on its old data', async () => {
    const { epochs, lifecycle, steps, record, folders } = await scriptedNodes();
    const before = await record();
    steps.fails('set aside b', 'ERR_DISK_FAILED');
    expect(await outcomeOf(epochs.replace('b', patient))).toBe('ERR_DISK_FAILED');
    await steps.reached('open b');
    expect(lifecycle.isOpen(b)).toBe(true);
    expect(await record()).toEqual(before);
    expect(await folders()).toEqual(['a', 'b', 'c']);
  });

  test('whose new disk cannot be opened says that the member is blank, and not that nothing was changed', async () => {
    const { epochs, steps } = await scriptedNodes();
    steps.fails('open b', 'ERR_STOPPED');
    const error = await epochs.replace('b', patient).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 'ERR_NO_QUORUM', message: expect.stringContaining('a blank disk') });
  });
});

describe('after a replace that has failed, its member has no vote', () => {
  const withoutVote = async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0 c anew', 'ERR_NO_QUORUM');
    expect(await outcomeOf(nodes.epochs.replace('c', patient))).toBe('ERR_NO_QUORUM');
    nodes.steps.succeeds('change 0 c anew');
    nodes.steps.fresh();
    return nodes;
  };
  const changes = (steps: readonly string[]): readonly string[] =>
    steps.filter((step) => step.startsWith('change'));

  test('and a smaller membership that counts on it gives it one', async () => {
    const { epochs, steps, clients, record } = await withoutVote();
    expect(await epochs.reconfigure({ members: ['a', 'c'] }, patient)).toBe(2);
    expect(changes(steps.fresh())).toEqual(['change 0 c anew']);
    expect(clients[0]?.learners.size).toBe(0);
    expect(await record()).toMatchObject({ members: [a, c], joining: [] });
  });

  test('and a membership that counts on it is refused while it is down', async () => {
    const { epochs, steps, up } = await withoutVote();
    up.delete(c);
    const order = epochs.reconfigure({ members: ['a', 'c'] }, patient);
    await expect(order).rejects.toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: expect.stringContaining('c '),
    });
    expect(changes(steps.fresh())).toEqual([]);
    expect(up).toEqual(new Set([a, b]));
  });

  test('and a change that can do without it does not wait for it, and keeps it listed', async () => {
    const { epochs, steps, up, record } = await withoutVote();
    up.delete(c);
    expect(await epochs.reconfigure({ algorithm: 'multi-paxos' }, patient)).toBe(2);
    expect(changes(steps.fresh())).toEqual(['change 0']);
    expect(await record()).toMatchObject({ members: [a, b, c], joining: [c] });
    // The next replacement continues the first one.
    expect(await epochs.replace('c', patient)).toBe(3);
    expect(await record()).toMatchObject({ joining: [] });
  });

  test('and quorums that need every acceptance need it', async () => {
    const { epochs, steps } = await withoutVote();
    const order = { algorithm: 'multi-paxos', acceptQuorum: 3 };
    expect(await epochs.reconfigureGroup(0, order, patient)).toBe(2);
    expect(changes(steps.fresh())).toEqual(['change 0 c anew']);
  });

  test('and it may leave', async () => {
    const { epochs, up } = await withoutVote();
    expect(await epochs.reconfigure({ members: ['a', 'b', 'd'] }, patient)).toBe(2);
    expect(up).toEqual(new Set([a, b, d]));
  });
});
