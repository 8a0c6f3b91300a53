/** `embed` on etcd. */
import { test } from 'vitest';
import { expectRenamesToBeStopped } from '../../../../test/install/embed/releases.ts';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';

test('a renamed kind is rejected, and an unlisted one is named', async () => {
  await using etcd = await RealEtcd.start();
  await expectRenamesToBeStopped({ storage: { etcd: { endpoints: etcd.endpoints, prefix: '/app' } } });
});
