/** The heap of an instance on etcd has the same guard as that of a member. */
import { test } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { Children } from '../processes/child.ts';
import { expectWayOutOfFullHeap } from '../processes/full-heap.ts';

test('keys are rejected in time, and can be deleted after a kill', { timeout: 240_000 }, async ({
  onTestFinished,
}) => {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  await expectWayOutOfFullHeap(new Children(onTestFinished), 'keys', { storage: { etcd: etcd.newPrefix() } });
});
