/**
 * Three members on Node 20, 22 and 24, as processes on loopback. Needs the npm registry, from which it installs those
 * versions of Node. `npm run test:nodes` runs it.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { installNode } from './sources.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-nodes-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const versions = { a: 20, b: 22, c: 24 } as const;
type Member = keyof typeof versions;
const members = Object.keys(versions) as Member[];
const secret = 'the secret of the test of mixed versions';
const programs = new Map<Member, string>();

beforeAll(async () => {
  for (const member of members) programs.set(member, await installNode(versions[member]));
});

async function freeAddresses(): Promise<Record<string, string>> {
  const servers = members.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
  return Object.fromEntries(members.map((member, at) => [member, `127.0.0.1:${ports[at]}`]));
}

/** A process on the Node of `member`. It runs the functions of `mixed-nodes-process.mjs`, one at a time. */
function processOn(member: Member) {
  const execPath = programs.get(member) as string;
  const child = fork(join(import.meta.dirname, 'mixed-nodes-process.mjs'), { execPath, execArgv: [] });
  const exited = once(child, 'exit');
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
  };
  onTestFinished(kill);
  async function call<Result>(name: string, ...given: readonly unknown[]): Promise<Result> {
    child.send([name, given]);
    const [{ result, error }] = await Promise.race([
      once(child, 'message'),
      exited.then(() => [{ error: { message: 'the process has ended' } }]),
    ]);
    if (error !== undefined) throw Object.assign(new Error(error.message), error);
    return result;
  }
  return { call, kill };
}

async function startMembers(nodes: object, name: string, nodeOf = (member: Member) => member) {
  const started = members.map((member) => ({ member, ...processOn(nodeOf(member)) }));
  await Promise.all(
    started.map(async ({ member, call }) => {
      const storage = { directory: join(folder, name, member) };
      const version = await call('start', { nodes, here: member, secret, storage });
      expect(version).toMatch(new RegExp(`^v${versions[nodeOf(member)]}\\.`));
    }),
  );
  return started;
}

test('the members agree under a leader on each version, and when each replays its data on another', async () => {
  const nodes = await freeAddresses();
  const first = await startMembers(nodes, 'agree');
  const client = processOn('b');
  await client.call('connect', { nodes, secret });
  const messages = new Set<string>();
  const tokens: number[] = [];
  for (const [at, { member, call }] of first.entries()) {
    await call('lead', member);
    const used = await client.call<{ count: number; token: number; message: string }>('use');
    expect(used.count).toBe(at + 1);
    messages.add(used.message);
    tokens.push(used.token);
  }
  expect(messages.size, 'the versions word the error of JSON.parse differently').toBeGreaterThan(1);
  expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
  const agreed = { status: 'ok', failures: [], parsed: [300, 300, 300], count: 3 };
  for (const { call } of first) expect(await call('view')).toEqual(agreed);

  await Promise.all(first.map(({ kill }) => kill()));
  const next = { a: 'b', b: 'c', c: 'a' } as const;
  const second = await startMembers(nodes, 'agree', (member) => next[member]);
  await client.call('use');
  for (const { call } of second)
    expect(await call('view')).toEqual({ ...agreed, parsed: [400, 400, 400], count: 4 });
});

test('a wrong secret gives ERR_NOT_ALLOWED between any two versions', async () => {
  const nodes = await freeAddresses();
  await startMembers(nodes, 'secret');
  for (const dialler of members) {
    const { call } = processOn(dialler);
    for (const member of members) {
      const options = { nodes: [nodes[member]], secret: `not ${secret}` };
      const pair = `from Node ${versions[dialler]} to Node ${versions[member]}`;
      await expect(call('connect', options), pair).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
    }
    await call('connect', { nodes, secret });
  }
});
