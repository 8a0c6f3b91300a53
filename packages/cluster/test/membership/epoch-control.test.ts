// @module-tag slow
/** Every way in which a reconfiguration can end, with the nodes and leaders played by the test. */
import type { CodedError, ErrorCode, NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { idle, scriptedNodes } from '../scripted-nodes.ts';

const [a, b, c, d] = ['a', 'b', 'c', 'd'] as [NodeId, NodeId, NodeId, NodeId];
const patient = { timeoutMs: 60_000 };
const withD = { members: ['a', 'b', 'c', 'd'] };

/** The code that a call fails with, or what it resolves with. */
async function outcome(call: Promise<unknown>): Promise<unknown> {
  return call.catch((error: CodedError) => error.code);
}

/** The operations by name, each with a step for every stage. */
const orders = {
  reconfigure: (nodes: Scripted) => nodes.epochs.reconfigure(withD, patient),
  replace: (nodes: Scripted) => nodes.epochs.replace('b', patient),
  'reconfigure of a group': (nodes: Scripted) =>
    nodes.epochs.reconfigureGroup(0, { algorithm: 'multi-paxos' }, patient),
} as const;
type Scripted = Awaited<ReturnType<typeof scriptedNodes>>;

describe('the cluster stops', () => {
  test.each<[keyof typeof orders, string, ErrorCode]>([
    ['reconfigure', 'leader 0', 'ERR_STOPPED'],
    ['reconfigure', 'add d', 'ERR_STOPPED'],
    ['reconfigure', 'open d', 'ERR_STOPPED'],
    ['reconfigure', 'change 0', 'ERR_OUTCOME_UNKNOWN'],
    ['reconfigure', 'established 0', 'ERR_OUTCOME_UNKNOWN'],
    ['reconfigure', 'barrier 0', 'ERR_OUTCOME_UNKNOWN'],
    ['replace', 'kill b', 'ERR_STOPPED'],
    ['replace', 'barrier 0', 'ERR_STOPPED'],
    ['replace', 'restart b', 'ERR_STOPPED'],
    ['replace', 'open b', 'ERR_STOPPED'],
    ['replace', 'change 0 b anew', 'ERR_OUTCOME_UNKNOWN'],
    ['replace', 'established 0', 'ERR_OUTCOME_UNKNOWN'],
    ['reconfigure of a group', 'leader 0', 'ERR_STOPPED'],
    ['reconfigure of a group', 'change 0', 'ERR_OUTCOME_UNKNOWN'],
    ['reconfigure of a group', 'barrier 0', 'ERR_OUTCOME_UNKNOWN'],
  ])('while %s is at "%s": it is told at once, and goes on with nothing', async (order, step, code) => {
    const nodes = await scriptedNodes();
    const { end, fail } = nodes.steps.lasts(step);
    const ordered = outcome(orders[order](nodes));
    await nodes.steps.reached(step);
    expect(nodes.steps.fresh().at(-1)).toBe(step);
    const stopped = nodes.epochs.stop();
    // The clients are stopped next, and decide the outcome of each call.
    if (step.startsWith('change')) fail('ERR_OUTCOME_UNKNOWN');
    expect(await ordered).toBe(code);
    await stopped;
    const wrote = await nodes.record();
    nodes.steps.fresh();
    end();
    await idle();
    expect(nodes.steps.fresh()).toEqual([]);
    expect(await nodes.record()).toEqual(wrote);
    expect(await outcome(orders[order](nodes))).toBe('ERR_STOPPED');
    expect(nodes.steps.fresh()).toEqual([]);
  });

  test('after an operation was given up whose node did not end: that node is not restarted when it does', async () => {
    const nodes = await scriptedNodes();
    const { end } = nodes.steps.lasts('kill b');
    expect(await outcome(nodes.epochs.replace('b', { timeoutMs: 20 }))).toBe('ERR_DISK_FAILED');
    await nodes.epochs.stop();
    nodes.steps.fresh();
    end();
    await idle();
    expect(nodes.steps.fresh()).toEqual([]);
  });

  test('while a leaver does not end: the change is made, and the stop does not wait for its disk', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('remove c');
    const ordered = outcome(nodes.epochs.reconfigure({ members: ['a', 'b'] }, patient));
    await nodes.steps.reached('remove c');
    await nodes.epochs.stop();
    expect(await ordered).toBe(2);
    expect((await nodes.record()).members).toEqual([a, b]);
  });

  test('while joining nodes start: they are removed again', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('open d');
    const ordered = outcome(nodes.epochs.reconfigure(withD, patient));
    await nodes.steps.reached('open d');
    await nodes.epochs.stop();
    expect(await ordered).toBe('ERR_STOPPED');
    expect(nodes.up).toEqual(new Set([a, b, c]));
    expect(await nodes.record()).toMatchObject({ epoch: 1, members: [a, b, c], joining: [] });
  });
});

describe('an operation behind another', () => {
  test('fails at its own deadline or by its own signal, and is never begun', async () => {
    const nodes = await scriptedNodes();
    const { end } = nodes.steps.lasts('change 0');
    const first = outcome(nodes.epochs.reconfigure({ algorithm: 'multi-paxos' }, patient));
    const late = outcome(nodes.epochs.replace('b', { timeoutMs: 20 }));
    const controller = new AbortController();
    const aborted = outcome(nodes.epochs.reconfigure(withD, { ...patient, signal: controller.signal }));
    const ofGroup = outcome(nodes.epochs.reconfigureGroup(0, { algorithm: 'raft' }, { timeoutMs: 20 }));
    controller.abort();
    expect(await aborted).toBe('ERR_ABORTED');
    expect(await late).toBe('ERR_OVERLOADED');
    expect(await ofGroup).toBe('ERR_OVERLOADED');
    end();
    expect(await first).toBe(2);
    await idle();
    expect(nodes.steps.taken.filter((step) => /kill|add|change/.test(step))).toEqual(['change 0']);
  });
});

describe('a leaver that does not end', () => {
  test('holds up its operation no longer than the deadline, and no other one', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('remove c');
    expect(await nodes.epochs.reconfigure({ members: ['a', 'b'] }, { timeoutMs: 20 })).toBe(2);
    expect(await nodes.record()).toMatchObject({ epoch: 2, members: [a, b], joining: [] });
    expect(await nodes.epochs.reconfigure({ algorithm: 'multi-paxos' }, { timeoutMs: 200 })).toBe(3);
  });

  test('does not begin anew before it has', async () => {
    const nodes = await scriptedNodes();
    const { end } = nodes.steps.lasts('remove c');
    await nodes.epochs.reconfigure({ members: ['a', 'b'] }, { timeoutMs: 20 });
    const back = { members: ['a', 'b', 'c'] };
    const early = nodes.epochs.reconfigure(back, { timeoutMs: 20 });
    expect(await outcome(early)).toBe('ERR_NO_QUORUM');
    expect(nodes.steps.taken).not.toContain('add c');
    const ordered = nodes.epochs.reconfigure(back, patient);
    await idle();
    end();
    expect(await ordered).toBe(3);
    expect(nodes.steps.fresh().filter((step) => /remove|add/.test(step))).toEqual(['remove c', 'add c']);
    expect(nodes.up).toEqual(new Set([a, b, c]));
  });
});

test('the leader hears on which disk a member is that was replaced', async () => {
  const nodes = await scriptedNodes();
  await nodes.epochs.replace('b', patient);
  const disk = (await nodes.record()).disks?.[b];
  expect(disk).toEqual(expect.any(String));
  expect(nodes.clients[0]?.change?.disks?.get(b)).toBe(disk);
});

test.each([
  ['leader 0', (nodes: Scripted, signal: AbortSignal) => nodes.epochs.reconfigure(withD, { signal })],
  ['established 0', (nodes: Scripted, signal: AbortSignal) => nodes.epochs.reconfigure(withD, { signal })],
])('an order that is given up waits for no news: "%s"', async (step, order) => {
  const nodes = await scriptedNodes();
  nodes.steps.lasts(step);
  const controller = new AbortController();
  const ordered = outcome(order(nodes, controller.signal));
  await nodes.steps.reached(step);
  const signal = nodes.clients[0]?.signals.get(step);
  expect(signal?.aborted).toBe(false);
  controller.abort();
  await ordered;
  expect(signal?.aborted).toBe(true);
});

describe('the directory says', () => {
  test('the epoch of the first group, also after an earlier operation with an unknown outcome', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0', 'ERR_OUTCOME_UNKNOWN');
    const members = [a, b, d];
    expect(await outcome(nodes.epochs.reconfigure({ members }, patient))).toBe('ERR_OUTCOME_UNKNOWN');
    nodes.steps.succeeds('change 0');
    // It takes effect after the next operation has read the epoch of the group, and before the leader confirms that.
    nodes.steps.meets('nothing under way 0', () => {
      nodes.steps.succeeds('nothing under way 0');
      nodes.clients[0]?.enter({
        fromEpoch: 1,
        algorithm: 'raft',
        acceptQuorum: undefined,
        members,
        renewed: [],
      });
    });
    expect(await nodes.epochs.reconfigure({ algorithm: 'multi-paxos' }, patient)).toBe(3);
    const record = await nodes.record();
    expect(record).toMatchObject({ epoch: 3, algorithm: 'multi-paxos', members, joining: [] });
    expect(Object.keys(record.disks ?? {}).sort()).toEqual(members);
    expect(nodes.up).toEqual(new Set(members));
  });

  test('the epoch of the first group, when only that group has changed', async () => {
    const nodes = await scriptedNodes(2);
    const order = { algorithm: 'multi-paxos', acceptQuorum: 3 };
    expect(await nodes.epochs.reconfigureGroup(0, order, patient)).toBe(2);
    expect(await nodes.record()).toMatchObject({ epoch: 2, ...order, members: [a, b, c], joining: [] });
    await nodes.epochs.reconfigureGroup(0, { algorithm: 'raft' }, patient);
    const { acceptQuorum, ...rest } = await nodes.record();
    expect([acceptQuorum, rest]).toMatchObject([undefined, { epoch: 3, algorithm: 'raft' }]);
  });

  test('nothing of another group alone', async () => {
    const nodes = await scriptedNodes(2);
    const before = await nodes.record();
    await nodes.epochs.reconfigureGroup(1, { algorithm: 'multi-paxos' }, patient);
    expect(await nodes.record()).toEqual(before);
  });

  test('the epoch of the first group when the others could not follow, and keeps all nodes', async () => {
    const nodes = await scriptedNodes(2);
    nodes.steps.fails('change 1', 'ERR_NO_QUORUM');
    const order = nodes.epochs.reconfigure({ members: ['b', 'c', 'd'] }, patient);
    expect(await outcome(order)).toBe('ERR_OUTCOME_UNKNOWN');
    expect(await nodes.record()).toMatchObject({ epoch: 2, members: [b, c, d], joining: [a, d] });
    expect(nodes.up).toEqual(new Set([a, b, c, d]));
    // The second attempt changes the remaining groups and stops the node that has left.
    nodes.steps.succeeds('change 1');
    await nodes.epochs.reconfigure({ members: ['b', 'c', 'd'] }, patient);
    expect(await nodes.record()).toMatchObject({ members: [b, c, d], joining: [] });
    expect(nodes.up).toEqual(new Set([b, c, d]));
  });
});

describe('an operation fails', () => {
  test.each<[string, ErrorCode]>([
    ['add d', 'ERR_OPTION_INVALID'],
    ['open d', 'ERR_FOREIGN_DATA'],
    ['change 0', 'ERR_NO_QUORUM'],
  ])('at "%s": its joiners are let go of, and nothing is left of it', async (step, code) => {
    const nodes = await scriptedNodes();
    const before = await nodes.record();
    nodes.steps.fails(step, code);
    expect(await outcome(nodes.epochs.reconfigure(withD, patient))).toBe(code);
    expect(nodes.up).toEqual(new Set([a, b, c]));
    expect(await nodes.record()).toEqual(before);
    nodes.steps.succeeds(step);
    expect(await nodes.epochs.reconfigure(withD, patient)).toBe(2);
  });

  test('with an unknown outcome: its joining nodes stay, because they may have a vote by now', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0', 'ERR_OUTCOME_UNKNOWN');
    expect(await outcome(nodes.epochs.reconfigure(withD, patient))).toBe('ERR_OUTCOME_UNKNOWN');
    expect(nodes.up).toContain(d);
    expect((await nodes.record()).joining).toEqual([d]);
  });

  test('in one group, which runs another algorithm and cannot take it: then no group is changed', async () => {
    const nodes = await scriptedNodes(2);
    await nodes.epochs.reconfigureGroup(0, { algorithm: 'multi-paxos' }, patient);
    const before = await nodes.record();
    expect(await outcome(nodes.epochs.reconfigure({ acceptQuorum: 3 }, patient))).toBe('ERR_OPTION_INVALID');
    expect(nodes.clients.map((client) => client.epoch?.epoch)).toEqual([2, 1]);
    expect(await nodes.record()).toEqual(before);
    // With an algorithm that knows such quorums it is an order for both.
    const order = { algorithm: 'multi-paxos', acceptQuorum: 3 };
    expect(await nodes.epochs.reconfigure(order, patient)).toBe(3);
  });

  test('in group 0: no other group is changed', async () => {
    const nodes = await scriptedNodes(3);
    nodes.steps.fails('change 0', 'ERR_NO_QUORUM');
    expect(await outcome(nodes.epochs.reconfigure(withD, patient))).toBe('ERR_NO_QUORUM');
    expect(nodes.clients.map(({ epoch }) => epoch.epoch)).toEqual([1, 1, 1]);
    expect(nodes.up).toEqual(new Set([a, b, c]));
  });

  test.each<[string, ErrorCode]>([
    ['established 0', 'ERR_STOPPED'],
    ['barrier 0', 'ERR_NO_QUORUM'],
    ['remove c', 'ERR_STOPPED'],
  ])('at "%s", when the epoch is decided: nobody is told that nothing has changed', async (step, code) => {
    const nodes = await scriptedNodes();
    nodes.steps.fails(step, code);
    const error = await nodes.epochs
      .reconfigure({ members: ['a', 'b'] }, patient)
      .catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN', details: { epoch: 2 } });
  });

  test('at its deadline while a joining node opens: that node is removed again', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('open d');
    const error = await nodes.epochs.reconfigure(withD, { timeoutMs: 20 }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: expect.stringContaining('(d) were not all ready'),
    });
    await nodes.steps.reached('remove d');
    expect(nodes.up).toEqual(new Set([a, b, c]));
    expect((await nodes.record()).joining).toEqual([]);
  });
});

describe('a smaller membership', () => {
  const toTwo = { members: ['a', 'b'] };

  test('is refused while one that it needs is down, and accepted when that is back, or on its way', async () => {
    const nodes = await scriptedNodes();
    nodes.up.delete(b);
    const refused = nodes.epochs.reconfigure(toTwo, patient);
    await expect(refused).rejects.toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: expect.stringContaining('b cannot vote now'),
    });
    expect(nodes.steps.fresh()).not.toContain('change 0');
    const { end } = nodes.steps.lasts('restart b');
    const restarted = nodes.lifecycle.restart(b);
    expect(await nodes.epochs.reconfigure(toTwo, patient)).toBe(2);
    end();
    await restarted;
  });

  test('is refused while one that it needs begins blank, whatever that told in its life before', async () => {
    const nodes = await scriptedNodes();
    const { end } = nodes.steps.lasts('restart b');
    expect(await outcome(nodes.epochs.replace('b', { timeoutMs: 20 }))).toBe('ERR_NO_QUORUM');
    expect(nodes.clients[0]?.statuses.get(b)?.role).toBe('follower');
    expect(await outcome(nodes.epochs.reconfigure(toTwo, patient))).toBe('ERR_NO_QUORUM');
    expect(
      await nodes.epochs.reconfigure({ members: ['a', 'b', 'c'], algorithm: 'multi-paxos' }, patient),
    ).toBe(2);
    // The record lists it until it votes.
    expect((await nodes.record()).joining).toEqual([b]);
    end();
  });

  test('is refused when one that it needs cannot open its disk', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('open b', 'ERR_LOG_CORRUPT');
    expect(await outcome(nodes.lifecycle.restart(b))).toBe('ERR_LOG_CORRUPT');
    expect(await outcome(nodes.epochs.reconfigure(toTwo, patient))).toBe('ERR_NO_QUORUM');
    expect(await nodes.epochs.reconfigure({ members: ['a', 'c'] }, patient)).toBe(2);
  });
});

describe('replace', () => {
  test('does not end a member while a leader is elected by all: nobody could be, if the present one ended too', async () => {
    const nodes = await scriptedNodes();
    await nodes.epochs.reconfigure({ algorithm: 'multi-paxos', acceptQuorum: 1 }, patient);
    nodes.steps.fresh();
    await expect(nodes.epochs.replace('b', patient)).rejects.toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: expect.stringContaining('reconfigure({ acceptQuorum })'),
    });
    expect(nodes.steps.fresh().filter((step) => /kill|restart/.test(step))).toEqual([]);
    await nodes.epochs.reconfigure({ acceptQuorum: 2 }, patient);
    expect(await nodes.epochs.replace('b', patient)).toBe(4);
  });

  test('first gives a vote to a member that an interrupted operation has left without one, and that is needed now', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0 c anew', 'ERR_NO_QUORUM');
    expect(await outcome(nodes.epochs.replace('c', patient))).toBe('ERR_NO_QUORUM');
    nodes.steps.succeeds('change 0 c anew');
    nodes.steps.fresh();
    expect(await nodes.epochs.replace('b', patient)).toBe(3);
    const order = nodes.steps.fresh().filter((step) => /kill|anew/.test(step));
    expect(order).toEqual(['change 0 c anew', 'kill b', 'change 0 b anew']);
    expect(await nodes.record()).toMatchObject({ members: [a, b, c], joining: [] });
  });

  test('wipes nothing of a member that one group needs and another has not taken in: that follows the first', async () => {
    const nodes = await scriptedNodes(2);
    const [first, second] = nodes.clients;
    const [a, b, c] = nodes.epochs.nodes;
    const isIn = { algorithm: 'raft', acceptQuorum: undefined, renewed: [], fromEpoch: 1 };
    first?.enter({ ...isIn, members: [a, b] as NodeId[] });
    second?.enter({ ...isIn, members: [a, c] as NodeId[] });
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect(nodes.steps.fresh().filter((step) => /kill|restart|change/.test(step))).toEqual([
      'change 1',
      'change 1 no~member anew',
    ]);
    expect(second?.epoch).toMatchObject({ epoch: 4, members: [a, b] });
    expect(await nodes.record()).toMatchObject({ members: [a, b], joining: [] });
    expect(nodes.up).toEqual(new Set([a, b]));
  });

  const wipedOnce = ['a', 'b', 'b.replaced-1', 'c'];

  test('starts the member blank, keeps its old data, and gives it its vote in each group', async () => {
    const nodes = await scriptedNodes(2);
    const { disks } = await nodes.record();
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect(await nodes.folders()).toEqual(wipedOnce);
    const record = await nodes.record();
    expect(record).toMatchObject({ epoch: 2, members: [a, b, c], joining: [] });
    expect(record.disks?.['b']).not.toBe(disks?.['b']);
    expect(nodes.clients.map(({ learners }) => learners.size)).toEqual([0, 0]);
  });

  test('says so when the thread of the member cannot be ended', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('kill b');
    const error = await nodes.epochs.replace('b', { timeoutMs: 20 }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({
      code: 'ERR_DISK_FAILED',
      message: expect.stringContaining('its disk may hang'),
    });
    expect(await nodes.folders()).toEqual(['a', 'b', 'c']);
  });

  test.each<[string, () => object, ErrorCode]>([
    ['deadline', () => ({ timeoutMs: 20 }), 'ERR_DISK_FAILED'],
    ['signal', () => ({ signal: AbortSignal.timeout(20) }), 'ERR_ABORTED'],
  ])(
    'that is given up by its %s while the member ends brings it back when it has',
    async (_, options, code) => {
      const nodes = await scriptedNodes();
      const before = await nodes.record();
      const { end } = nodes.steps.lasts('kill b');
      expect(await outcome(nodes.epochs.replace('b', options()))).toBe(code);
      // Other operations do not wait for that.
      expect(await nodes.epochs.reconfigure({ algorithm: 'multi-paxos' }, patient)).toBe(2);
      nodes.steps.fresh();
      end();
      await nodes.steps.reached('open b');
      expect(nodes.steps.fresh()).toEqual(['restart b', 'open b']);
      expect(nodes.up).toEqual(new Set([a, b, c]));
      expect((await nodes.record()).disks).toEqual(before.disks);
      expect(await nodes.folders()).toEqual(['a', 'b', 'c']);
      expect(nodes.warnings).toEqual([]);
    },
  );

  test('that holds the member is not disturbed by an earlier one that was given up', async () => {
    const nodes = await scriptedNodes();
    const { end } = nodes.steps.lasts('kill b');
    await outcome(nodes.epochs.replace('b', { timeoutMs: 20 }));
    const ordered = nodes.epochs.replace('b', patient);
    await idle();
    nodes.steps.fresh();
    end();
    expect(await ordered).toBe(2);
    expect(nodes.steps.fresh().filter((step) => /kill|restart|open/.test(step))).toEqual([
      'restart b',
      'open b',
    ]);
    expect(await nodes.folders()).toEqual(wipedOnce);
  });

  test('does not stop the member while an earlier operation may still take effect that names its disk', async () => {
    const nodes = await scriptedNodes(2);
    const { end } = nodes.steps.lasts('nothing under way 1');
    const ordered = nodes.epochs.replace('b', patient);
    await nodes.steps.reached('nothing under way 1');
    expect(nodes.steps.taken.filter((step) => /kill|restart/.test(step))).toEqual([]);
    end();
    expect(await ordered).toBe(2);
  });

  test('does not end the member before it is back from an earlier one', async () => {
    const nodes = await scriptedNodes();
    const killing = nodes.steps.lasts('kill b');
    await outcome(nodes.epochs.replace('b', { timeoutMs: 20 }));
    const restarting = nodes.steps.lasts('restart b');
    killing.end();
    await nodes.steps.reached('restart b');
    nodes.steps.fresh();
    const ordered = nodes.epochs.replace('b', patient);
    await idle();
    expect(nodes.steps.fresh().filter((step) => /kill|restart/.test(step))).toEqual([]);
    restarting.end();
    expect(await ordered).toBe(2);
    expect(nodes.steps.fresh().filter((step) => /kill|restart/.test(step))).toEqual(['kill b', 'restart b']);
    expect(await nodes.folders()).toEqual(wipedOnce);
  });

  test.each([
    ['barrier 0', 'the epoch is unchanged'],
    ['restart b', 'blank disk'],
    ['open b', 'blank disk'],
  ])('that is aborted at "%s" says what has become of the member', async (step, line) => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts(step);
    const controller = new AbortController();
    const ordered = nodes.epochs.replace('b', { ...patient, signal: controller.signal });
    await nodes.steps.reached(step);
    controller.abort();
    await expect(ordered).rejects.toMatchObject({
      code: 'ERR_ABORTED',
      message: expect.stringContaining(line),
    });
  });

  test('holds up no other operation when the member that it restarts cannot be opened', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('barrier 0', 'ERR_NO_QUORUM');
    nodes.steps.lasts('open b');
    expect(await outcome(nodes.epochs.replace('b', { timeoutMs: 200 }))).toBe('ERR_NO_QUORUM');
    nodes.steps.succeeds('barrier 0');
    expect(await nodes.epochs.reconfigure({ algorithm: 'multi-paxos' }, { timeoutMs: 200 })).toBe(2);
  });

  test.each<[string, (nodes: Scripted) => unknown]>([
    ['is down', ({ up }) => up.delete(c)],
    [
      'could not be opened',
      ({ steps, lifecycle }) => {
        steps.fails('open c', 'ERR_LOG_CORRUPT');
        return outcome(lifecycle.restart(c));
      },
    ],
    ['only learns in one of the groups', ({ clients }) => clients[1]?.learners.add(c)],
  ])('does not end a member that is needed since another %s', async (_, lose) => {
    const nodes = await scriptedNodes(2);
    await lose(nodes);
    const error = await nodes.epochs.replace('b', patient).catch((reason: unknown) => reason);
    expect(error).toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: 'b cannot be replaced: without it there is no quorum (a)',
    });
    expect(nodes.steps.taken.filter((step) => /kill|barrier/.test(step))).toEqual([]);
  });

  test('gives the others ten election timeouts to go on without the member, however patient its caller is', async () => {
    const nodes = await scriptedNodes();
    const { fail } = nodes.steps.lasts('barrier 0');
    const ordered = outcome(nodes.epochs.replace('b', patient));
    await nodes.steps.reached('barrier 0');
    expect(nodes.clients[0]?.barrierTimeoutMs).toBeGreaterThan(2_900);
    expect(nodes.clients[0]?.barrierTimeoutMs).toBeLessThanOrEqual(3_000);
    fail('ERR_NO_QUORUM');
    expect(await ordered).toBe('ERR_NO_QUORUM');
    expect(nodes.up).toContain(b);
  });

  test('gives a group more time when others have shown meanwhile that they can do without the member', async () => {
    const nodes = await scriptedNodes(2);
    const [first, second] = [nodes.steps.lasts('barrier 0'), nodes.steps.lasts('barrier 1')];
    const ordered = outcome(nodes.epochs.replace('b', patient));
    await nodes.steps.reached('barrier 1');
    second.end();
    await idle();
    nodes.steps.succeeds('barrier 0');
    first.fail('ERR_NO_QUORUM');
    expect(await ordered).toBe(2);
  });

  test('touches nothing when the others are no quorum of every group, and starts the member again', async () => {
    const nodes = await scriptedNodes(2);
    const before = await nodes.record();
    nodes.steps.fails('barrier 1', 'ERR_NO_QUORUM');
    expect(await outcome(nodes.epochs.replace('b', patient))).toBe('ERR_NO_QUORUM');
    expect(await nodes.record()).toEqual(before);
    expect(await nodes.folders()).toEqual(['a', 'b', 'c']);
    expect(nodes.up).toContain(b);
    expect(nodes.steps.fresh().slice(-2)).toEqual(['restart b', 'open b']);
  });

  test.each<[string, ErrorCode]>([
    ['change 0 b anew', 'ERR_NO_QUORUM'],
    ['change 1 b anew', 'ERR_NO_QUORUM'],
    ['change 1 b anew', 'ERR_OUTCOME_UNKNOWN'],
    ['established 0', 'ERR_OUTCOME_UNKNOWN'],
    ['barrier 1', 'ERR_OUTCOME_UNKNOWN'],
  ])('that has failed at "%s" with %s goes on where it was, and wipes no disk again', async (step, code) => {
    const nodes = await scriptedNodes(2);
    if (step === 'barrier 1') {
      // The others are asked first, before the member is touched.
      const { end } = nodes.steps.lasts('established 1');
      const first = outcome(nodes.epochs.replace('b', patient));
      await nodes.steps.reached('established 1');
      nodes.steps.fails(step, code);
      end();
      expect(await first).toBe(code);
    } else {
      nodes.steps.fails(step, code);
      const told = step.startsWith('change 0') ? code : 'ERR_OUTCOME_UNKNOWN';
      expect(await outcome(nodes.epochs.replace('b', patient))).toBe(told);
    }
    nodes.steps.succeeds(step);
    const { disks } = await nodes.record();
    const left = nodes.clients.map(({ learners }) => learners.has(b));
    nodes.steps.fresh();
    await nodes.epochs.replace('b', patient);
    const steps = nodes.steps.fresh();
    expect(steps.filter((one) => /kill|restart|open/.test(one))).toEqual([]);
    // Where it has its vote already, the leader is not asked.
    expect(steps.filter((one) => one.startsWith('change'))).toEqual(
      ['change 0 b anew', 'change 1 b anew'].filter((_, group) => left[group]),
    );
    expect(await nodes.folders()).toEqual(wipedOnce);
    const record = await nodes.record();
    expect(record).toMatchObject({ members: [a, b, c], joining: [] });
    expect(record.disks).toEqual(disks);
  });

  test('that has failed, and whose node is down since, goes on with the disk that was new', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0 b anew', 'ERR_OUTCOME_UNKNOWN');
    await outcome(nodes.epochs.replace('b', patient));
    nodes.up.delete(b);
    nodes.steps.succeeds('change 0 b anew');
    nodes.steps.fresh();
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect(nodes.steps.fresh().filter((step) => /kill|restart|open/.test(step))).toEqual([
      'restart b',
      'open b',
    ]);
    expect(await nodes.folders()).toEqual(wipedOnce);
  });

  test('that has failed, and whose new disk is gone too, begins again, if the others are a quorum', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('change 0 b anew', 'ERR_OUTCOME_UNKNOWN');
    await outcome(nodes.epochs.replace('b', patient));
    nodes.up.delete(b);
    nodes.steps.succeeds('change 0 b anew');
    const { disks } = await nodes.record();
    for (const name of await nodes.fileSystem.list('/cluster/b'))
      await nodes.fileSystem.remove(`/cluster/b/${name}`);
    nodes.steps.fails('barrier 0', 'ERR_NO_QUORUM');
    expect(await outcome(nodes.epochs.replace('b', patient))).toBe('ERR_NO_QUORUM');
    expect((await nodes.record()).disks).toEqual(disks);
    nodes.steps.succeeds('barrier 0');
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect((await nodes.record()).disks?.['b']).not.toBe(disks?.['b']);
  });

  test('that has failed before the old disk was set aside does not take that for the new one', async () => {
    const nodes = await scriptedNodes();
    const { disks } = await nodes.record();
    nodes.steps.fails('set aside b', 'ERR_DISK_FAILED');
    expect(await outcome(nodes.epochs.replace('b', patient))).toBe('ERR_DISK_FAILED');
    nodes.steps.succeeds('set aside b');
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect(await nodes.folders()).toEqual(wipedOnce);
    expect((await nodes.record()).disks?.['b']).not.toBe(disks?.['b']);
  });

  test('of a member that has its vote already still waits for a majority', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.fails('established 0', 'ERR_OUTCOME_UNKNOWN');
    await outcome(nodes.epochs.replace('b', patient));
    nodes.steps.lasts('established 0');
    expect(await outcome(nodes.epochs.replace('b', { timeoutMs: 20 }))).toBe('ERR_OUTCOME_UNKNOWN');
    nodes.steps.succeeds('established 0');
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
  });

  test('that was given up before its new disk was open begins again', async () => {
    const nodes = await scriptedNodes();
    nodes.steps.lasts('open b');
    const error = await nodes.epochs.replace('b', { timeoutMs: 20 }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 'ERR_NO_QUORUM', message: expect.stringContaining('new disk') });
    nodes.steps.succeeds('open b');
    expect(await nodes.epochs.replace('b', patient)).toBe(2);
    expect(nodes.clients[0]?.learners.size).toBe(0);
  });

  test('that has succeeded can be repeated, and keeps the new disk', async () => {
    const nodes = await scriptedNodes();
    await nodes.epochs.replace('b', patient);
    expect(await nodes.epochs.replace('b', patient)).toBe(3);
    expect(await nodes.folders()).toEqual(['a', 'b', 'b.replaced-1', 'b.replaced-2', 'c']);
  });
});
