// @module-tag slow
/** Work that meets a lack of file descriptors continues when that is over. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { afterAll, expect, test } from 'vitest';

const patient = { timeoutMs: 30_000 };
const folder = mkdtempSync(join(tmpdir(), 'quorate-shortage-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A module whose first import in the process fails as if no descriptor were free. */
function unreadableOnce(name: string, original: string): URL {
  const path = join(folder, `${name}.mjs`);
  const source = `
    import { mkdirSync } from 'node:fs';
    export { default } from '${new URL(original, import.meta.url)}';
    if (mkdirSync(${JSON.stringify(`${path}.tried`)}, { recursive: true }) !== undefined)
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });`;
  writeFileSync(path, source);
  return pathToFileURL(path);
}

test('a task whose module could not be read does not use up an attempt', async () => {
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const jobs = await Jobs.open(cluster, patient);
  const task = unreadableOnce('task', '../compute/task.mjs');
  expect(await jobs.run(task, ['echo', 49], { ...patient, retries: 0 })).toBe(49);
});

test('a node that could not read a module fails its actor, is reported with the cause, and is restarted', async () => {
  const storage = { directory: join(folder, 'restarted') };
  await using cluster = await Cluster.start({ nodes: 1, storage, restart: { delayMs: 0 } });
  const deaths: unknown[] = [];
  cluster.on('warning', () => undefined);
  cluster.on('node-down', (death) => deaths.push(death));
  const stateMachine = unreadableOnce('ledger', '../../../cluster/test/machines/ledger.mjs');
  const group = await cluster.openGroup('ledger', { ...patient, stateMachine });
  await group.propose('one', patient);
  expect(deaths).toEqual([{ node: 'a', reason: 'error', error: expect.stringContaining('EMFILE') }]);
});

test.skipIf(process.platform === 'win32')(
  'the log, a job, a long write and a new group wait for descriptors, and the health says why',
  { tags: ['slow'] },
  async () => {
    const app = [process.execPath, join(import.meta.dirname, 'starved-app.mjs'), join(folder, 'starved')];
    const { stdout } = await promisify(execFile)('sh', ['-c', 'ulimit -n 256; exec "$@"', 'sh', ...app]);
    expect(JSON.parse(stdout)).toEqual({
      problems: expect.arrayContaining([
        expect.stringContaining('node a is out of file descriptors (EMFILE'),
      ]),
      result: 49,
      rows: [{ total: 5_000_050_000 }],
      length: 40_000,
      deaths: [],
    });
  },
);

test.skipIf(process.platform === 'win32')(
  "a state machine can be opened after its import in the app's thread has lacked descriptors",
  { tags: ['slow'] },
  async () => {
    const app = [process.execPath, join(import.meta.dirname, 'importing-app.mjs'), join(folder, 'importing')];
    const { stdout } = await promisify(execFile)('sh', ['-c', 'ulimit -n 256; exec "$@"', 'sh', ...app]);
    expect(stdout).toBe('opened\n');
  },
);
