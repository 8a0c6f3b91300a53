/**
 * The guide's app in a pnpm workspace, with a shared package and sharp. Two releases are built and copied elsewhere, and
 * the workspace is deleted before either runs. Needs Linux, PostgreSQL and the npm registry. `-t Nuxt` selects a framework.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PNG } from 'pngjs';
import { beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';
import type { App } from './app.ts';
import { blockOf, blockUnder, scriptsOf, writeProject, writeShared } from './frameworks/guide.ts';
import { expectNoServerCode, writePage } from './frameworks/published.ts';
import { patiently, Server } from './frameworks/server.ts';
import { type Framework, frameworks, nativeTask } from './frameworks/table.ts';
import { say, stateOf } from './frameworks/visitor.ts';
import { Workshop } from './frameworks/workshop.ts';

const workshop = new Workshop();
beforeAll(() => workshop.addTool('pnpm@11'));

const web = 'apps/web';
const ofNuxt = scriptsOf('Nuxt');
const variants = [
  {
    name: 'Next.js',
    scripts: scriptsOf('A workspace'),
    routes: {
      'app/shop/route.ts': `
        import { handle } from '@/lib/shop';
        export const POST = async (request: Request) => Response.json(await handle(await request.json()));`,
    },
  },
  {
    name: 'Nuxt',
    scripts: { ...ofNuxt, build: `${ofNuxt.build} --external sharp` },
    routes: {
      'server/routes/shop.ts': `
        import { handle } from '~~/lib/shop';
        export default defineEventHandler(async (event) => handle(await readBody(event)));`,
    },
  },
];

const ownFiles = {
  'actors/parcel.ts': `
    import { signed } from '@shop/shared';
    import { defineWorkflow } from 'quorate/services';
    export default defineWorkflow({
      steps: { report: (_, what: string) => signed(what) },
      async run({ steps, waitFor }) {
        const reports = [await steps.report('ordered')];
        for (const what of ['packed', 'shipped']) reports.push(await waitFor(what).then(() => steps.report(what)));
        return reports;
      },
    });`,
  'lib/shop.ts': `
    import { quorate } from './quorate';
    export async function handle(body: { action: string; from: string; to: string }) {
      const { jobs, tasks, workflows } = await quorate.open();
      const events: unknown[] = [];
      const parcel = workflows.parcel.at('17');
      if (body.action === 'resize') await jobs.enqueue(tasks.thumbnail, body, { delayMs: 5_000 });
      else if (body.action === 'order') await parcel.start(undefined);
      else if (body.action === 'result') return parcel.result();
      else if (body.action === 'history') for await (const event of workflows.parcel.history('17')) events.push(event);
      else await parcel.notify(body.action, true);
      return events;
    }`,
};

function replaced(code: string, before: string, after: string): string {
  expect(code).toContain(before);
  return code.replace(before, after);
}

function writeApp(
  app: App,
  framework: Framework,
  routes: Readonly<Record<string, string | undefined>>,
): void {
  const packages = {
    quorate: `file:${workshop.tarball}`,
    pg: '8',
    sharp: '0.34',
    '@shop/shared': 'workspace:*',
  };
  writeProject(app, framework, packages);
  writePage(app, framework);
  app.write(nativeTask, blockOf(nativeTask));
  for (const [name, content = ''] of Object.entries({ ...ownFiles, ...routes })) app.write(name, content);
  writeShared(app, framework, 'lib/quorate.ts', (code) => {
    const imports = "import parcel from '../actors/parcel';\nimport thumbnail from '../actors/thumbnail';\n";
    const options = "tasks: { notify, thumbnail }, workflows: { parcel }, external: ['sharp']";
    return imports + replaced(code, 'tasks: { notify }', options);
  });
  const imports = "import { signed } from '@shop/shared';\n";
  writeShared(
    app,
    framework,
    'actors/room.ts',
    (code) => imports + replaced(code, 'tidy(text)', 'signed(tidy(text))'),
  );
  writeShared(
    app,
    framework,
    'actors/notify.ts',
    (code) => imports + replaced(code, '{text}', '{signed(text)}'),
  );
}

function shop(server: Server, body: object): Promise<string> {
  return server.request('POST', '/shop', JSON.stringify(body));
}

describe.each(variants.map((one) => [one.name, one] as const))('%s', (name, { scripts, routes }) => {
  const framework = frameworks.find((one) => one.name === name) ?? expect.fail(`No framework is ${name}.`);
  let first: App;
  let second: App;
  let printed = '';

  beforeAll(async () => {
    const folder = `workspace-${name.toLowerCase()}`;
    const workspace = workshop.app(folder);
    const app = workshop.app(`${folder}/${web}`);
    workspace.write('package.json', { private: true });
    workspace.write('pnpm-workspace.yaml', blockUnder('A workspace', 'yaml'));
    workspace.write('packages/shared/package.json', {
      name: '@shop/shared',
      type: 'module',
      exports: './index.ts',
    });
    writeApp(app, framework, routes);
    await workspace.run('pnpm', 'install', '--prefer-offline', '--no-frozen-lockfile');

    async function release(number: number): Promise<App> {
      const shared = `export const signed = (text: string): string => text + ' in release ${number}';`;
      workspace.write('packages/shared/index.ts', shared);
      const { stdout, stderr } = await app.run('pnpm', 'exec', 'sh', '-c', scripts.build);
      printed += stdout + stderr;
      return workshop.deploy(
        app,
        [...framework.deployed, framework.served ?? []].flat(),
        `${folder}-${number}`,
      );
    }
    [first, second] = [await release(1), await release(2)];
    workshop.delete(workspace);
  });

  test('the build misses no package', () => {
    expect(printed.split('\n').filter((line) => /warning: .*(sharp|quorate)/.test(line))).toEqual([]);
  });

  test('nothing that it serves has text of an actor, a task or a step', async () => {
    await expectNoServerCode(second, framework, await Server.start(second, scripts.start, workshop.data()));
  });

  test('the output has the driver for PostgreSQL', async () => {
    await using postgres = await RealPostgres.start();
    const server = await Server.start(second, scripts.start, { QUORATE_DATABASE_URL: postgres.url });
    expect(await say(server, 'lobby', 'hello')).toBe(1);
    expect(Number(await postgres.sql('SELECT count(*) FROM quorate.commits'))).toBeGreaterThan(0);
    await server.stop();
  });

  test('a timer, a job with sharp and a workflow continue after a kill, and in the second release', async () => {
    const data = workshop.data();
    const { DATA_DIRECTORY: images } = workshop.data();
    const from = join(images, 'photo.png');
    writeFileSync(from, PNG.sync.write(new PNG({ width: 256, height: 128 })));
    const thumbnailOf = (room: string): string => join(images, `${room}.png`);

    async function killWithWorkPending(server: Server, room: string): Promise<void> {
      await Promise.all([
        say(server, room, 'hello'),
        shop(server, { action: 'resize', from, to: thumbnailOf(room) }),
      ]);
      await server.kill();
      expect(server.output()).not.toContain(`Notice: ${room}`);
      expect(existsSync(thumbnailOf(room))).toBe(false);
    }

    async function finishesWithoutRequest(server: Server, room: string, release: number): Promise<void> {
      await expect
        .poll(() => server.output(), patiently)
        .toContain(`Notice: ${room} fell quiet in release ${release}`);
      const size = () => PNG.sync.read(readFileSync(thumbnailOf(room)));
      await expect.poll(size, patiently).toMatchObject({ width: 64, height: 32 });
    }

    /** A step that has run but was not recorded would rightly run again in the next release. */
    async function records(server: Server, report: string): Promise<void> {
      await expect.poll(() => shop(server, { action: 'history' }), patiently).toContain(report);
    }

    const original = await Server.start(first, scripts.start, data);
    await shop(original, { action: 'order' });
    await records(original, 'ordered in release 1');
    await killWithWorkPending(original, 'lobby');

    const restarted = await Server.start(first, scripts.start, data);
    await finishesWithoutRequest(restarted, 'lobby', 1);
    await shop(restarted, { action: 'packed' });
    await records(restarted, 'packed in release 1');
    await killWithWorkPending(restarted, 'garden');

    rmSync(first.folder, { recursive: true });
    const upgraded = await Server.start(second, scripts.start, data);
    await finishesWithoutRequest(upgraded, 'garden', 2);
    await shop(upgraded, { action: 'shipped' });
    expect(JSON.parse(await shop(upgraded, { action: 'result' }))).toEqual([
      'ordered in release 1',
      'packed in release 1',
      'shipped in release 2',
    ]);
    expect(await stateOf(upgraded, 'lobby')).toEqual({ count: 1, last: 'hello in release 1' });
    await say(upgraded, 'lobby', 'again');
    expect(await stateOf(upgraded, 'lobby')).toEqual({ count: 2, last: 'again in release 2' });
  });
});
