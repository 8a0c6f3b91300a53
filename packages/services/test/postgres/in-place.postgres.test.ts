/** After an update in place, a running instance of the previous release starts its next thread from the new files. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import {
  buildRelease,
  previous,
  withoutHistory,
  workingTree,
} from '../../../cli/test/network/previous-release.ts';
import { installRelease } from '../../../cli/test/network/releases.ts';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Children } from '../processes/child.ts';

const probe = `
  import { threadId } from 'node:worker_threads';
  import { defineServiceActor } from 'quorate';
  export default defineServiceActor(({ cluster }) => ({
    receive: (order) => (order === 'exit' ? process.exit(1) : { id: threadId, leaseSlackMs: cluster.leaseSlackMs }),
  }));`;

function install(build: string, folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  installRelease(build, folder);
  writeFileSync(join(folder, 'probe.mjs'), probe);
}

test('a node that restarts from the new files keeps the margin of leases on a store', {
  timeout: 900_000,
}, async ({ skip, onTestFinished }) => {
  const release = (await buildRelease(previous)) ?? skip(withoutHistory);
  await using server = await RealPostgres.start();
  const folder = join(new Children(onTestFinished).folder, 'quorate');
  install(release, folder);
  const options = JSON.stringify({ storage: { postgres: server.newPrefix() } });
  const child = spawn(process.execPath, [join(import.meta.dirname, 'in-place.mjs'), folder, options], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextSlackMs = async (): Promise<number> => JSON.parse((await lines.next()).value).leaseSlackMs;

  expect(await nextSlackMs()).toBeGreaterThan(0);
  install(workingTree, folder);
  child.stdin.end('\n');
  expect(await nextSlackMs()).toBeGreaterThan(0);
  expect(await exited).toEqual([0, null]);
});
