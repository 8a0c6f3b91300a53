// @module-tag slow
/** What only a real process shows of its worker: the life of its threads, and the modules that it shares with the app. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { test } from 'vitest';

async function outputOf(body: string): Promise<object> {
  const program = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { Cluster } from '@quorate/cluster';
    import { Jobs } from '@quorate/services';
    const threads = () => process.report.getReport().workers.length;
    const task = new URL('../compute/task.mjs', '${import.meta.url}');
    const patient = { timeoutMs: 30_000, ttlMs: 60_000 };
    const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
    ${body}
    await cluster.stop();`;
  const options = { cwd: import.meta.dirname, timeout: 55_000 };
  return promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
}

test.concurrent('one idle thread stays for the next job, and ends at close', async ({ expect }) => {
  const output = await outputOf(`
    const jobs = await Jobs.open(cluster, { ...patient, work: ['default'], concurrency: 2 });
    const before = threads();
    const used = await Promise.all(['a', 'b'].map((key) => jobs.run(task, ['sign', { key, durationMs: 1_000 }])));
    await sleep(6_500); // Longer than the lease and the other threads stay.
    while (threads() > before + 1) await sleep(200);
    console.log(used.includes(await jobs.run(task, ['thread'])));
    await jobs.close();
    console.log(threads() - before);`);
  expect(output).toEqual({ stdout: 'true\n0\n', stderr: '' });
});

test.concurrent("threads: false shares the app's modules, and loads CommonJS from a root", async ({
  expect,
}) => {
  const output = await outputOf(`
    const jobs = await Jobs.open(cluster, { ...patient, threads: false });
    (await import(task)).default.run(['count']);
    console.log(await jobs.run(task, ['count']), await jobs.run(task, ['thread']));
    await jobs.close();
    const rooted = await Jobs.open(cluster, { ...patient, threads: false, root: new URL('.', task) });
    console.log(await rooted.run(new URL('../../../../compiled-task.cjs', task), 21));`);
  expect(output).toEqual({ stdout: '2 0\n42\n', stderr: '' });
});
