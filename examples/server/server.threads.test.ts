// @module-tag slow
// @module-tag rotating
/** The server, as its clients, its monitor and its process manager use it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { pino } from 'pino';
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';
import { kvServer } from './server.ts';

interface Family {
  readonly name: string;
  readonly type: string;
  readonly metrics: readonly { value?: string; count?: string; labels?: Record<string, string> }[];
}
const parsePrometheus: (text: string) => Family[] = createRequire(import.meta.url)(
  'parse-prometheus-text-format',
);

const main = fileURLToPath(new URL('../dist/server/main.js', import.meta.url));
const patient = { timeout: 30_000, interval: 10 };

const put = (url: string, body: string): Promise<Response> =>
  fetch(url, { method: 'PUT', body, headers: { 'content-type': 'application/json' } });

/** Writes new keys over eight connections, until it is ended or the server is gone. */
function startLoad(origin: string) {
  const acknowledged: string[] = [];
  let isEnded = false;
  let count = 0;
  const lanes = Array.from({ length: 8 }, async () => {
    while (!isEnded) {
      const key = `load/${count++}`;
      const response = await put(`${origin}/keys/${key}`, JSON.stringify(key)).catch(() => undefined);
      if (response === undefined) return;
      if (response.status === 200) acknowledged.push(key);
      await response.text().catch(() => undefined);
    }
  });
  return {
    async more(writes: number): Promise<void> {
      const wanted = acknowledged.length + writes;
      await vi.waitUntil(() => acknowledged.length >= wanted, patient);
    },
    async end(): Promise<string[]> {
      isEnded = true;
      await Promise.all(lanes);
      return acknowledged;
    },
  };
}

async function keysIn(kv: Kv): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key, value } of kv.list('load/')) if (key === value) keys.push(key);
  return keys;
}

test('its leader is killed under load: no acknowledged write is lost, and health, metrics and log tell of it', async () => {
  const lines: object[] = [];
  const log = pino({ level: 'debug' }, { write: (line) => void lines.push(JSON.parse(line)) });
  await using cluster = await Cluster.start({ storage: { directory: temporaryDirectory() }, log });
  await using kv = await Kv.open(cluster, { timeoutMs: 30_000 });
  const server = kvServer(cluster, kv, pino({ level: 'silent' }));
  onTestFinished(() => server.close());
  const origin = await server.listen({ host: '127.0.0.1', port: 0 });
  const answer = async (asked: Promise<Response>) => [(await asked).status, await (await asked).json()];
  const health = () => answer(fetch(`${origin}/health`));

  const color = `${origin}/keys/config/color`;
  expect(await answer(put(color, '"green"'))).toEqual([200, { revision: expect.any(Number) }]);
  expect(await answer(fetch(color))).toMatchObject([200, { key: 'config/color', value: 'green' }]);
  expect(await answer(put(`${color}?ifRevision=0`, '1'))).toMatchObject([409, { code: 'ERR_CONFLICT' }]);
  expect(await answer(put(`${origin}/keys/`, '1'))).toMatchObject([400, { code: 'ERR_OPTION_INVALID' }]);
  expect((await put(color, '{')).status).toBe(400);
  expect(await answer(fetch(color, { method: 'PUT' }))).toMatchObject([400, { code: 'ERR_VALUE_INVALID' }]);
  expect((await put(`${color}?ifrevision=0`, '1')).status).toBe(400);
  expect(await answer(fetch(color, { method: 'DELETE' }))).toEqual([200, { existed: true }]);
  expect(await answer(fetch(color))).toMatchObject([404, { code: 'ERR_NOT_FOUND' }]);
  await expect.poll(health, patient).toMatchObject([200, { status: 'ok', problems: [] }]);

  const load = startLoad(origin);
  await load.more(100);
  // The keys are in a named group, which has a leader of its own.
  const leaders = lines as { event: string; node: string; groupName?: string }[];
  const leader = leaders.findLast(({ event, groupName }) => event === 'leader' && groupName)?.node as string;
  await cluster.faults.kill(leader);
  await load.more(100);
  const acknowledged = await load.end();
  expect(await keysIn(kv)).toEqual(expect.arrayContaining(acknowledged));
  const degraded = { status: 'degraded', problems: [`node ${leader} is down (killed)`] };
  await expect.poll(health, patient).toMatchObject([200, degraded]);
  expect(lines).toContainEqual(
    expect.objectContaining({ level: 30, event: 'node-down', msg: `node ${leader} is down: killed` }),
  );

  const text = await (await fetch(`${origin}/metrics`)).text();
  const line = /^(# (HELP|TYPE) \w+ .+|\w+(\{\w+="[\w.]+"(,\w+="[\w.]+")*\})? (NaN|[\d.]+(e-\d+)?))\n/gm;
  expect(text.replaceAll(line, '')).toBe('');
  const families = new Map(parsePrometheus(text).map((family) => [family.name, family]));
  expect(families.size).toBe(text.match(/^# TYPE/gm)?.length);
  const first = (name: string) => families.get(`quorate_${name}`)?.metrics[0];
  expect(Number(first('commands_total')?.value)).toBeGreaterThanOrEqual(acknowledged.length);
  expect(first('command_duration_seconds')?.count).toBe(first('commands_total')?.value);
  expect(Number(first('elections_total')?.value)).toBeGreaterThanOrEqual(3);
  expect(families.get('quorate_node_up')?.metrics).toContainEqual({ labels: { node: leader }, value: '0' });

  await cluster.faults.kill(leader === 'a' ? 'b' : 'a');
  expect(await health()).toMatchObject([503, { status: 'unavailable' }]);
  await cluster.stop();
  expect(await answer(put(color, '1'))).toMatchObject([503, { code: 'ERR_STOPPED' }]);
});

test('on SIGTERM under load it ends by itself, frees its directory, and has every write that it acknowledged', async () => {
  const directory = temporaryDirectory();
  const app = spawn(process.execPath, [main, directory, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void app.kill('SIGKILL'));
  const messages: string[] = [];
  createInterface(app.stdout).on('line', (line) => messages.push(JSON.parse(line).msg));
  const origin = await vi.waitUntil(() => /http:\/\/127\.0\.0\.1:\d+/.exec(messages.join())?.[0], patient);
  const load = startLoad(origin);
  await load.more(100);
  app.kill('SIGTERM');
  expect(await once(app, 'close')).toEqual([0, null]);
  const acknowledged = await load.end();
  expect(messages).toContain('shutting down');
  expect(messages).not.toContain('a call has failed');

  await using cluster = await Cluster.start({ storage: { directory } });
  await using kv = await Kv.open(cluster, { timeoutMs: 30_000 });
  expect((await keysIn(kv)).sort()).toEqual(acknowledged.sort());
});
