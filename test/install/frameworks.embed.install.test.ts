/**
 * Each section of the guide on frameworks, followed in an empty folder: its blocks of code and its scripts run with the
 * tarball on Node 24. Needs Linux, PostgreSQL, etcd and the npm registry. `-t Nuxt` selects a framework.
 */
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { RealEtcd } from '../../packages/storage/test/stores/etcd/real-etcd.ts';
import type { App } from './app.ts';
import { blockOf, scriptsOf, writeProject, writeShared } from './frameworks/guide.ts';
import { testMiddleware, writeMiddleware } from './frameworks/middleware.ts';
import { middlewareOf } from './frameworks/middleware-table.ts';
import { testPages } from './frameworks/pages.ts';
import { expectNoServerCode, writePage } from './frameworks/published.ts';
import { testRecovery } from './frameworks/recovery.ts';
import { patiently, Server } from './frameworks/server.ts';
import { type Framework, frameworks, sharedFiles } from './frameworks/table.ts';
import { beforeRenewal, follow, say, stateOf, watch } from './frameworks/visitor.ts';
import { npmInstall, Workshop } from './frameworks/workshop.ts';
import type { Usage } from './processes.ts';

/** After this time, the guide's timer and job are due. */
const delayMs = 5_000;
const { QUORATE_EDITS = '50' } = process.env;
const edits = Number(QUORATE_EDITS);

const workshop = new Workshop();

async function create(framework: Framework): Promise<App> {
  const app = workshop.app(framework.name.toLowerCase().replace(' ', '-'));
  writeProject(app, framework, {
    ...middlewareOf(framework).packages,
    quorate: `file:${workshop.tarball}`,
    pg: '8',
  });
  await app.run('npm', ...npmInstall);
  return app;
}

/** Removes each name as often as `others` has it. Both are sorted. */
function without(names: readonly string[], others: readonly string[]): string[] {
  return names.filter((name, at) => at - names.indexOf(name) >= others.filter((one) => one === name).length);
}

describe.each(frameworks.map((framework) => [framework.name, framework] as const))('%s', (_, framework) => {
  const scripts = scriptsOf(framework.name);
  let app: App;
  beforeAll(async () => {
    app = await create(framework);
  });

  describe('in development', () => {
    function edit(name: string, before: string, after: string): void {
      expect(blockOf(name)).toContain(before);
      writeShared(app, framework, name, (code) => code.replace(before, after));
    }
    const editActor = (suffix: string): void =>
      edit('actors/room.ts', 'tidy(text)', `tidy(text) + '${suffix}'`);

    async function serve(): Promise<Server> {
      onTestFinished(() => {
        for (const name of sharedFiles) writeShared(app, framework, name);
      });
      const server = await Server.start(app, `${scripts.dev} ${framework.devFlags ?? ''}`, workshop.data());
      await storesAs(server, 'hello');
      return server;
    }

    /** Some frameworks restart their server after an edit, and a request may fail meanwhile. */
    async function storesAs(server: Server, expected: string): Promise<void> {
      const stored = async (): Promise<string> => {
        await say(server, 'lobby', 'hello');
        return (await stateOf(server, 'lobby')).last;
      };
      await expect.poll(stored, patiently).toBe(expected);
    }

    test('edits of an actor, a helper and a task apply, a syntax error is corrected, the data stays, and a page resumes', async () => {
      const server = await serve();
      expect(await say(server, 'kept', 'before')).toBe(1);
      const page = follow(server, 'lobby');
      const isShown = (last: string) => ({ status: 'live', view: { last } });
      await expect.poll(page, patiently).toMatchObject(isShown('hello'));

      editActor('!');
      await storesAs(server, 'hello!');
      await expect.poll(page, beforeRenewal).toMatchObject(isShown('hello!'));

      edit('lib/tidy.ts', 'trim()', 'toUpperCase()');
      await storesAs(server, 'HELLO!');

      edit('actors/notify.ts', 'Notice', 'Memo');
      let rooms = 0;
      const afterNewRoom = (): Promise<string> =>
        say(server, `new-${rooms++}`, '').then(() => server.output());
      await expect.poll(afterNewRoom, { ...patiently, interval: 1_000 }).toMatch(/Memo: new-\d+ opened/);

      const printed = server.output().length;
      edit('actors/room.ts', 'tidy(text)', 'tidy(text');
      const complaint = (): Promise<string> =>
        say(server, 'lobby', '')
          .then(String, String)
          .then((answer) => answer + server.output().slice(printed));
      await expect.poll(complaint, patiently).toContain('room.ts');
      editActor('?');
      await storesAs(server, 'HELLO?');
      await expect.poll(page, beforeRenewal).toMatchObject(isShown('HELLO?'));

      expect(await stateOf(server, 'kept')).toEqual({ count: 1, last: 'before' });
    });

    test(`${edits} edits leave no threads or descriptors behind`, async ({ annotate }) => {
      edit('actors/notify.ts', 'ago`);', 'ago`); return new Promise((resolve) => setTimeout(resolve, 500));');
      const server = await serve();
      /** Each node starts a thread for its first task and keeps it, so both counts follow slow tasks for all nodes. */
      async function usageAfterTasks(name: string): Promise<Usage> {
        const rooms = Array.from({ length: availableParallelism() + 4 }, (_, at) => `${name}-${at}`);
        for (const room of rooms)
          await expect.poll(() => say(server, room, ''), patiently).toBeGreaterThan(0);
        for (const room of rooms)
          await expect.poll(() => server.output(), patiently).toContain(`${room} fell quiet`);
        return server.usageAtRest();
      }
      async function applyEdit(count: number): Promise<void> {
        // A request before the framework's restart costs a second start of the cluster, so only some edits have one.
        const stream = framework.restarts && count % 10 !== 5 ? watch(server, ['unused']) : undefined;
        await stream?.next().catch(() => undefined);
        editActor(String(count));
        await stream?.next().catch(() => undefined);
        await storesAs(server, `hello${count}`);
      }
      await applyEdit(1);
      const first = await usageAfterTasks('first');
      for (let count = 2; count <= edits; count++) await applyEdit(count);
      const last = await usageAfterTasks('last');

      const kinds = ['threads', 'descriptors'] as const;
      for (const kind of kinds) {
        const [before, after] = [first[kind], last[kind]];
        const change = `new: [${without(after, before)}], gone: [${without(before, after)}]`;
        await annotate(`${before.length} ${kind} after the first, ${after.length} after the last; ${change}`);
      }
      for (const kind of kinds) expect(last[kind].length, kind).toBeLessThanOrEqual(first[kind].length);
      expect(server.output()).not.toContain('MaxListenersExceededWarning');
    });
  });

  // This comes last, because it deletes the project.
  describe('in production', () => {
    let deployed: App;
    let builtFiles: string[];
    beforeAll(async () => {
      writePage(app, framework);
      writeMiddleware(app, framework);
      await app.run('npm', 'exec', '--no', '--call', scripts.build);
      builtFiles = readdirSync(app.folder);
      deployed = workshop.deploy(app, [...framework.deployed, framework.served ?? []].flat());
      workshop.delete(app);
      if (!framework.deployed.includes('package-lock.json')) return;
      // npm would keep esbuild, because it is also an optional peer.
      await deployed.run('npm', ...npmInstall, '--omit=dev', '--omit=optional');
    });

    test('the build starts no cluster, and its output has no sources and no tools', () => {
      expect(builtFiles).not.toContain('data');
      const paths = readdirSync(deployed.folder, { recursive: true, encoding: 'utf8' });
      const unwanted = /(^|\/)((room|tidy)\.ts|node_modules\/(esbuild|tsx|typescript))$/;
      expect(paths.filter((path) => unwanted.test(path) && !path.includes('/quorate/examples/'))).toEqual([]);
    });

    test.runIf(framework.served)(
      'nothing that it serves has text of an actor, a task or a step',
      async () => {
        await expectNoServerCode(
          deployed,
          framework,
          await Server.start(deployed, scripts.start, workshop.data()),
        );
      },
    );

    testRecovery({
      app: () => deployed,
      line: scripts.start,
      data: () => workshop.data(),
      request: (server) => say(server, 'lobby', 'hello'),
    });

    testPages(() => Server.start(deployed, scripts.start, workshop.data()));

    testMiddleware((environment) =>
      Server.start(deployed, scripts.start, { ...workshop.data(), ...environment }),
    );

    test('after kill -9, a due timer and a pending job run without a request', async () => {
      const data = workshop.data();
      const first = await Server.start(deployed, scripts.start, data);
      expect(await say(first, 'lobby', ' hello ')).toBe(1);
      await first.kill();
      expect(first.output()).not.toContain('Notice');
      await sleep(delayMs);

      const second = await Server.start(deployed, scripts.start, data);
      await expect.poll(() => second.output(), patiently).toMatch(/Notice: lobby opened \d.*s ago/);
      await expect.poll(() => second.output(), patiently).toMatch(/Notice: lobby fell quiet \d.*s ago/);
      expect(await stateOf(second, 'lobby')).toEqual({ count: 1, last: 'hello' });
    });

    test('SIGTERM ends it within five seconds despite a page that reads and an unused connection, and no acknowledged call is lost', async ({
      annotate,
    }) => {
      const data = workshop.data();
      const first = await Server.start(deployed, scripts.start, data);
      await first.preconnect();
      let acknowledged = await say(first, 'lobby', 'hello');
      const page = follow(first, 'lobby');
      let isStopping = false;
      // Each writes until the shutdown rejects a call.
      const writers = Array.from({ length: 4 }, async () => {
        for (;;) {
          const count = await say(first, 'lobby', 'again').catch(() => undefined);
          if (count !== undefined) acknowledged = Math.max(acknowledged, count);
          else if (isStopping) return;
        }
      });
      onTestFinished(() => {
        isStopping = true;
      });
      await expect.poll(() => page().view?.count, patiently).toBeGreaterThan(20);
      expect(page().status).toBe('live');

      isStopping = true;
      const startedAtMs = performance.now();
      await first.stop();
      const tookMs = Math.round(performance.now() - startedAtMs);
      await Promise.all(writers);
      expect(tookMs).toBeLessThan(5_000);

      const { count } = await stateOf(await Server.start(deployed, scripts.start, data), 'lobby');
      expect(count).toBeGreaterThanOrEqual(acknowledged);
      await annotate(`ended after ${tookMs} ms, with ${acknowledged} calls acknowledged and ${count} stored`);
    });
  });
});

test('with etcd in place of PostgreSQL, a server exits after a restore', async () => {
  const framework = frameworks.find(({ name }) => name === 'Fastify') ?? expect.fail();
  const { build, start } = scriptsOf(framework.name);
  const app = workshop.app('etcd');
  writeProject(app, framework, {
    quorate: `file:${workshop.tarball}`,
    '@grpc/grpc-js': '1',
    protobufjs: '8',
  });
  const onEtcd = (code: string) => code.replace('{ postgres }', '{ etcd: JSON.parse(postgres) }');
  writeShared(app, framework, 'lib/quorate.ts', onEtcd);
  await app.run('npm', ...npmInstall);
  await app.run('npm', 'exec', '--no', '--call', build);

  await using etcd = await RealEtcd.start();
  const store = { QUORATE_DATABASE_URL: JSON.stringify(etcd.newPrefix()) };
  const server = await Server.start(app, start, store);
  await say(server, 'lobby', 'kept');
  const backup = await etcd.save();
  await say(server, 'lobby', 'lost');
  await etcd.restore(backup);
  expect(await server.exitCode()).toBe(1);
  // The room's timer is due, and has to wait for the date until the restored entry of the first instance has expired.
  const second = await Server.start(app, start, store);
  await expect.poll(() => stateOf(second, 'lobby'), patiently).toEqual({ count: 1, last: 'kept' });
});
