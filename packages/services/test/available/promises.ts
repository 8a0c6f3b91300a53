/** What `AvailableKv` promises, written once for the simulation and for real threads. Each test has keys of its own. */
import type { ActorSource, ClusterFaults, SpawnServiceOptions } from '@quorate/cluster';
import type { ActorRef } from '@quorate/core';
import { AvailableKv, Kv, servicesGroupName } from '@quorate/services';
import { expect } from 'vitest';

/** A cluster of a, b and c. */
export interface Setting {
  readonly cluster: ActorSource & {
    readonly faults: Pick<ClusterFaults, 'partition' | 'heal' | 'kill' | 'restart'> & {
      link(fault: { from: string; to: string; partitioned: boolean }): Promise<void>;
    };
    reconfigure(order: { members: string[] }, options: { timeoutMs: number }): Promise<unknown>;
  };
  readonly available: AvailableKv;
}

export type Promised = (setting: Setting) => Promise<void>;

export const patient = { timeoutMs: 30_000 };
export const abc = ['a', 'b', 'c'];
const split = [['a'], ['b', 'c']];

export async function valuesAt(available: AvailableKv, key: string, nodes = abc): Promise<unknown[][]> {
  return Promise.all(nodes.map(async (node) => (await available.get(key, { node, ...patient })).values));
}

/** The order of values that were written side by side depends on the clocks, but is the same at all nodes. */
async function expectEverywhere({ available }: Setting, key: string, values: string[], nodes = abc) {
  await available.sync(patient);
  const [first = [], ...others] = await valuesAt(available, key, nodes);
  expect(first.toSorted(), `values of ${key}`).toEqual(values);
  for (const other of others) expect(other, `values of ${key}`).toEqual(first);
}

async function moveAppTo({ cluster }: Setting, side: string[]): Promise<void> {
  for (const node of abc) {
    await cluster.faults.link({ from: 'app', to: node, partitioned: !side.includes(node) });
    await cluster.faults.link({ from: node, to: 'app', partitioned: !side.includes(node) });
  }
}

export const promises = {
  async 'both sides write, and both values remain'(setting) {
    const { cluster, available } = setting;
    await cluster.faults.partition(split);
    await available.put('rivals', 'book', { node: 'a' });
    await available.put('rivals', 'pen', { node: 'b' });
    expect(await valuesAt(available, 'rivals', ['a', 'b'])).toEqual([['book'], ['pen']]);
    await cluster.faults.heal();
    await expectEverywhere(setting, 'rivals', ['book', 'pen']);
  },

  async 'all nodes are equal within 5 s of healing'({ cluster, available }) {
    const keys = Array.from({ length: 300 }, (_, at) => `equal/${at}`);
    await available.sync(patient);
    await cluster.faults.partition([]);
    await Promise.all(keys.map((key, at) => available.put(key, key, { node: abc[at % 3], ...patient })));
    await cluster.faults.heal();
    const deadlineMs = cluster.clock.nowMs() + 5_000;
    let missing = keys;
    while (missing.length > 0 && cluster.clock.nowMs() < deadlineMs) {
      await new Promise<void>((resolve) => cluster.clock.after(250, resolve));
      const found = await Promise.all(missing.map((key) => valuesAt(available, key)));
      missing = missing.filter((key, at) => !found[at]?.every((values) => values.join() === key));
    }
    expect(missing.length, 'keys that differ').toBe(0);
  },

  async 'a value that was read and replaced stays gone'(setting) {
    const { cluster, available } = setting;
    await available.put('replaced', 'old', { node: 'a' });
    await cluster.faults.partition(split);
    const { version } = await available.get('replaced', { node: 'a' });
    await available.put('replaced', 'unread', { node: 'a' });
    await available.put('replaced', 'new', { node: 'b', version });
    await cluster.faults.heal();
    await expectEverywhere(setting, 'replaced', ['new', 'unread']);
  },

  async 'a delete does not come back, and spares a value that it has not seen'(setting) {
    const { cluster, available } = setting;
    for (const key of ['deleted', 'rewritten']) await available.put(key, 'old');
    await available.sync(patient);
    await cluster.faults.partition(split);
    const { version } = await available.get('rewritten', { node: 'a' });
    await available.delete('deleted', { node: 'a' });
    await available.delete('rewritten', { node: 'a', version });
    await available.put('rewritten', 'new', { node: 'b', version });
    await cluster.faults.heal();
    await expectEverywhere(setting, 'deleted', []);
    await expectEverywhere(setting, 'rewritten', ['new']);
  },

  async 'a restarted node uses no old dot, and gets everything back'(setting) {
    const { cluster, available } = setting;
    await available.put('restart', 'before', { node: 'a' });
    await available.sync(patient);
    await cluster.faults.partition(split);
    await cluster.faults.restart('a');
    await available.put('restart', 'after', { node: 'a', ...patient });
    expect(await valuesAt(available, 'restart', ['a'])).toEqual([['after']]);
    await cluster.faults.heal();
    await expectEverywhere(setting, 'restart', ['after', 'before']);
  },

  async 'in the minority Kv refuses, and AvailableKv answers'(setting) {
    const { cluster, available } = setting;
    await using kv = await Kv.open(cluster, patient);
    await kv.put('cap', 'old', patient);
    // The leader is the minority: the client goes on asking it, and it has to refuse.
    const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const { leader = 'a' } = group.status();
    const majority = abc.filter((node) => node !== leader);
    await moveAppTo(setting, [leader]);
    await cluster.faults.partition([[leader], majority]);

    const soon = { timeoutMs: 2_000 };
    // The leader's lease runs out while the write waits.
    const [write] = await Promise.allSettled([kv.put('unsure', 1, soon)]);
    const [read] = await Promise.allSettled([kv.get('cap', soon)]);
    expect(read.status, 'the read in the minority').toBe('rejected');
    expect(read).toMatchObject({ reason: { code: 'ERR_NO_QUORUM' } });
    expect(write.status, 'the write in the minority').toBe('rejected');
    await available.put('cap', 'book');
    expect((await available.get('cap')).values).toEqual(['book']);

    await moveAppTo(setting, majority);
    await kv.put('cap', 'new', patient);
    await available.put('cap', 'pen');
    await cluster.faults.heal();
    await expectEverywhere(setting, 'cap', ['book', 'pen']);
  },

  async 'a put whose answer is lost goes to another node, and is one value'(setting) {
    const { cluster } = setting;
    const asked: string[] = [];
    const loseAnswersOfFirst = (partitioned: boolean) =>
      cluster.faults.link({ from: asked[0] ?? '', to: 'app', partitioned });
    await cluster.faults.partition([]);
    await using available = await openWatched(cluster, async (node, [kind]) => {
      if (kind === 'write' && asked.push(node) === 1) await loseAnswersOfFirst(true);
    });
    await available.put('retried', 'once', patient);
    await loseAnswersOfFirst(false);
    expect(await valuesAt(available, 'retried', asked.slice(0, 2))).toEqual([['once'], ['once']]);
    // Replaced on one side before the two copies meet.
    await available.put('retried', 'next', { version: (await available.get('retried')).version });
    await cluster.faults.heal();
    await expectEverywhere(setting, 'retried', ['next']);
  },

  async 'it opens and works with one living node'(setting) {
    const { cluster } = setting;
    for (const node of ['a', 'b']) await cluster.faults.kill(node);
    await using available = await AvailableKv.open(cluster);
    await available.put('alone', 'first');
    await available.delete('alone');
    await available.put('alone', 'second');
    expect((await available.get('alone')).values).toEqual(['second']);
    for (const node of ['a', 'b']) await cluster.faults.restart(node);
    await expectEverywhere(setting, 'alone', ['second']);
  },

  // The last, because it changes the members.
  async 'a node that joins gets everything, and what a leaving node wrote stays'(setting) {
    const { cluster, available } = setting;
    await available.put('members', 'of a', { node: 'a' });
    await cluster.reconfigure({ members: [...abc, 'd'] }, patient);
    await available.put('members', 'of d', { node: 'd', ...patient });
    await available.sync(patient);
    await cluster.reconfigure({ members: ['b', 'c', 'd'] }, patient);
    await expectEverywhere(setting, 'members', ['of a', 'of d'], ['b', 'c', 'd']);
    await expect(available.get('members', { node: 'a' })).rejects.toThrow('b, c, d');
    await available.delete('members');
    await expectEverywhere(setting, 'members', [], ['b', 'c', 'd']);
  },
} satisfies Record<string, Promised>;

/** A client each of whose requests is sent when `before` has resolved. */
export function openWatched(
  cluster: ActorSource,
  before: (node: string, request: unknown[]) => Promise<void>,
): Promise<AvailableKv> {
  return AvailableKv.open({
    clock: cluster.clock,
    stopped: cluster.stopped,
    members: (options) => cluster.members(options),
    openGroup: (name, options) => cluster.openGroup(name, options),
    async spawn<M, R>(name: string, module: URL, { argument }: SpawnServiceOptions = {}) {
      const actors = await cluster.spawn<M, R>(name, module, { argument });
      const at = (node: string): ActorRef<M, R> => ({
        address: actors.at(node).address,
        tell: (message) => actors.at(node).tell(message),
        ask: (message, options) =>
          before(node, [message].flat()).then(() => actors.at(node).ask(message, options)),
      });
      return { ...actors, at };
    },
  });
}
