// @module-tag slow
/** What the app preloads also runs in the threads of tasks. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { Children } from '../processes/child.ts';

const app = `
  import { Cluster } from '@quorate/cluster';
  import { Jobs } from '@quorate/services';
  const task = new URL(${JSON.stringify(new URL('../compute/task.mjs', import.meta.url))});
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const jobs = await Jobs.open(cluster, { concurrency: 1, timeoutMs: 30_000 });
  for (const behavior of ['required', 'forgetToAwait', 'throwLater'])
    console.log(await jobs.run(task, [behavior], { timeoutMs: 30_000, retries: 0 }).catch(String));
  await cluster.stop();`;

test.for(['--require', '--import'])(
  'an uncaught error fails its attempt although a reporter from %s listens for it',
  async (flag, { onTestFinished }) => {
    const reporter = join(new Children(onTestFinished).folder, 'reporter.cjs');
    writeFileSync(
      reporter,
      "for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, () => {});" +
        'process.setUncaughtExceptionCaptureCallback(() => {});',
    );
    const flags = [flag, reporter, '--input-type=module', '--eval', app];
    const { stdout } = await promisify(execFile)(process.execPath, flags);
    expect(stdout).toMatch(/reporter\.cjs.*not awaited.*from a timer/s);
  },
);
