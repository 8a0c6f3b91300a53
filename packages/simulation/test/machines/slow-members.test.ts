// @module-tag slow
// @module-tag rotating
/** A leader that has become slow hands over, and one that has not keeps its groups. */
import type { ClusterOptions } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { defineStateMachine } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { networkedAlgorithm } from '../../src/algorithms.ts';
import { isSpareInstance } from '../../src/cluster/spare-instance.ts';
import { clusterOf } from '../../src/processes/checked-calls.ts';
import type { Process } from '../../src/world/process.ts';
import { addressOf } from '../../src/world/simulated-routes.ts';
import { World } from '../../src/world/world.ts';
import { both } from '../guards/removal.ts';

const names = ['a', 'b', 'c'];
const stateMachine = new URL('simulated:counter');
const isSlow = expect.stringMatching(
  /^node a is slow: it reaches a majority in \d+ ms, and node [bc] in \d+ ms$/,
);

type Options = Pick<ClusterOptions, 'groups' | 'handOverWhenSlow'> & {
  readonly algorithm?: string;
  /** The delay that `a` has from the start. */
  readonly distanceMs?: number;
};

class Members extends World {
  readonly byName = new Map<string, Process>();
  applyMs = (_member: string): number => 0;
  readonly counter = defineStateMachine({ version: 1 }, () => ({
    apply: isSpareInstance() ? () => undefined : () => this.spend(this.applyMs(this.#runningMember)),
    query: () => 0,
    snapshot: () => 0,
    restore: () => undefined,
  }));

  get #runningMember(): string {
    return names.find((name) => this.byName.get(name)?.nodes.get(name)?.clock === this.time.running) ?? '';
  }

  get cluster() {
    return clusterOf(this.byName.get('b'));
  }

  /** How many groups each member leads. */
  get leads(): number[] {
    return names.map((name) => {
      const replicas = [...(this.byName.get(name)?.nodes.get(name)?.replicas ?? [])];
      return replicas.filter(({ replica }) => replica.status().role === 'leader').length;
    });
  }

  startMember(here: string, { algorithm = 'raft', distanceMs: _, ...options }: Options = {}) {
    const process = this.machine(here).spawn({ modules: { [stateMachine.href]: this.counter } });
    this.byName.set(here, process);
    return process.start({
      ...networkedAlgorithm(algorithm),
      ...options,
      ...{ stateMachine, stateMachines: { counter: stateMachine }, storage: { directory: '/data' } },
      nodes: Object.fromEntries(names.map((name) => [name, addressOf(name)])),
      here,
      secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79',
    });
  }

  /** An open loop, which may overload the members. */
  async write({ perSecond, seconds }: { perSecond: number; seconds: number }): Promise<void> {
    for (let count = 0; count < perSecond * seconds; count++) {
      this.cluster.propose(1).catch(() => undefined);
      await this.sleep(1_000 / perSecond);
    }
  }

  /** Each session has a write of its own in flight, so the log never stands still. */
  async writeInSessions(seconds: number): Promise<void> {
    for (let count = 0; count < 10 * seconds; count++) {
      this.cluster
        .group(0)
        .session()
        .propose(1)
        .catch(() => undefined);
      await this.sleep(100);
    }
  }

  throttle(name: string): void {
    this.byName.get(name)?.pause();
    this.time.after(90, () => this.byName.get(name)?.resume());
    this.time.after(100, () => this.throttle(name));
  }
}

/** The script begins when `a` leads all groups, and the members know their usual round trips. */
async function play(options: Options, script: (run: Members) => Promise<void>): Promise<void> {
  const run = new Members({ seed: 1 });
  run.disksHaveSize = true;
  const played = async (): Promise<void> => {
    for (const name of names) run.routes.delay(name, name === 'a' ? (options.distanceMs ?? 0) : 0);
    await Promise.all(names.map((name) => run.startMember(name, options)));
    for (let group = 0; group < (options.groups ?? 1); group++)
      await run.cluster.group(group).transferLeadership('a');
    await run.sleep(4_000);
    await script(run);
  };
  await run.complete('the script', played(), 3_600_000).finally(() => run.end());
}

describe.each(oneInCi(both, 1))('%s', (algorithm) => {
  test.each<[string, (run: Members) => unknown]>([
    ['sends 100 ms late', (run) => run.routes.delay('a', 100)],
    ['sends 400 ms late', (run) => run.routes.delay('a', 400)],
    ['runs for 10 ms of every 100', (run) => run.throttle('a')],
    [
      'applies a command in 30 ms',
      (run) => Object.assign(run, { applyMs: (at: string) => (at === 'a' ? 30 : 0) }),
    ],
  ])('a leader that %s spreads its groups, also the idle ones', (_, fault) =>
    play({ algorithm, groups: 4 }, async (run) => {
      fault(run);
      await run.write({ perSecond: 50, seconds: 9 });
      expect(run.leads.map(Math.sign)).toEqual([0, 1, 1]);
      expect(await run.cluster.health({})).toMatchObject({
        status: 'degraded',
        problems: expect.arrayContaining([isSlow]),
      });
    }),
  );

  test('a slow leader that an operator has chosen stays until it is three times slower again', () =>
    play({ algorithm }, async (run) => {
      await run.cluster.transferLeadership('b');
      run.routes.delay('a', 50);
      await run.sleep(5_000);
      await run.cluster.transferLeadership('a');
      await run.sleep(15_000);
      expect(run.leads).toEqual([1, 0, 0]);
      run.routes.delay('a', 200);
      await run.sleep(7_000);
      expect(run.leads[0]).toBe(0);
    }));
});

test('a transfer that needs longer than an election timeout succeeds at the first attempt', () =>
  play({ algorithm: 'multi-paxos' }, async (run) => {
    run.routes.delay('a', 400);
    await run.writeInSessions(7);
    expect(run.leads).toEqual([0, 1, 0]);
  }));

test('a requested transfer gets as much time as a hand-over', () =>
  play({ algorithm: 'multi-paxos', handOverWhenSlow: false }, async (run) => {
    run.routes.delay('a', 300);
    const load = run.writeInSessions(7);
    await run.sleep(4_000);
    await run.cluster.transferLeadership('b');
    expect(run.leads).toEqual([0, 1, 0]);
    await load;
  }));

test('a chosen leader that has recovered hands over when it is slow again', () =>
  play({}, async (run) => {
    run.routes.delay('a', 100);
    await run.sleep(2_000);
    await run.cluster.transferLeadership('a');
    run.routes.delay('a', 0);
    await run.sleep(4_000);
    run.routes.delay('a', 100);
    await run.sleep(7_000);
    expect(run.leads[0]).toBe(0);
  }));

test('a member that stays slow gives up each new group after the first wait', () =>
  play({}, async (run) => {
    run.routes.delay('a', 100);
    await run.sleep(7_000);
    for (let round = 0; round < 3; round++) {
      for (const name of names) await run.cluster.openGroup(`${name}${round}`, { stateMachine: 'counter' });
      await run.sleep(1_000);
      expect(run.leads[0]).toBe(1);
      await run.sleep(4_000);
      expect(run.leads[0]).toBe(0);
    }
  }));

test.each<[string, (run: Members) => unknown]>([
  ['is low on disk space', (run) => Object.assign(run.machine('c').disk, { fullFolder: '/data' })],
  [
    'has a slow disk',
    async (run) => {
      run.machine('c').drive.slowSyncs = { folder: '/data', ms: 1_200 };
      await run.write({ perSecond: 2, seconds: 3 });
      await run.sleep(5_000);
    },
  ],
])('a member that %s gets none of the groups of a slow leader', (problem, fault) =>
  play({ groups: 4 }, async (run) => {
    await fault(run);
    expect((await run.cluster.health({})).problems).toEqual([expect.stringContaining(`node c ${problem}`)]);
    run.routes.delay('a', 100);
    await run.sleep(7_000);
    expect(run.leads).toEqual([0, 4, 0]);
  }),
);

test.each([500, 4_000])('a rolling restart with pauses of %i ms gives a slow member nothing', (pauseMs) =>
  play({ groups: 4 }, async (run) => {
    run.routes.delay('a', 100);
    await run.sleep(7_000);
    for (const name of names) {
      await clusterOf(run.byName.get(name)).stop();
      run.machine(name).killAll();
      await run.startMember(name, { groups: 4 });
      await run.sleep(pauseMs);
      expect(run.leads[0]).toBe(0);
    }
  }),
);

test.each([100, 0])('a transfer away avoids a late member whose usual delay is %i ms', (distanceMs) =>
  play({ groups: 4, distanceMs }, async (run) => {
    for (let group = 0; group < 4; group++) await run.cluster.group(group).transferLeadership('b');
    run.routes.delay('a', 100);
    await run.sleep(1_500);
    await observerOf(run.cluster).transferAway('b', {});
    expect(run.leads).toEqual([0, 0, 4]);
  }),
);

test('the health is ok under a leader that was always 150 ms away', () =>
  play({ distanceMs: 150 }, async (run) => {
    void run.write({ perSecond: 20, seconds: 6 });
    for (let count = 0; count < 5; count++) {
      await run.sleep(430);
      expect(await run.cluster.health({})).toMatchObject({ status: 'ok', problems: [] });
    }
  }));

test.each([true, false])(
  'a very late member reports an outage only if there is one (hand-over: %s)',
  (handOverWhenSlow) =>
    play({ handOverWhenSlow }, async (run) => {
      const load = run.write({ perSecond: 5, seconds: 12 });
      for (const delayMs of [250, 520]) {
        run.routes.delay('a', delayMs);
        await run.sleep(5_000);
      }
      const slow = clusterOf(run.byName.get('a'));
      expect(await slow.health({})).toMatchObject({ status: 'degraded', failuresTolerated: 0 });
      await load;
      await run.sleep(3_000);
      for (const name of 'bc') run.byName.get(name)?.pause();
      expect(await slow.health({})).toMatchObject({ status: 'unavailable' });
    }),
);

test('the lag of a slow member hides no weak group from a rollout', () =>
  play({}, async (run) => {
    await run.cluster.openGroup('ab', { stateMachine: 'counter', members: ['a', 'b'] });
    run.applyMs = (member) => (member === 'a' ? 40 : 0);
    await run.write({ perSecond: 50, seconds: 12 });
    expect((await run.cluster.health({ timeoutMs: 3_000 })).problems).toEqual([
      expect.stringMatching(/^node a is \d+ entries behind in /),
      expect.stringMatching(/^too few replicas in group ab /),
      isSlow,
    ]);
  }));

test('a load that follows the leader moves it twice in a minute', () =>
  play({}, async (run) => {
    let changes = 0;
    run.cluster.on('leader', () => changes++);
    run.applyMs = (member) => (run.cluster.status().leader === member ? 60 : 0);
    await run.write({ perSecond: 20, seconds: 60 });
    expect(changes).toBe(2);
  }));

test.each<[string, Options, string[]]>([
  ['a member that was always distant', { distanceMs: 100 }, []],
  ['members that become equally slow', {}, names],
])('nothing changes for %s', (_, options, slowed) =>
  play(options, async (run) => {
    for (const name of slowed) run.routes.delay(name, 40);
    await run.write({ perSecond: 2, seconds: 15 });
    expect(run.leads).toEqual([1, 0, 0]);
    expect(await run.cluster.health({})).toMatchObject({ status: 'ok' });
  }),
);

test.each([0, 5])('a slow leader that stays is only degraded, with %i writes a second', (perSecond) =>
  play({ handOverWhenSlow: false }, async (run) => {
    run.routes.delay('a', 300);
    await run.sleep(8_000);
    void run.write({ perSecond, seconds: 3 });
    await run.sleep(1_000);
    const { status, problems, entriesBehind } = await run.cluster.health({});
    expect(entriesBehind).toBeUndefined();
    expect([status, run.leads]).toEqual(['degraded', [1, 0, 0]]);
    expect(problems).toEqual(expect.arrayContaining(['answers are slow in the default group', isSlow]));
    expect(await clusterOf(run.byName.get('a')).prometheus()).toMatch(
      /^quorate_quorum_round_trip_seconds\{node="a"\} 0\.3/m,
    );
  }),
);

test.each(['recovered', 'restarted', 'replaced'])('the health is ok once a slow member is %s', (how) =>
  play({}, async (run) => {
    run.routes.delay('a', 100);
    await run.sleep(7_000);
    expect(await run.cluster.health({})).toEqual({
      status: 'degraded',
      problems: [isSlow],
      failuresTolerated: 1,
    });
    if (how === 'recovered') run.routes.delay('a', 0);
    else {
      await clusterOf(run.byName.get('a')).stop();
      run.machine('a').killAll();
      if (how === 'replaced') run.machine('a').wipe();
      await run.startMember('a');
      await run.sleep(2_000);
      if (how === 'replaced') await run.cluster.replace('a');
    }
    await run.sleep(7_000);
    expect(await run.cluster.health({})).toMatchObject({ status: 'ok' });
  }),
);

test('a transfer away moves every group, avoids a slow member, and names a group that cannot move', () =>
  play({ groups: 3 }, async (run) => {
    const place = (members: string) =>
      clusterOf(run.byName.get('c')).openGroup(members, { stateMachine: 'counter', members: [...members] });
    const away = async (node: string) =>
      Object.fromEntries(await observerOf(run.cluster).transferAway(node, {}));
    await (await place('ac')).transferLeadership('a');
    expect(await away('a')).toEqual({ b: 2, c: 2 });
    expect(await away('a')).toEqual({});
    run.routes.delay('a', 100);
    await run.sleep(6_000);
    expect(await away('b')).toEqual({ c: 2 });
    expect(run.leads).toEqual([0, 0, 4]);
    await (await place('b')).propose(1);
    await expect(away('b')).rejects.toThrow(
      'node b still leads group b (no other member of it is fit to lead)',
    );
    await expect(away('x')).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    run.machine('a').killAll();
    await expect(away('a')).rejects.toThrow(/unknown which groups it leads/);
  }));

test.each([{}, { handOverWhenSlow: true }])('in one process, the options %o decide', async (options) => {
  const run = new Members({ seed: 1 });
  const process = run.machine('b').spawn({ modules: { [stateMachine.href]: run.counter } });
  run.byName.set('b', process);
  const played = async (): Promise<void> => {
    const cluster = await process.start({ ...options, nodes: 3, stateMachine, storage: 'memory' });
    await cluster.transferLeadership('a');
    await run.write({ perSecond: 20, seconds: 2 });
    for (const to of ['b', 'c']) await cluster.faults.link({ from: 'a', to, delayMs: [50, 50] });
    await run.write({ perSecond: 20, seconds: 3 });
    expect(cluster.status().leader).toBe(options.handOverWhenSlow ? 'b' : 'a');
  };
  await run.complete('the script', played()).finally(() => run.end());
});
