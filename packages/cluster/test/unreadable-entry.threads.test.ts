/** From Node 22 on a thread may read files that its process may not. So this is part of `npm test`, which CI runs on Node 20. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test.skipIf(process.allowedNodeEnvironmentFlags.has('--permission'))(
  'without --allow-fs-read for a file that only the nodes need, the error names it, and the process ends by itself',
  async () => {
    const root = join(import.meta.dirname, '../../..');
    const core = join(root, 'packages/core/dist');
    const entry = join(core, 'thread/worker-entry.js');
    const allowed = [
      ...readdirSync(core, { recursive: true, encoding: 'utf8' })
        .map((name) => join(core, name))
        .filter((path) => path.endsWith('.js') && path !== entry),
      ...['package.json', 'msgpackr-copy.cjs'].map((name) => join(core, '..', name)),
      ...['package.json', 'node_modules/*'].map((name) => join(root, name)),
      ...['storage', 'consensus', 'cluster'].map((name) => join(root, 'packages', name, '*')),
    ];
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [
        '--experimental-permission',
        '--no-warnings',
        '--allow-worker',
        ...allowed.map((path) => `--allow-fs-read=${path}`),
        join(import.meta.dirname, 'processes/fail-to-start.mjs'),
      ],
      { timeout: 60_000 },
    );
    expect(stdout).toBe(
      `ERR_STOPPED node a is down: error: the process was started with --permission, and --allow-fs-read=${entry} is missing\n`,
    );
  },
);
