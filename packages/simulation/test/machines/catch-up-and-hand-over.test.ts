// @module-tag slow
// @module-tag rotating
/** A catch-up fills the lines of its sender and its receiver. That makes neither of them slow, and moves no leader. */
import { defineStateMachine } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { networkedAlgorithm } from '../../src/algorithms.ts';
import { clusterOf } from '../../src/processes/checked-calls.ts';
import type { Process } from '../../src/world/process.ts';
import { addressOf } from '../../src/world/simulated-routes.ts';
import { World } from '../../src/world/world.ts';
import { both } from '../guards/removal.ts';

const names = ['a', 'b', 'c'];
const stateMachine = new URL('simulated:keeper');
const keeper = defineStateMachine<Uint8Array, void, void, void>({ version: 1 }, () => {
  let kept: Uint8Array[] = [];
  return {
    apply: (bytes) => void kept.push(bytes.slice()),
    query: () => undefined,
    snapshot: () => [...kept],
    restore: (saved) => {
      kept = saved as Uint8Array[];
    },
  };
});
const commandBytes = 100_000;
/** A line of `mbits` needs ten seconds for so many bytes. */
const missedBytes = 5_000_000;
const mbits = 4;
const snapshotEveryBytes = { 'a snapshot': 2 ** 20, entries: 2 ** 26 };

interface Setting {
  readonly algorithm: string;
  /** What member `c` needs in group 0 when it returns. */
  readonly needs?: keyof typeof snapshotEveryBytes;
}

class Members extends World {
  readonly #byName = new Map<string, Process>();
  readonly #setting: Required<Setting>;

  constructor({ algorithm, needs = 'a snapshot' }: Setting) {
    super({ seed: 1 });
    this.#setting = { algorithm, needs };
  }

  get cluster() {
    return clusterOf(this.#byName.get('b'));
  }

  /** The leaders of the two groups. */
  get leaders(): string {
    return this.#statusesOn('b')
      .map(({ leader }) => leader ?? '?')
      .join('');
  }

  get isBehind(): boolean {
    const [ahead, returned] = ['b', 'c'].map((name) => this.#statusesOn(name)[0]?.appliedIndex ?? 0);
    return returned !== ahead;
  }

  async found(): Promise<void> {
    await Promise.all(names.map((name) => this.start(name)));
    for (const group of [0, 1]) await this.cluster.group(group).transferLeadership('a');
    await this.sleep(4_000);
  }

  start(here: string) {
    const { algorithm, needs } = this.#setting;
    const process = this.machine(here).spawn({ modules: { [stateMachine.href]: keeper } });
    this.#byName.set(here, process);
    return process.start({
      ...networkedAlgorithm(algorithm),
      ...{ stateMachine, groups: 2, storage: { directory: '/data' } },
      ...{ snapshotEveryBytes: snapshotEveryBytes[needs], segmentBytes: 2 ** 18 },
      nodes: Object.fromEntries(names.map((name) => [name, addressOf(name)])),
      here,
      secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79',
    });
  }

  /** `c` is down while group 0 is written. */
  leaveBehind(): Promise<void> {
    this.machine('c').killAll();
    return this.write();
  }

  async write(): Promise<void> {
    for (let bytes = 0; bytes < missedBytes; bytes += commandBytes)
      await this.cluster.group(0).propose(new Uint8Array(commandBytes));
    await this.sleep(3_000);
  }

  /** Watches until `c` has caught up, and for `afterMs` more. */
  async watch(afterMs: number) {
    const leaders = new Set<string>();
    const slow = new Set<string>();
    const beganMs = this.time.nowMs;
    let behindAtMs = beganMs;
    do {
      leaders.add(this.leaders);
      for (const problem of (await this.cluster.health({})).problems)
        if (problem.includes('is slow')) slow.add(problem.replace(/:.*/, ''));
      await this.sleep(250);
      if (this.isBehind) behindAtMs = this.time.nowMs;
    } while (this.time.nowMs <= behindAtMs + afterMs);
    expect(behindAtMs - beganMs, 'the catch-up outlasts the first wait').toBeGreaterThan(5_000);
    return { leaders: [...leaders], slow: [...slow] };
  }

  #statusesOn(name: string) {
    const replicas = this.#byName.get(name)?.nodes.get(name)?.replicas ?? [];
    return Array.from(replicas, ({ replica }) => replica.status());
  }
}

async function play(setting: Setting, script: (run: Members) => Promise<void>): Promise<void> {
  const run = new Members(setting);
  const played = run.found().then(() => script(run));
  await run.complete('the script', played, 300_000).finally(() => run.end());
}

describe.each(oneInCi(both))('%s', (algorithm) => {
  test.each(['a snapshot', 'entries'] as const)('sending %s over a narrow line makes nobody slow', (needs) =>
    play({ algorithm, needs }, async (run) => {
      await run.leaveBehind();
      run.routes.limit('a', mbits);
      void run.start('c');
      expect(await run.watch(5_000)).toEqual({ leaders: ['aa'], slow: [] });
    }),
  );

  // After a restart it would take the delay for its usual one, so it is only cut off.
  test('receiving a snapshot over a narrow line makes nobody slow', () =>
    play({ algorithm }, async (run) => {
      for (const name of 'ab') run.routes.cut(name, 'c', 20_000);
      for (const name of 'ab') run.routes.cut('c', name, 20_000);
      await run.sleep(12_000);
      await run.write();
      run.routes.limit('c', mbits);
      expect(await run.watch(5_000)).toEqual({ leaders: ['aa'], slow: [] });
    }));

  test('the entries for a replaced member make nobody slow', () =>
    play({ algorithm, needs: 'entries' }, async (run) => {
      await run.leaveBehind();
      run.machine('c').wipe();
      for (const name of 'ab') run.routes.limit(name, mbits);
      await run.start('c');
      await run.sleep(2_000);
      const replaced = run.cluster.replace('c', { timeoutMs: 60_000 });
      expect((await run.watch(5_000)).slow).toEqual([]);
      await replaced;
    }));

  test('a sender that has become slow hands over after the catch-up', () =>
    play({ algorithm }, async (run) => {
      await run.leaveBehind();
      run.routes.limit('a', mbits);
      run.routes.delay('a', 100);
      void run.start('c');
      expect(await run.watch(0)).toEqual({ leaders: ['aa'], slow: [] });
      await run.sleep(8_000);
      expect(run.leaders).toMatch(/^[bc]{2}$/);
    }));
});
