// @module-tag slow
/** A first opening waits for no lease, and every other one does: see `leadership/leader-lease.ts`. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { type Platform, platformOf } from '@quorate/cluster/platform/platform';
import { multiPaxos, raft } from '@quorate/consensus';
import { afterEach, describe, expect, test } from 'vitest';
import type { BuiltInOptions } from '../../consensus/src/protocols/leadership/leader-lease.ts';
import type { Process } from '../src/world/process.ts';
import { World } from '../src/world/world.ts';
import { type AnyFunction, both, method } from './guards/removal.ts';
import { putAllBack, takeOut } from './guards/take-out.ts';
import { type Ledger, ledger, patient } from './on-etcd/ledger.ts';
import { directory, nodes, secret } from './ways.ts';

afterEach(putAllBack);

const stateMachine = new URL('simulated:ledger');
const ownProtocol = new URL('simulated:protocol');
const all = ['a', 'b', 'c'];
const begin = 'consensus/src/format/first-openings.ts#FirstOpenings#begin';

class Site {
  readonly world = new World({ seed: 1 });
  readonly #algorithm: string;

  constructor(algorithm: string) {
    this.#algorithm = algorithm;
  }

  spawn(machine = 'host'): Process {
    const protocol = this.#algorithm === 'raft' ? raft : multiPaxos;
    return this.world
      .machine(machine, { writeMs: [0, 0], datasyncMs: [1, 3], slowRate: 0 })
      .spawn({ modules: { [stateMachine.href]: ledger, [ownProtocol.href]: protocol } });
  }

  start(process: Process, options: Partial<ClusterOptions> = {}): Promise<Cluster<Ledger>> {
    const usual = { algorithm: this.#algorithm, stateMachine, stateMachines: { ledger: stateMachine } };
    return process.start<Ledger>({ ...usual, storage: { directory }, ...options });
  }
}

function play(algorithm: string, script: (site: Site) => Promise<void>): Promise<void> {
  const site = new Site(algorithm);
  return site.world.complete('the script', script(site)).finally(() => site.world.end());
}

/** The nodes on which the present protocol of the group was started unbound. */
function unboundIn(process: Process, group = 0): string[] {
  const isUnbound = (node: string): boolean => {
    const state = process.nodes.get(node)?.openedOf(group)?.protocolState as { options?: BuiltInOptions };
    return state.options?.isUnbound === true;
  };
  return [...process.nodes.keys()].filter(isUnbound).sort();
}

/** Delays the opening of each node. What is sent to it until then is lost. */
function delayOpenings(process: Process, delaysMs: Readonly<Record<string, number>>): void {
  const { startNode } = process.platform;
  const startLate: Platform['startNode'] = (birth, onExit) => {
    const thread = startNode(birth, onExit);
    const platform = platformOf(process.nodes.get(birth.node)?.clock);
    const { loadModule, clock } = platform;
    const loadLate: Platform['loadModule'] = async (url, ...rest) => {
      if (url === stateMachine.href)
        await new Promise<void>((resolve) => clock.after(delaysMs[birth.node] ?? 0, resolve));
      return loadModule(url, ...rest);
    };
    Object.assign(platform, { loadModule: loadLate });
    return thread;
  };
  Object.assign(process.platform, { startNode: startLate });
}

describe.each(both)('%s', (algorithm) => {
  test.each([
    { a: 0, b: 65, c: 65 },
    { a: 60, b: 0, c: 30 },
    { a: 20, b: 90, c: 0 },
  ])('nodes that open after %o ms elect once, and serve at once', (delaysMs) =>
    play(algorithm, async (site) => {
      for (const when of ['on an empty directory', 'on an existing one']) {
        const process = site.spawn();
        delayOpenings(process, delaysMs);
        const cluster = await site.start(process);
        const startedAtMs = cluster.clock.nowMs();
        const leaders: string[] = [];
        cluster.on('leader', ({ node }) => leaders.push(node));
        await cluster.propose(when);
        expect(cluster.clock.nowMs() - startedAtMs, when).toBeLessThan(25);
        await site.world.sleep(200);
        expect(leaders, when).toEqual(['a']);
        await cluster.stop();
      }
    }),
  );

  test('the second member stands after the shortest election timeout if the first is missing', () =>
    play(algorithm, async (site) => {
      const process = site.spawn();
      delayOpenings(process, { a: 250 });
      const cluster = await site.start(process);
      expect(cluster.status().leader).toBe('b');
    }));

  test('a stored named group serves before any election timeout could end', () =>
    play(algorithm, async (site) => {
      const open = (cluster: Cluster<Ledger>) =>
        cluster.openGroup<Ledger>('named', { stateMachine: 'ledger' });
      const first = await site.start(site.spawn());
      await open(first);
      await first.ready();
      await first.stop();
      const cluster = await site.start(site.spawn());
      const startedAtMs = cluster.clock.nowMs();
      await (await open(cluster)).propose('one');
      expect(cluster.clock.nowMs() - startedAtMs).toBeLessThan(100);
    }));

  /** `c` cannot reach the leader, so its lease rests on `b` alone. `b` then restarts, and reaches only `c`. */
  const readAfterRestart = () =>
    play(algorithm, async (site) => {
      const cluster = await site.start(site.spawn(), { heartbeatMs: 300, electionTimeoutMs: [1_500, 1_600] });
      await cluster.propose('old');
      await cluster.ready();
      await cluster.faults.partition([
        ['a', 'b'],
        ['b', 'c'],
      ]);
      await site.world.sleep(4_000);
      // A read from a follower takes a round, which renews the lease.
      await cluster.query(null, { node: 'b' });
      await cluster.faults.kill('b');
      await cluster.faults.partition([['a'], ['b', 'c']]);
      await cluster.faults.restart('b');
      while (cluster.status().leader !== 'c' && cluster.status().leader !== 'b') await site.world.sleep(10);
      await cluster.propose('new', patient);
      const reading = cluster.query(null, { node: 'a', ...patient });
      await site.world.sleep(10);
      await cluster.faults.heal();
      if (!(await reading).includes('new')) throw new Error('the former leader has served a stale read');
    });

  test('a restarted node elects nobody while its leader may hold a lease', readAfterRestart);

  test('a read is stale if a later life of a node counts as its first', async () => {
    await takeOut([method(begin, (sound) => (self, key) => sound.call(self, key) || key === 'b')]);
    await expect(readAfterRestart()).rejects.toThrow('stale read');
  });
});

describe('a start is unbound', () => {
  test('in memory', () =>
    play('raft', async (site) => {
      const process = site.spawn();
      await site.start(process, { storage: 'memory' });
      expect(unboundIn(process)).toEqual(all);
    }));

  test('in the process that takes over a shared directory', () =>
    play('raft', async (site) => {
      const [owner, guest] = [site.spawn(), site.spawn()];
      await site.start(owner, { storage: { directory, shared: true } });
      const cluster = await site.start(guest, { storage: { directory, shared: true } });
      owner.kill();
      await cluster.propose('one', patient);
      await cluster.ready();
      expect(unboundIn(guest)).toEqual(all);
    }));

  test('again in the same process, whose former nodes have ended before the lock', () =>
    play('raft', async (site) => {
      const process = site.spawn();
      const first = await site.start(process);
      const stopping = first.stop();
      const { locks } = site.world.machine('host');
      site.world.check = () =>
        process.nodes.size > 0 && locks.size === 0 ? 'a node outlives the lock' : undefined;
      await stopping;
      await site.start(process);
      expect(unboundIn(process)).toEqual(all);
    }));
});

describe('a start is bound', () => {
  test.each<[string, Partial<ClusterOptions>]>([
    ['with takeOverLock', { storage: { directory, takeOverLock: true } }],
    ['for a custom protocol', { algorithm: 'own', protocols: { own: ownProtocol } }],
  ])('%s', (_, options) =>
    play('raft', async (site) => {
      const process = site.spawn();
      await site.start(process, options);
      expect(unboundIn(process)).toEqual([]);
    }),
  );

  test('after a takeover that the lock warns of', () =>
    play('raft', async (site) => {
      const process = site.spawn();
      const { lockDirectory } = process.platform;
      const lockAndWarn: Platform['lockDirectory'] = async (path) => ({
        ...(await lockDirectory(path)),
        warning: 'the lock was taken over',
      });
      Object.assign(process.platform, { lockDirectory: lockAndWarn });
      await site.start(process);
      expect(unboundIn(process)).toEqual([]);
    }));

  test('with addresses', () =>
    play('raft', async (site) => {
      const process = site.spawn('a');
      await site.start(process, { nodes: { a: nodes.a }, here: 'a', secret });
      expect(unboundIn(process)).toEqual([]);
    }));

  test('in a later epoch', () =>
    play('raft', async (site) => {
      const process = site.spawn();
      const cluster = await site.start(process);
      await cluster.reconfigure({ algorithm: 'multi-paxos' });
      await cluster.ready();
      expect(unboundIn(process)).toEqual([]);
    }));

  test('for a group that comes back to a node', async () => {
    const answers: unknown[] = [];
    const noteAnswer: AnyFunction = (sound) => (self: unknown, key: unknown) => {
      answers.push(sound.call(self, key));
      return answers.at(-1);
    };
    await takeOut([method(begin, noteAnswer)]);
    await play('raft', async (site) => {
      const cluster = await site.start(site.spawn());
      const group = await cluster.openGroup('named', { stateMachine: 'ledger', members: all });
      await group.reconfigure({ members: ['a', 'b'] });
      await site.world.sleep(1_000);
      answers.length = 0;
      await group.reconfigure({ members: all });
      expect(answers).toEqual([false]);
    });
  });
});
