// @module-tag slow
// @module-tag nightly
/**
 * The shell blocks of the guide on several machines, of the runbook and of the page on members, run by bash against
 * `quorate serve` processes on loopback. Each is named by its first line; `test/repository/documents.test.ts` finds those left out.
 */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Files, Kv } from '@quorate/services';
import { expect, test, vi } from 'vitest';
import { shellBlocks } from '../../../test/repository/shell-blocks.ts';
import { Folder, freeAddresses, get, patient, type Run } from './command.ts';

const root = join(import.meta.dirname, '../../..');
const slowly = { timeoutMs: 90_000 };
const seldom = { ...patient, interval: 1_000 };

/** A folder for each machine, with the configuration of the guide on ports of its own. */
class Machines {
  readonly folder = new Folder();
  readonly nodes: Record<string, string> = {};
  readonly http: Record<string, string> = {};
  readonly #running = new Map<string, Run>();

  path(name: string): string {
    return join(this.folder.path, name);
  }

  configure(name: string, address: string, http: string): void {
    [this.nodes[name], this.http[name]] = [address, http];
    for (const [one, own] of Object.entries(this.http)) {
      const config = {
        nodes: this.nodes,
        secretFile: '../a/secret',
        storage: { directory: './data' },
        http: own,
      };
      this.folder.write(`${one}/quorate.json`, config);
    }
  }

  /** Runs a block on a machine. @param typed is entered on a terminal; without it there is none */
  sh(name: string, firstLine: string, typed?: string): Promise<{ code: unknown; text: string }> {
    const functions = `quorate() { '${process.execPath}' '${root}/packages/cli/bin/quorate.js' "$@"; }; npx() { shift; "$@"; }`;
    const block = blockOf(firstLine).replaceAll('127.0.0.1:7401', this.http[name] ?? '');
    this.folder.write('block.sh', `set -eo pipefail\n${functions}\n${block}`);
    const line = typed === undefined ? 'bash ../block.sh' : `script -qec 'bash ../block.sh' /dev/null`;
    const env = { ...process.env, QUORATE_HERE: '', QUORATE_SECRET: '', no_proxy: '127.0.0.1' };
    return new Promise((resolve) => {
      const child = execFile('sh', ['-c', line], { cwd: this.path(name), env }, (error, stdout, stderr) =>
        resolve({ code: error?.code ?? 0, text: (stdout + stderr).replaceAll(/[ \r]+/g, ' ') }),
      );
      child.stdout?.on(
        'data',
        (chunk: string) => chunk.includes('Type "yes"') && child.stdin?.write(`${typed}\n`),
      );
    });
  }

  async ok(name: string, firstLine: string, typed?: string): Promise<string> {
    const { code, text } = await this.sh(name, firstLine, typed);
    expect(code, text).toBe(0);
    return text;
  }

  /** Runs a block that starts a member, for the member of this name. */
  async serve(name: string, firstLine: string, until: RegExp): Promise<void> {
    const line = blockOf(firstLine).replace(
      /^npx --no quorate (serve) (\S+) --here \w.*\n$/,
      `$1 ${name}/$2 --here ${name}`,
    );
    const run = this.folder.start(line);
    this.#running.set(name, run);
    await run.logged(until);
  }

  async kill(...names: string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#running.get(name)?.end('SIGKILL')));
  }

  connect(): Promise<Cluster> {
    return Cluster.connect({
      nodes: this.nodes,
      secret: readFileSync(this.path('a/secret'), 'utf8'),
      ...slowly,
    });
  }
}

function blockOf(firstLine: string): string {
  const found = shellBlocks().find((block) => block.startsWith(`${firstLine}\n`));
  if (found === undefined) throw new Error(`the manual has no block that begins with ${firstLine}`);
  return found;
}

const start = 'npx --no quorate serve quorate.json --here a   # b and c on the other machines';
const startEmpty = 'npx --no quorate serve quorate.json --here c';
const learning = /no vote|learner/;

test('an operator follows the manual, from one process to the loss of a majority', {
  timeout: 900_000,
}, async () => {
  const machines = new Machines();
  const { folder } = machines;
  const addresses = await freeAddresses(8);
  const add = (name: string) => machines.configure(name, addresses.pop() ?? '', addresses.pop() ?? '');
  const healthy = (members: string) =>
    vi.waitFor(async () => {
      expect(await machines.ok('a', 'npx --no quorate status')).toMatch(
        new RegExp(`^Health ok\n.*\n.* on ${members}\n`),
      );
    }, seldom);
  const names = ['a', 'b', 'c'];
  for (const name of names) add(name);
  await machines.ok('a', '(umask 077; npx --no quorate secret > secret)');
  expect(await machines.ok('a', 'npx --no quorate secret --client secret')).toMatch(/^\S{32,}\n$/);

  const alone = await Cluster.start({ nodes: 3, storage: { directory: machines.path('a/data') } });
  await (await Kv.open(alone, slowly)).put('kept', 1, slowly);
  await (await Files.open(alone, slowly)).writeFile('/kept', 'bytes', slowly);
  await alone.stop();
  await machines.ok('a', 'npx --no quorate split ./data ./out');
  expect(await folder.run('serve a/quorate.json --here a')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/was\s+split/),
  });
  rmSync(machines.path('a/data'), { recursive: true });
  for (const name of names) renameSync(machines.path(`a/out/${name}`), machines.path(`${name}/data`));
  await Promise.all(names.map((name) => machines.serve(name, start, /^ready/)));

  await machines.ok('a', 'npx --no quorate backup ./friday');
  await machines.ok('a', 'npx --no quorate restore ./friday ./restored');
  expect(readdirSync(machines.path('a/members'))).toEqual(names);

  // A full disk, and a slow follower.
  expect(await machines.ok('b', 'df -h data')).toContain('data/b/log');
  expect(await machines.ok('b', 'npx --no quorate transfer a')).toBe('a is the leader.\n');
  expect(await machines.ok('b', 'npx --no quorate transfer --away c')).toContain('c leads no group.');
  const alerts = readFileSync(join(root, 'deploy/prometheus/alerts.yaml'), 'utf8');
  await vi.waitFor(async () => {
    expect(await machines.ok('b', 'curl -s http://127.0.0.1:7401/ready')).toContain(
      'unapplied_bytes{node="b"}',
    );
    const [, metrics] = await get(machines.http['b'] ?? '', '/metrics');
    const offered = metrics.match(/(?<=^# TYPE )quorate_\w+/gm);
    expect(offered).toEqual(expect.arrayContaining([...new Set(alerts.match(/quorate_\w+/g))]));
    expect(metrics).toMatch(/^quorate_available 1$[\s\S]*^quorate_ready 1$/m);
  }, seldom);

  // A diverged replica, which is then replaced like a lost machine.
  await machines.ok('a', 'npx --no quorate backup ./before-repair');
  await machines.kill('c');
  await machines.ok('c', 'mv data data.diverged');
  await machines.serve('c', startEmpty, learning);
  expect((await get(machines.http['c'] ?? '', '/metrics'))[1]).toContain('quorate_ready 0\n');
  await machines.ok('a', 'npx --no quorate replace c');
  await healthy('a, b, c');

  // No quorum.
  await machines.kill('b', 'c');
  expect((await get(machines.http['a'] ?? '', '/metrics'))[1]).toContain('quorate_available 0\n');
  await machines.kill('a');
  await machines.ok('a', 'npx --no quorate inspect ./data');
  const recover = 'npx --no quorate recover ./data ./recovered';
  expect(await machines.sh('a', recover)).toMatchObject({
    code: 2,
    text: expect.stringMatching(/Dropped b, c[\s\S]*confirm\s+with\s+--yes/),
  });
  expect(await machines.sh('a', recover, 'no')).toMatchObject({
    code: 1,
    text: expect.stringMatching(/nothing was changed/),
  });
  expect(existsSync(machines.path('a/recovered/cluster.json'))).toBe(false);
  expect(await machines.ok('a', recover, 'yes')).toMatch(
    /Files none is missing[\s\S]*with the one\s+member a/,
  );
  await machines.ok('a', 'mv data data.retired && mv recovered data');
  await machines.serve('a', start, /^ready/);
  for (const name of ['b', 'c']) rmSync(machines.path(`${name}/data`), { recursive: true });
  add('d');
  await Promise.all(['b', 'c', 'd'].map((name) => machines.serve(name, startEmpty, /^(ready|waiting)/)));
  expect(await machines.ok('a', 'npx --no quorate members a,b,c')).not.toContain('can be stopped now');

  expect(await machines.sh('a', 'quorate members a,b,d', 'no')).toEqual({
    code: 1,
    text: expect.stringMatching(/To remove c[\s\S]*nothing was changed/),
  });
  expect(await machines.ok('a', 'quorate members a,b,d', 'yes')).toContain('Removed c');
  await machines.kill('c');
  await machines.ok('a', 'quorate replace b');
  await healthy('a, b, d');
  await using client = await machines.connect();
  expect((await (await Kv.open(client, slowly)).get('kept', slowly))?.value).toBe(1);
  expect(String(await (await Files.open(client, slowly)).readFile('/kept', slowly))).toBe('bytes');
});
