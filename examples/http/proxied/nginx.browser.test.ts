/** Pages in Chromium, served by two instances behind nginx with its default buffering. Needs nginx and PostgreSQL. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { startMember } from '../../../packages/bench/dist/commands/peers/member-processes.js';
import { freePorts } from '../../../packages/bench/dist/platform/free-ports.js';
import { RealPostgres } from '../../../packages/storage/test/stores/postgres/real-postgres.ts';
import { serveExample, useBrowser } from '../../browse-example.ts';
import { temporaryDirectory } from '../../run-example.ts';
import type { Visitor } from './visitor.ts';

declare const visitor: Visitor;

const visit = useBrowser();
const patiently = { timeout: 60_000, interval: 100 };

/** It serves the page itself, and sends `/api` to the instances in turn. @returns its URL */
async function startNginx(port: number, instances: readonly number[]): Promise<string> {
  const folder = temporaryDirectory();
  const entryPoints = [join(import.meta.dirname, 'visitor.ts')];
  buildSync({ entryPoints, bundle: true, globalName: 'script', outdir: folder });
  const start = '<script>const visitor = script.visitorOf(location.hash.slice(1));</script>';
  writeFileSync(join(folder, 'index.html'), `<!doctype html><script src="visitor.js"></script>${start}`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  // Without `max_fails=0`, each lost answer would take its instance out for ten seconds.
  const configuration = `
    daemon off; master_process off; pid pid; error_log stderr notice; events {}
    http {
      access_log off; ${temporary.map((name) => `${name}_temp_path temporary;`).join(' ')}
      upstream app { ${instances.map((one) => `server 127.0.0.1:${one} max_fails=0;`).join(' ')} }
      server { listen 127.0.0.1:${port}; root .; location /api/ { proxy_pass http://app; } }
    }`;
  writeFileSync(join(folder, 'nginx.conf'), configuration);
  const env = { PATH: `${process.env['PATH']}:/usr/sbin` };
  const nginx = startMember(
    { name: 'nginx', command: 'nginx', env, readyText: 'event method' },
    { clientUrl: `http://127.0.0.1:${port}`, args: ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'] },
  );
  onTestFinished(() => nginx.stop());
  await nginx.ready;
  return nginx.clientUrl;
}

async function startSite(place: string, env = {}) {
  const [port = 0, ...ports] = await freePorts(3);
  const serve = (at: number) => serveExample('http/proxied', place, String(ports[at]), env);
  // The first to start owns a shared directory.
  const instances = [await serve(0), await serve(1)] as const;
  const url = await startNginx(port, ports);
  async function open(name: string) {
    const page = await visit(`${url}/#${name}`);
    const seen = () => page.evaluate(() => visitor.seen);
    // A stream that nginx held back would deliver nothing until the client gave up on it after 25 s.
    await expect.poll(seen, { ...patiently, timeout: 20_000 }).toMatchObject({ status: 'live' });
    return {
      name,
      seen,
      start: (changesInstance: boolean) => page.evaluate((does) => visitor.start(does), changesInstance),
      stop: () => page.evaluate(() => visitor.stop()),
    };
  }
  return { url, instances, serve, open };
}

type Tab = Awaited<ReturnType<Awaited<ReturnType<typeof startSite>>['open']>>;

/** Waits until each page has made 15 more calls, of which one has lost its answer, and has seen them. */
async function expectProgress(tabs: readonly Tab[]): Promise<void> {
  const progress = tabs.map(async ({ name, seen }) => {
    const mark = `${name} ${(await seen()).positions.length + 15}`;
    await expect.poll(async () => (await seen()).marks, patiently).toContain(mark);
  });
  await Promise.all(progress);
}

/** The tape has exactly the confirmed calls, each at its confirmed position, and every page comes to show it. */
async function expectEachCallOnce(url: string, tabs: readonly Tab[]): Promise<void> {
  await Promise.all(tabs.map((tab) => tab.stop()));
  const confirmed: string[] = [];
  for (const { name, seen } of tabs) {
    const { positions, answersLost } = await seen();
    for (const [call, position] of positions.entries()) confirmed[position - 1] = `${name} ${call}`;
    expect(confirmed.filter((mark) => mark.startsWith(name))).toEqual(
      positions.map((_, at) => `${name} ${at}`),
    );
    expect(answersLost).toBeGreaterThan(0);
  }
  expect(await (await fetch(`${url}/api/tape/one`)).json()).toEqual(confirmed);
  for (const { seen } of tabs) {
    await expect.poll(seen, patiently).toMatchObject({ status: 'live', marks: confirmed });
    expect((await seen()).viewsThatWentBack).toBe(0);
  }
}

test.each(['a shared directory', 'rows'])(
  'on %s, SIGKILL, SIGTERM and lost answers neither lose nor double a call, and no view goes back',
  async (storage) => {
    const postgres = storage === 'rows' ? await RealPostgres.start() : undefined;
    onTestFinished(() => postgres?.stop());
    const { url, instances, serve, open } = await startSite(postgres?.url ?? temporaryDirectory());
    const [steady, restless] = [await open('steady'), await open('restless')];
    const tabs = [steady, restless];
    await Promise.all([steady.start(false), restless.start(true)]);
    await expectProgress(tabs);

    await instances[0].end('SIGKILL');
    await expectProgress(tabs);
    await serve(0);
    await expectProgress(tabs);

    // This one now has the stream of the steady page, and owns the directory.
    expect(await instances[1].end('SIGTERM')).toBe(0);
    await expectProgress(tabs);
    await expectEachCallOnce(url, tabs);
  },
);

test('during an outage of the database, calls get 503 or 504, and the page shows that it is not live', async () => {
  const streamMs = 2_000;
  const postgres = await RealPostgres.start();
  onTestFinished(() => postgres.stop());
  const { url, open } = await startSite(postgres.url, { STREAM_MS: String(streamMs) });
  const tab = await open('steady');
  await tab.start(false);
  await expectProgress([tab]);

  await postgres.crash();
  const notLive = expect
    .poll(tab.seen, { ...patiently, timeout: streamMs + 10_000 })
    .toMatchObject({ status: 'connecting' });
  // Two calls reach both instances. They go to another tape, because their outcome may be unknown.
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '"lost"' };
  const [answers] = await Promise.all([
    Promise.all([1, 2].map(() => fetch(`${url}/api/tape/other/add`, request))),
    notLive,
  ]);
  for (const { status, headers } of answers) {
    expect(status).toBeOneOf([503, 504]);
    expect(headers.get('content-type')).toBe('application/problem+json');
  }
  await expect.poll(async () => (await tab.seen()).statuses.at(-1), patiently).toBeOneOf([503, 504]);
  expect(await tab.seen()).toMatchObject({ status: 'connecting', viewsThatWentBack: 0 });

  await postgres.restart();
  await expectProgress([tab]);
  await expectEachCallOnce(url, [tab]);
});
