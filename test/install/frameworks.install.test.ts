/**
 * The guides on testing and on frameworks, followed in empty folders: their blocks of code are saved as files and run
 * with the tarball. The sections on `embed` have their own file. Needs PostgreSQL and the npm registry. `npm run test:install` runs it.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';
import { addLibraryModules } from './embed/guide-library.ts';
import { testRecovery } from './frameworks/recovery.ts';
import { Server } from './frameworks/server.ts';
import { pageFiles } from './page-files.ts';
import { pack } from './sources.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-frameworks-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const environment = { NO_COLOR: '1' };
const counter = readFileSync(join(root, 'examples/counter/counter.ts'), 'utf8');

let tarball = '';
beforeAll(async () => {
  tarball = await pack(folder);
});

function newApp(name: string): App {
  return new App(join(folder, name), [], environment);
}

async function install(app: App, packages: string): Promise<void> {
  app.write('package.json', { private: true });
  await app.run('npm', 'install', '--prefer-offline', '--no-audit', tarball, ...packages.split(' '));
}

function copyFromManual(app: App, ...names: readonly string[]): void {
  for (const name of names) app.write(name, pageFiles().get(name) ?? expect.fail(`No block is ${name}.`));
}

test('vitest runs the tests without configuration', async () => {
  const app = newApp('vitest');
  await install(app, 'vitest@4 esbuild tsx@4');
  app.write('counter.ts', counter);
  addLibraryModules(app);
  copyFromManual(app, 'library.ts', 'library.test.ts', 'counter.test.ts');
  const { stdout } = await app.run('npx', '--no', '--', 'vitest', 'run', '--testTimeout=60000');
  expect(stdout).toContain('3 passed');
});

test('vitest tests a route that uses embed, and sees an edit that the build lacks', async () => {
  const app = newApp('vitest-embed');
  await install(app, 'vitest@4 esbuild tsx@4');
  copyFromManual(app, 'actors/till.ts', 'payments.ts', 'payments.test.ts');
  const vitest = () => app.run('npx', '--no', '--', 'vitest', 'run', '--testTimeout=60000');
  expect((await vitest()).stdout).toContain('2 passed');
  await app.run('npx', '--no', '--', 'quorate', 'build');
  app.write('actors/till.ts', pageFiles().get('actors/till.ts')?.replace('+=', '-=') ?? '');
  await expect(vitest()).rejects.toThrow('-750');

  // Node's runner does not set NODE_ENV, and the route must not open the real data there either.
  app.write(
    'payments.check.mts',
    `import { quorate } from './payments'; await quorate.open(); await quorate.close();`,
  );
  await app.run('node', '--import=tsx', '--test', 'payments.check.mts');
  expect(existsSync(join(app.folder, 'data'))).toBe(false);
});

describe('Jest', () => {
  const app = newApp('jest');
  const program = 'node_modules/jest/bin/jest.js';
  const jest = async (...args: string[]): Promise<string> =>
    (await app.run('node', '--experimental-vm-modules', program, ...args)).stderr;

  beforeAll(async () => {
    await install(app, 'jest@30 ts-jest@29 typescript@5 @types/node@20 esbuild');
  });

  test('an ES module needs only the flag', async () => {
    app.write(
      'keys.test.mjs',
      `import { Cluster } from 'quorate';
      import { Kv } from 'quorate/services';

      test('a value can be read back', async () => {
        const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
        try {
          const kv = await Kv.open(cluster, { timeoutMs: 30_000 });
          await kv.put('color', 'green');
          expect(await kv.get('color')).toMatchObject({ value: 'green' });
        } finally {
          await cluster.stop();
        }
      }, 60_000);`,
    );
    expect(await jest('--config={}', 'keys')).toContain('Tests:       1 passed');
    await expect(app.run('node', program, '--config={}', 'keys')).rejects.toThrow('Must use import');
  });

  test('CommonJS runs with the setup file, and `-u` leaves the data directory alone', async () => {
    app.write('tsconfig.json', { compilerOptions: { module: 'commonjs', target: 'es2022', strict: true } });
    app.write('data/a/snapshots/0-1-3-1.qsnap', '');
    copyFromManual(app, 'jest.setup.cjs', 'jest.config.cjs', 'actors/till.ts', 'payments.ts');
    app.write(
      'payments.test.ts',
      pageFiles().get('payments.test.ts')?.replace('vitest', '@jest/globals') ?? '',
    );
    expect(await jest('-u', 'payments')).toContain('Tests:       2 passed');
    expect(existsSync(join(app.folder, 'data/a/snapshots/0-1-3-1.qsnap'))).toBe(true);
  });
});

describe('Express', () => {
  const app = newApp('express');
  const example = 'node_modules/quorate/examples/server/express.mjs';
  const line = 'node express.mjs';
  const data = () => ({ DATA_DIRECTORY: mkdtempSync(join(folder, 'data-')) });
  const write = (server: Server) => server.request('PUT', '/keys/user', '{"name":"Ann"}');

  beforeAll(async () => {
    await install(app, 'express@5 pg@8');
    app.write('express.mjs', readFileSync(join(app.folder, example), 'utf8'));
  });

  test('it exits after SIGTERM, and has its keys at the next start', async () => {
    const directory = data();
    const first = await Server.start(app, line, directory);
    await write(first);
    expect(await first.stop()).toBe(0);
    const second = await Server.start(app, line, directory);
    expect(await second.request('GET', '/keys/user')).toBe('{"name":"Ann"}');
  });

  testRecovery({ app: () => app, line, data, request: write });
});
