/** A Next.js app that follows the guide of 0.6.0, without `embed`, keeps working. Needs Linux and the npm registry. */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { App } from './app.ts';
import { Server } from './frameworks/server.ts';
import { npmInstall, Workshop } from './frameworks/workshop.ts';

const workshop = new Workshop();
let app: App;
const next = 'node_modules/next/dist/bin/next';
const recipe = join(import.meta.dirname, 'frameworks/recipe-0.6.0');
const ofRecipe = (name: string): string => readFileSync(join(recipe, name), 'utf8');
const serve = (command: string, data: NodeJS.ProcessEnv): Promise<Server> =>
  Server.start(app, `next ${command} --hostname 127.0.0.1`, data);

beforeAll(async () => {
  const packages = 'next@16 react@19 react-dom@19 typescript@5 @types/node@20 @types/react@19';
  app = workshop.app('recipe');
  app.write('package.json', { private: true });
  await app.run('npm', ...npmInstall, workshop.tarball, ...packages.split(' '));
  cpSync(recipe, app.folder, { recursive: true });
  app.write('app/layout.jsx', 'export default ({ children }) => <html><body>{children}</body></html>;');
});

async function answersOnEveryRoute(server: Server): Promise<void> {
  await server.request('POST', '/users', 'Ann');
  await expect
    .poll(() => server.request('GET', '/'), { timeout: 60_000, interval: 500 })
    .toContain('Welcome, Ann');
}

test('`next build` starts no cluster, and `next start` keeps its data through a restart', async () => {
  await app.run('node', next, 'build');
  expect(existsSync(join(app.folder, 'data'))).toBe(false);
  const data = workshop.data();
  const first = await serve('start', data);
  await answersOnEveryRoute(first);
  await first.stop();
  const second = await serve('start', data);
  expect(await second.request('GET', '/')).toContain('Welcome, Ann');
});

test('the standalone output has every file that the threads load', async () => {
  const config = ofRecipe('next.config.mjs');
  app.write('next.config.mjs', config.replace('{', "{ output: 'standalone',"));
  onTestFinished(() => app.write('next.config.mjs', config));
  await app.run('node', next, 'build');
  cpSync(join(app.folder, 'actors'), join(app.folder, '.next/standalone/actors'), { recursive: true });
  const deployed = workshop.deploy(app, ['.next/standalone']);
  await answersOnEveryRoute(await Server.start(deployed, 'node .next/standalone/server.js', workshop.data()));
});

test('`next dev` keeps its cluster when the module that started it is edited', async () => {
  const server = await serve('dev', workshop.data());
  await answersOnEveryRoute(server);
  app.write('lib/quorate.ts', `${ofRecipe('lib/quorate.ts')}\nconsole.log('module reloaded');`);
  const reloads = async (): Promise<string> => {
    expect(await server.request('GET', '/')).toContain('Welcome, Ann');
    return server.output();
  };
  await expect.poll(reloads, { timeout: 120_000, interval: 500 }).toContain('module reloaded');
});
