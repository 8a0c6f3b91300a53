// @module-tag slow
/** A worker that cannot load a task fails none of its enqueued jobs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';

const patient = { timeoutMs: 60_000 };
const sound = new URL('../compute/task.mjs', import.meta.url);

test('the jobs of a module that throws wait with its error, hold up no others, and run once it loads', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-loads-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const broken = pathToFileURL(join(folder, 'mail.mjs'));
  writeFileSync(broken, "throw new Error('no database');");
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await using jobs = await Jobs.open(cluster, { ...patient, work: ['default'], concurrency: 1 });
  const inputs = Array.from({ length: 50 }, (_, at) => at);
  const ids = await Promise.all(
    inputs.map((at) => jobs.enqueue(broken, ['echo', at], { ...patient, retries: 0 })),
  );
  expect(await jobs.wait(await jobs.enqueue(sound, ['echo', 7], patient))).toBe(7);
  await expect
    .poll(() => jobs.get(ids.at(-1) as string, patient), { timeout: 30_000 })
    .toMatchObject({
      state: 'waiting',
      attempts: 0,
      error: { code: 'ERR_MODULE_INVALID', message: expect.stringContaining('no database') },
    });
  await expect
    .poll(() => warnings.join('\n'), { timeout: 30_000 })
    .toMatch(/mail\.mjs.* 500 ms.*no database/);
  await expect(jobs.run(broken, null)).rejects.toMatchObject({ code: 'ERR_MODULE_INVALID' });

  writeFileSync(broken, `export { default } from '${sound}';`);
  // Other jobs keep the thread in use, so it would never be replaced for being idle.
  await jobs.schedule('busy', sound, ['echo'], { ...patient, everyMs: 200 });
  expect(await Promise.all(ids.map((id) => jobs.wait(id, patient)))).toEqual(inputs);
  expect(await jobs.queues(patient)).toMatchObject([{ failed: 0, failedAttempts: 0 }]);
});
