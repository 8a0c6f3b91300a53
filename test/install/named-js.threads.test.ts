// @module-tag slow
// @module-tag nightly
/** Every kind of module is found as TypeScript when its URL names the compiled file, under vitest and under tsx. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const app = mkdtempSync(join(tmpdir(), 'named-js-'));
afterAll(() => rmSync(app, { recursive: true }));
symlinkSync(join(root, 'node_modules'), join(app, 'node_modules'));

const files = {
  'package.json': '{ "type": "module" }',
  'double.ts': 'export const double = (value: number): number => 2 * value;',
  'protocol.ts': `export { raft as default } from '@quorate/consensus';`,
  'machine.ts': `import { defineStateMachine } from '@quorate/consensus';
    import { double } from './double.js';
    export default defineStateMachine({ version: 1 }, () => ({ apply: double, query() {}, snapshot: () => 0, restore() {} }));`,
  'service.ts': `import { defineServiceActor } from '@quorate/cluster';
    export default defineServiceActor(() => ({ receive: (value: number) => 3 * value }));`,
  'actor.ts': `import { defineActor } from '@quorate/core';
    export default defineActor(() => ({ receive: (value: number) => 4 * value }));`,
  'task.ts': `import { defineTask } from '@quorate/services';
    export default defineTask((value: number) => 5 * value);`,
  'main.ts': `import { Cluster } from '@quorate/cluster';
    import { ActorSystem } from '@quorate/core';
    import { Jobs } from '@quorate/services';
    const url = (name: string) => new URL(name, import.meta.url);
    const patient = { timeoutMs: 50_000 };
    const cluster = await Cluster.start({
      nodes: 1, storage: 'memory', algorithm: url('protocol.js'), stateMachine: url('machine.js'), startTimeoutMs: 50_000,
    });
    const system = await ActorSystem.start({ nodes: ['a'] });
    const answers = [
      await cluster.propose(1, patient),
      await (await cluster.spawn('service', url('service.js'), patient)).at('a').ask(1, patient),
      await (await system.spawn('a/actor', url('actor.js'))).ask(1, patient),
      await (await Jobs.open(cluster, patient)).run(url('task.js'), 1),
    ];
    await Promise.all([cluster.stop(), system.stop()]);
    console.log('answers', answers.join());`,
  'main.test.ts': `import { test } from 'vitest';
    test('main', async () => { await import('./main.js'); }, 100_000);`,
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(app, name), text);

test.each([
  ['tsx', ['node_modules/tsx/dist/cli.mjs', 'main.ts']],
  ['vitest', ['node_modules/vitest/vitest.mjs', 'run', '--no-cache', '--disable-console-intercept']],
])('under %s', { timeout: 120_000 }, (_, words) => {
  const options = { cwd: app, encoding: 'utf8', timeout: 110_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, words, options);
  expect({ status, stdout }, stderr).toEqual({
    status: 0,
    stdout: expect.stringContaining('answers 2,3,4,5'),
  });
});
