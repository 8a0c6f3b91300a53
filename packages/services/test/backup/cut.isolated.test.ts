// @module-tag slow
/** A backup is one state of all groups, whatever happens while it is taken. On simulated clusters. */
import { restoreTables } from '@quorate/consensus';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { checkedChunks, pathOf } from '../../../cluster/src/app/content.ts';
import { Attempt } from '../../../cluster/src/maintenance/backup/attempt.ts';
import { readManifest } from '../../../cluster/src/maintenance/backup/manifest.ts';
import { Proposals } from '../../../consensus/src/replica/proposals.ts';
import { SnapshotChunks } from '../../../consensus/src/state/snapshot-chunks.ts';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { commandKind } from '../../src/format/message.ts';
import { fromStored } from '../../src/format/value.ts';
import { Kv, serviceStateMachines, servicesGroupName } from '../../src/index.ts';
import type { StoreRow } from '../../src/state/key-table.ts';
import type { Prepared } from '../../src/state/prepared-table.ts';
import { codeOf } from '../calm-cluster.ts';
import { keepTransferring, openAccounts, total } from './bank.ts';

const algorithms = ['raft', 'multi-paxos'];
const timeoutMs = 120_000;
const stateMachine = servicesGroupName;

afterEach(() => vi.restoreAllMocks());

async function simulated<T>(
  options: Partial<ClusterSimulationOptions>,
  run: (cluster: WorkloadCluster) => Promise<T>,
): Promise<T> {
  const tuning = { snapshotEveryBytes: 2 ** 20, segmentBytes: 2 ** 18 };
  const all = { seed: 1, faults: false, stateMachines: serviceStateMachines, tuning, ...options };
  return (await simulateCluster(all, run)).value;
}

/** The sum of the accounts, once the transactions in the backup are ended as their home shards have decided. */
async function sumIn(disk: MemoryFileSystem, folder: string): Promise<number> {
  const balances = new Map<string, number>();
  const prepared: Prepared[] = [];
  const ignored = [
    'revision',
    'leases',
    'wallTime',
    'changes',
    'layout',
    'historyLimits',
    'reservations',
    'claims',
    'locks',
    'rollCall',
    'endedLeases',
  ];
  for (const group of (await readManifest(disk, folder)).groups) {
    if (group.name === undefined) continue;
    const snapshot = new SnapshotChunks(checkedChunks(disk, pathOf(folder, group), group));
    await snapshot.take(new DataView((await snapshot.take(4)).buffer).getUint32(0));
    await restoreTables(snapshot.rest(), {
      ...Object.fromEntries(ignored.map((table) => [table, () => undefined])),
      entries: ([key, , value]: StoreRow) => balances.set(key, fromStored(value)),
      transactions: (row: Prepared) => prepared.push(row),
    });
  }
  const committed = prepared.filter(({ isCommitted }) => isCommitted).map(({ id }) => id.join());
  for (const { id, isCommitted, writes } of prepared) {
    if (isCommitted || !committed.includes(id.join())) continue;
    for (const [key, value] of writes) balances.set(key, fromStored(value ?? null));
  }
  return [...balances.values()].reduce((sum, balance) => sum + balance, 0);
}

/** Backs a busy bank up again and again. @returns the sum in each backup */
function sumsOfBackups(options: Partial<ClusterSimulationOptions>, backups: number, withinMs = timeoutMs) {
  return simulated({ nodes: 4, ...options }, async (cluster) => {
    await using kv = await Kv.open(cluster, { shards: 4, timeoutMs });
    await openAccounts(kv);
    let isOver = false;
    const tellers = [0, 1, 2, 3].map((number) => keepTransferring(kv, number, () => isOver));
    const operator = cluster.addClient('operator');
    const sums: unknown[] = [];
    for (let at = 0; at < backups; at++) {
      await cluster.sleep(options.faults ? 300 : 20);
      const disk = new MemoryFileSystem();
      sums.push(
        (await codeOf(operator.backup(disk, '/backup', { timeoutMs: withinMs }))) ??
          (await sumIn(disk, '/backup')),
      );
    }
    isOver = true;
    expect((await Promise.all(tellers)).reduce((sum, count) => sum + count)).toBeGreaterThan(0);
    return sums;
  });
}

describe('a bank over shards', () => {
  test.each(algorithms.map((algorithm, at) => ({ algorithm, seed: at + 1 })))(
    '$algorithm, seed $seed: keeps its sum in every backup, under load and faults',
    async (options) => {
      expect(await sumsOfBackups({ ...options, faults: true }, 2)).toEqual([total, total]);
    },
  );

  test('gives no backup if the leaders do not hold commands', async () => {
    expect(await sumsOfBackups({}, 1, 200)).toEqual([total]);
    vi.spyOn(Proposals.prototype, 'pause').mockReturnValue(() => undefined);
    expect(await sumsOfBackups({}, 1, 200)).toEqual(['ERR_NO_QUORUM']);
  });
});

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  /** Calls `strike` when the first leader begins to hold. */
  function atFirstHold(strike: () => unknown): void {
    const { pause } = Proposals.prototype;
    vi.spyOn(Proposals.prototype, 'pause').mockImplementationOnce(function (this: Proposals) {
      void Promise.resolve().then(strike);
      return pause.call(this);
    });
  }

  test('leaders go on after a second when the client dies while they hold', () =>
    simulated({ algorithm }, async (cluster) => {
      await using kv = await Kv.open(cluster);
      await kv.put('key', 0);
      await new Promise<void>((resolve) => {
        atFirstHold(() => cluster.faults.kill('operator').then(resolve));
        void cluster.addClient('operator').backup(new MemoryFileSystem(), '/backup');
      });
      await cluster.sleep(50);
      const beganMs = cluster.clock.nowMs();
      await kv.put('key', 1);
      expect(cluster.clock.nowMs() - beganMs).toBeGreaterThan(700);
      expect(cluster.clock.nowMs() - beganMs).toBeLessThan(1_200);
    }));

  test('what a new leader acknowledges behind the back of one that holds is not left out', () =>
    simulated({ algorithm, tuning: { electionTimeoutMs: [50, 100], heartbeatMs: 10 } }, async (cluster) => {
      const open = (name: string, members: string[]) => cluster.openGroup(name, { stateMachine, members });
      const [first, second] = [await open('first', ['a', 'b', 'c']), await open('second', ['a', 'b', 'c'])];
      const [cutOff, late] = [await cluster.leader('first'), await cluster.leader('second')];
      expect(cutOff).not.toBe(late);
      const operator = cluster.addClient('operator');
      const put = [commandKind.put, 'key', null];
      const disk = new MemoryFileSystem();
      // The one leader holds and is cut off. The other is asked to hold only when both groups have gone on.
      const { ask } = Attempt.prototype;
      let written: Promise<unknown> | undefined;
      const write = async (): Promise<void> => {
        await cluster.sleep(20);
        await cluster.faults.partition([cluster.nodes.filter((node) => node !== cutOff)]);
        await first.propose(put, { timeoutMs });
        await second.propose(put, { timeoutMs });
      };
      vi.spyOn(Attempt.prototype, 'ask').mockImplementation(async function (this: Attempt, ...asked) {
        if (asked[0] === late && asked[1][0] === 'hold') {
          written ??= write();
          await written;
        }
        return ask.apply(this, asked);
      });
      await operator.backup(disk, '/backup', { timeoutMs });
      const [, ofFirst, ofSecond] = (await readManifest(disk, '/backup')).groups.map(
        ({ position }) => position,
      );
      expect([ofFirst, ofSecond]).toEqual([1, 1]);
    }));

  test('groups that are created, moved and removed meanwhile are in it as its catalog says', () =>
    simulated({ algorithm }, async (cluster) => {
      const moving = await cluster.openGroup('moving', { stateMachine, members: ['a'] });
      await cluster.openGroup('leaving', { stateMachine });
      const changes = [
        () => cluster.openGroup('new', { stateMachine, timeoutMs }),
        () => moving.reconfigure({ members: ['b', 'c'] }, { timeoutMs }),
        () => cluster.removeGroup('leaving', { timeoutMs }),
      ];
      const seen: string[] = [];
      for (const change of changes) {
        const disk = new MemoryFileSystem();
        // The change comes after the groups were listed.
        vi.spyOn(Attempt.prototype, 'begin').mockImplementationOnce(async function (this: Attempt, nodes) {
          await change();
          await this.begin(nodes);
        });
        await cluster.addClient('operator').backup(disk, '/backup', { timeoutMs });
        const { groups } = await readManifest(disk, '/backup');
        seen.push(
          groups.flatMap(({ name, epoch }) => (name ? `${name} ${epoch.members.join('')}` : [])).join(),
        );
      }
      expect(seen).toEqual([
        'moving a,leaving abc,new abc',
        'moving bc,leaving abc,new abc',
        'moving bc,new abc',
      ]);
    }));

  test('a group without a quorum is named, holds up no other, and the folder stays empty', () =>
    simulated({ algorithm }, async (cluster) => {
      await cluster.openGroup('lonely', { stateMachine, members: ['c'] });
      await cluster.faults.kill('c');
      const pause = vi.spyOn(Proposals.prototype, 'pause');
      const disk = new MemoryFileSystem();
      await expect(cluster.backup(disk, '/backup')).rejects.toMatchObject({
        code: 'ERR_NO_QUORUM',
        message: expect.stringMatching(/10 attempts have failed.*group lonely/),
      });
      expect(pause).not.toHaveBeenCalled();
      expect(await disk.list('/backup')).toEqual([]);
    }));
});

test('a leader that ends while its snapshot is copied costs an attempt', () =>
  simulated({}, async (cluster) => {
    await using kv = await Kv.open(cluster);
    await kv.put('account/0', total);
    const leader = await cluster.leader(servicesGroupName);
    const disk = new MemoryFileSystem();
    const attempts = new Set<number>();
    await cluster.backup(disk, '/backup', {
      onProgress: ({ phase, attempt }) => {
        if (phase === 'groups' && attempts.add(attempt).size === 1) void cluster.faults.kill(leader);
      },
    });
    expect(attempts.size).toBe(2);
    expect(await sumIn(disk, '/backup')).toBe(total);
    expect((await readManifest(disk, '/backup')).missingNodes).toEqual([leader]);
  }));
