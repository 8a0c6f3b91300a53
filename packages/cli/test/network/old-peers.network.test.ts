/** Real processes of the release before the oldest peer are refused with the way out, and their data stays theirs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, type TestContext, test } from 'vitest';
import { freeAddresses } from '../command.ts';
import { buildRelease, previous, withoutHistory, workingTree } from './previous-release.ts';

/** Release 0.8.0. */
const tooOld = { commit: '523543b7' };
const script = join(import.meta.dirname, 'one-start.mjs');

const refusalOf = (who: string) => ({
  code: 'ERR_INCOMPATIBLE',
  message: expect.stringMatching(
    `${who} runs a release of Quorate before .* Update every process to ${previous.name} first, or stop all old`,
  ),
});

async function prepare({ skip }: Pick<TestContext, 'skip'>) {
  const old = (await buildRelease(tooOld)) ?? skip(withoutHistory);
  const folder = mkdtempSync(join(tmpdir(), 'quorate-old-peers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { old, folder };
}

async function run(build: string, method: 'start' | 'connect', options: object) {
  const child = spawn(process.execPath, [script, build, method, JSON.stringify(options)], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), exited]);
  return {
    outcome: JSON.parse(line),
    async stop(): Promise<void> {
      child.stdin.end();
      await exited;
    },
  };
}

test('a member does not start beside old members, and the old release still opens its data', async ({
  skip,
}) => {
  const { old, folder } = await prepare({ skip });
  const [a, b, c] = await freeAddresses(3);
  const shared = { nodes: { a, b, c }, secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79' };
  const start = (build: string, here: string) =>
    run(build, 'start', { ...shared, here, storage: { directory: join(folder, here) } });
  const [first, second, third] = await Promise.all([start(old, 'a'), start(old, 'b'), start(old, 'c')]);

  await first.stop();
  expect((await start(workingTree, 'a')).outcome).toEqual(refusalOf('member [bc]'));
  expect((await run(workingTree, 'connect', shared)).outcome).toEqual(refusalOf('member [bc]'));
  // From here on, a quorum needs the data that the new release has opened.
  await second.stop();
  const again = await start(old, 'a');
  expect(again.outcome).toEqual({ starts: 4 });

  await Promise.all([again.stop(), third.stop()]);
  await Promise.all(['a', 'b', 'c'].map((here) => start(workingTree, here)));
  expect((await run(old, 'connect', shared)).outcome).toEqual(refusalOf('the client \\S+'));
  expect((await run(workingTree, 'connect', shared)).outcome).toEqual({ starts: 8 });
});

test('neither an old owner nor an old guest shares a directory with this release', async ({ skip }) => {
  const { old, folder } = await prepare({ skip });
  const start = (build: string) => run(build, 'start', { storage: { directory: folder, shared: true } });

  const owner = await start(old);
  expect((await start(workingTree)).outcome).toEqual(refusalOf('the owner of the directory'));
  await owner.stop();
  const again = await start(old);
  expect(again.outcome).toEqual({ starts: 2 });

  await again.stop();
  expect((await start(workingTree)).outcome).toEqual({ starts: 3 });
  expect((await start(old)).outcome).toEqual(refusalOf('the guest \\S+'));
});
