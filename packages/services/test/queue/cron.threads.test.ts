/** Ambiguous schedules in a cluster that keeps nothing between its starts. */
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';

test('in memory, an ambiguous timing is accepted with a warning', async () => {
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await using jobs = await Jobs.open(cluster, { work: [] });
  await jobs.schedule('report', new URL(import.meta.url), 1, { cron: '0 9 * * *', timezone: 'IST' });
  expect(await jobs.schedules()).toMatchObject([{ timezone: 'IST' }]);
  await expect.poll(() => warnings.join()).toContain('IST is ambiguous');
});
