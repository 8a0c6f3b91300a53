// @module-tag slow
// @module-tag nightly
/** Tasks in apps that are started or installed in unusual ways. */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';

const checkout = join(import.meta.dirname, '../../../..');
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-deployments-')));
afterAll(() => rmSync(folder, { recursive: true }));

const app = (task: string): string => `
  import { Cluster } from '@quorate/cluster';
  import { Jobs } from '@quorate/services';
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  cluster.on('warning', ({ message }) => console.log(message));
  const jobs = await Jobs.open(cluster, { heapMiB: 64, timeoutMs: 30_000 });
  console.log(await jobs.run(${task}, ['echo', 49], { retries: 0 }).catch((error) => error.message));
  await cluster.stop();`;

test('an app from standard input with a preloaded module and a heap flag runs tasks, and is warned', () => {
  const flags = ['--max-old-space-size=512', '--import', 'data:text/javascript,', '--input-type=module'];
  const input = app(`new URL('${new URL('../compute/task.mjs', import.meta.url)}')`);
  const { stdout } = spawnSync(process.execPath, flags, {
    input,
    cwd: import.meta.dirname,
    encoding: 'utf8',
  });
  expect(stdout).toMatch(/^heapMiB: 64 has no effect, because --max-old-space-size=512 .*\n49\n$/);
});

test('with a shared node_modules, tasks are named relative to the release, and earlier names still load', () => {
  const [modules, release] = [join(folder, 'shared/node_modules'), join(folder, 'releases/7')];
  for (const name of ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web'])
    cpSync(join(checkout, 'packages', name), join(modules, '@quorate', name), {
      recursive: true,
      filter: (path) =>
        !/\.(map|ts)$/.test(path) && !['src', 'test'].some((part) => path.endsWith(`${name}/${part}`)),
    });
  for (const name of readdirSync(join(checkout, 'node_modules')).filter((one) => one !== '@quorate'))
    symlinkSync(join(checkout, 'node_modules', name), join(modules, name));
  mkdirSync(release, { recursive: true });
  symlinkSync(modules, join(release, 'node_modules'));
  const task =
    "import { defineTask } from '@quorate/services'; export default defineTask(() => Promise.reject('ran'));";
  writeFileSync(join(release, 'task.mjs'), task);
  const former = `
    const { moduleUrlOf } = await import('${modules}/@quorate/services/dist/jobs/module-path.js');
    console.log(moduleUrlOf('../releases/7/task.mjs'));`;
  writeFileSync(join(release, 'main.mjs'), app("new URL('./task.mjs', import.meta.url)") + former);
  const { stdout, stderr } = spawnSync(process.execPath, [join(release, 'main.mjs')], { encoding: 'utf8' });
  expect(stdout + stderr).toBe(`task.mjs has failed after 1 attempt: ran\nfile://${release}/task.mjs\n`);
});
