/**
 * The guide on protocols, followed word for word from an app that has installed the tarball. Needs the npm registry.
 * `npm run test:install` runs it.
 */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { Action, Overview } from '../../packages/cli/src/console/page/messages.ts';
import { App } from './app.ts';
import { edit, guideBlocks } from './protocol-guide.ts';
import { pack } from './sources.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-protocol-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const environment = { NO_COLOR: '1', npm_config_prefer_offline: 'true', npm_config_audit: 'false' };
const app = new App(join(folder, 'app'), [], environment);
const project = new App(join(folder, 'my-protocol'), [], environment);

const [create, testMistake, explore, sim, bench, demo, baseline, compare, hedge, ...otherCommands] =
  guideBlocks('sh');
const [mistake = '', improvement = '', ...otherEdits] = guideBlocks('diff');

async function typed(at: App, block = 'false'): Promise<string> {
  return (await at.run('bash', '-ec', block)).stdout;
}

test('the guide has no block that is not run here', () => {
  expect([...otherCommands, ...otherEdits]).toEqual([]);
});

test('the project installs, compiles and passes the whole suite', async () => {
  app.write('package.json', { private: true });
  await app.run('npm', 'install', await pack(folder));
  const output = await typed(app, create);
  expect(output).toMatch(/✔ liveness: another leads when the leader has crashed[\s\S]* fail 0\n/);
  // From here on, the project has to do without the package that wrote it.
  rmSync(app.folder, { recursive: true });
});

test('the suite catches the mistake', async () => {
  const undo = edit(project, mistake);
  await expect(typed(project, testMistake).finally(undo)).rejects.toThrow(guideBlocks('text')[0]);
});

test('the explorer finds no bug in it', async () => {
  expect(await typed(project, explore)).toContain('my-protocol: schedules passed: 1000,');
});

test('it is simulated beside Raft and Multi-Paxos', async () => {
  expect(await typed(project, sim)).toMatch(/^raft: [\s\S]*^multi-paxos: [\s\S]*^my-protocol: /m);
});

test('it is measured beside them', async () => {
  expect(await typed(project, bench)).toMatch(/raft[\s\S]*multi-paxos[\s\S]*my-protocol/);
  expect(readFileSync(join(project.folder, 'report.html'), 'utf8')).toContain('my-protocol');
});

/** Returns the first line that satisfies `isWanted`, and leaves the later ones for the next call. */
async function nextLine(lines: AsyncIterator<string>, isWanted: (line: string) => boolean): Promise<string> {
  for (let line = await lines.next(); line.done !== true; line = await lines.next())
    if (isWanted(line.value)) return line.value;
  throw new Error('The output ended before the expected line.');
}

const linesOf = (stream: Readable) => createInterface(stream)[Symbol.asyncIterator]();

test('in the demo it survives the loss of its leader, and is swapped for Raft', {
  timeout: 180_000,
}, async () => {
  const child = project.start('bash', '-ec', demo ?? 'false');
  const closed = once(child, 'close');
  onTestFinished(async () => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGINT');
    await closed;
  });
  const printed = await nextLine(linesOf(child.stdout), (line) => line.includes('http://127.0.0.1:'));
  const url = new URL(printed.slice(printed.indexOf('http:')));
  const [stream] = await once(get(new URL('updates', url)), 'response');
  onTestFinished(() => void stream.destroy());
  const updates = linesOf(stream);

  async function until(holds: (overview: Overview) => boolean): Promise<Overview> {
    const overviewOf = (line: string): Overview => JSON.parse(line.slice('data:'.length)).overview;
    return overviewOf(await nextLine(updates, (line) => line.startsWith('data:') && holds(overviewOf(line))));
  }
  async function press(action: Action): Promise<void> {
    const request = { method: 'POST', headers: { origin: url.origin }, body: JSON.stringify(action) };
    const response = await fetch(new URL('action', url), request);
    expect(response.status, await response.text()).toBe(200);
  }
  const checked = ({ demo }: Overview): number => demo?.audit.checked ?? 0;

  const first = await until((now) => now.leader !== undefined && checked(now) > 0);
  expect(first.algorithm).toBe('my-protocol');
  await press({ name: 'kill', target: first.leader ?? '' });
  const elected = await until(({ leader }) => leader !== undefined && leader !== first.leader);
  await until((now) => checked(now) > (elected.demo?.audit.acknowledged ?? 0));
  await press({ name: 'heal' });
  await press({ name: 'swap', target: 'raft' });
  const swapped = await until(({ algorithm }) => algorithm === 'raft');
  const last = await until((now) => checked(now) > (swapped.demo?.audit.acknowledged ?? 0));
  expect(last.demo?.audit).toMatchObject({ lost: 0, duplicated: 0 });
});

test('the improvement passes the suite, and is compared with the baseline', async () => {
  await typed(project, baseline);
  edit(project, improvement);
  // Noise can make a metric look worse, and `compare` then exits with 1.
  const output = await typed(project, `${compare} || [ $? = 1 ]`);
  expect(output).toMatch(/ fail 0\n[\s\S]*before\.json/);
});

test('the installed package runs QuePaxa and a variant of it', async () => {
  expect(await typed(project, hedge)).toContain('quepaxa:hedge=50');
});
