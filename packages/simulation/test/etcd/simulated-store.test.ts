/** The twin of etcd keeps the promises of `Store`, and its faults do happen. */
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { NodeClock, VirtualTime } from '../../src/cluster/virtual-time.ts';
import { SimulatedEtcd } from '../../src/world/simulated-etcd.ts';
import { type EtcdFaults, noEtcdFaults } from '../../src/world/simulated-store.ts';
import { quotaBytes, type Subject, testStore } from './store-behaviour.ts';

async function withTwin<T>(work: (subject: Subject, etcd: SimulatedEtcd) => Promise<T>): Promise<T> {
  const time = new VirtualTime();
  const etcd = new SimulatedEtcd(time, seededRandom(1));
  etcd.data.quotaBytes = quotaBytes;
  const subject: Subject = {
    prefix: '/app/',
    open: async () => etcd.connect(new NodeClock(time)),
    pause: (ms) => new Promise((resolve) => time.after(ms, resolve)),
    compact: async () => etcd.data.compact(),
    async freeSpace() {
      etcd.data.compact();
      etcd.data.hasAlarm = false;
    },
    async whileDown(during) {
      etcd.isDown = true;
      await during();
      etcd.isDown = false;
    },
  };
  let isOver = false;
  const working = subject.pause(0).then(() => work(subject, etcd));
  void Promise.allSettled([working]).then(() => (isOver = true));
  expect(await time.runUntil(() => isOver)).toBe(true);
  return working;
}

testStore(withTwin);

/** Puts one key 100 times under a single fault, and watches it. */
function underFault(fault: keyof EtcdFaults) {
  return withTwin(async ({ open, pause, prefix }, etcd) => {
    etcd.faults = { ...noEtcdFaults, [fault]: 0.2 };
    const [writer, watcher] = [await open(), await open()];
    const counts = { acknowledged: 0, heard: 0, ended: 0 };
    watcher.watch(
      prefix,
      1,
      () => counts.heard++,
      () => counts.ended++,
    );
    await pause(10_000);
    for (let sent = 0; sent < 100; sent++) {
      const putting = writer.transact([], [{ put: `${prefix}a`, value: Uint8Array.of(sent) }]);
      if (await putting.catch(() => false)) counts.acknowledged++;
    }
    await pause(10_000);
    return { ...counts, applied: etcd.data.get(`${prefix}a`)?.version, kept: etcd.data.history.length };
  });
}

const some = expect.toSatisfy((count: number) => count > 0 && count < 100);
const all = { acknowledged: 100, applied: 100, heard: 100, ended: 0, kept: 100 };

test.each([
  ['loseRequest', { acknowledged: some, applied: some, heard: some, kept: some }],
  ['loseAnswer', { acknowledged: some }],
  ['delay', { acknowledged: some }],
  ['dropChange', { heard: some }],
  ['repeatChange', { heard: expect.toSatisfy((count: number) => count > 100) }],
  ['silenceWatch', { heard: expect.toSatisfy((count: number) => count < 30) }],
  ['compact', { kept: some }],
] as const)('the fault %s has its effect and no other', async (fault, effect) => {
  expect(await underFault(fault)).toEqual({ ...all, ...effect });
});
