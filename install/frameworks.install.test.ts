/**
 * The guides on testing and on frameworks, followed in empty folders: their blocks of code are saved as files and run
 * with the tarball. Needs the npm registry. `npm run test:install` runs it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { root } from '../build/workspace.js';
import { App } from './app.ts';
import { pageFiles } from './page-files.ts';
import { pack } from './sources.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-frameworks-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const environment = { NO_COLOR: '1', NEXT_TELEMETRY_DISABLED: '1' };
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

interface Server {
  /** Resolves with the body of the response, which must be a success. */
  request(method: string, path: string, json?: string): Promise<string>;
  /** What the process has printed so far. */
  output(): string;
  /** Sends SIGTERM, and resolves with the exit code. */
  stop(): Promise<number | null>;
}

/** Runs Node with `args`, and waits until it prints the address on which it listens. */
async function serve(app: App, directory: string, ...args: readonly string[]): Promise<Server> {
  const env = {
    ...environment,
    PATH: process.env['PATH'],
    HOSTNAME: '127.0.0.1',
    PORT: '0',
    DATA_DIRECTORY: directory,
  };
  const child = spawn(process.execPath, args, { cwd: app.folder, env });
  const exited = once(child, 'exit');
  async function stop(): Promise<number | null> {
    child.kill();
    return (await exited)[0];
  }
  onTestFinished(async () => void (await stop()));

  let output = '';
  const address = await new Promise<string>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
        const [, printed] = output.match(/(http:\/\/127\.0\.0\.1:\d+)\s/) ?? [];
        if (printed !== undefined) resolve(printed);
      });
    exited.then(() => reject(new Error(`The server exited:\n${output}`)), reject);
  });
  async function request(method: string, path: string, json?: string): Promise<string> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(address + path, { method, headers, body: json ?? null });
    const body = await response.text();
    expect(response.status, output).toBe(200);
    return body;
  }
  return { request, stop, output: () => output };
}

test('vitest runs the tests without configuration', async () => {
  const app = newApp('vitest');
  await install(app, 'vitest@4 tsx@4');
  app.write('counter.ts', counter);
  for (const name of ['account.ts', 'book.ts'])
    app.write(name, readFileSync(join(root, 'examples/library', name), 'utf8'));
  copyFromManual(app, 'book.test.ts', 'counter.test.ts');
  const { stdout } = await app.run('npx', '--no', '--', 'vitest', 'run', '--testTimeout=60000');
  expect(stdout).toContain('4 passed');
});

describe('Jest', () => {
  const app = newApp('jest');
  const program = 'node_modules/jest/bin/jest.js';
  const jest = async (...args: string[]): Promise<string> =>
    (await app.run('node', '--experimental-vm-modules', program, ...args)).stderr;

  beforeAll(async () => {
    await install(app, 'jest@30 ts-jest@29 typescript@5 @types/node@20 tsx@4');
    copyFromManual(app, 'keys.test.mjs');
  });

  test('an ES module needs only the flag', async () => {
    expect(await jest('--config={}', 'keys')).toContain('Tests:       1 passed');
    await expect(app.run('node', program, '--config={}', 'keys')).rejects.toThrow('Must use import');
  });

  test('CommonJS runs with the setup file, and `-u` leaves the data directory alone', async () => {
    app.write('counter.ts', counter);
    app.write('tsconfig.json', { compilerOptions: { module: 'commonjs', target: 'es2022', strict: true } });
    app.write('data/a/snapshots/0-1-3-1.qsnap', '');
    copyFromManual(app, 'jest.setup.cjs', 'jest.config.cjs', 'counter.spec.ts');
    expect(await jest('-u', 'counter')).toContain('Tests:       1 passed');
    expect(existsSync(join(app.folder, 'data/a/snapshots/0-1-3-1.qsnap'))).toBe(true);
  });
});

test('Express exits after SIGTERM, and has its keys at the next start', async () => {
  const app = newApp('express');
  await install(app, 'express@5');
  copyFromManual(app, 'server.mjs');
  const first = await serve(app, 'data', 'server.mjs');
  await first.request('PUT', '/keys/user', '{"name":"Ann"}');
  expect(await first.stop()).toBe(0);
  const second = await serve(app, 'data', 'server.mjs');
  expect(await second.request('GET', '/keys/user')).toBe('{"name":"Ann"}');
});

describe('Next.js', () => {
  const app = newApp('next');
  const next = 'node_modules/next/dist/bin/next';
  const onLoopback = ['--hostname', '127.0.0.1', '--port', '0'];

  beforeAll(async () => {
    const packages = 'next@16 react@19 react-dom@19 typescript@5 @types/node@20 @types/react@19';
    await install(app, packages);
    copyFromManual(app, 'next.config.mjs', 'lib/quorate.ts', 'actors/user.mjs', 'actors/greet.mjs');
    copyFromManual(app, 'app/page.tsx', 'app/users/route.ts');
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
    const first = await serve(app, 'data', next, 'start', ...onLoopback);
    await answersOnEveryRoute(first);
    await first.stop();
    const second = await serve(app, 'data', next, 'start', ...onLoopback);
    expect(await second.request('GET', '/')).toContain('Welcome, Ann');
  });

  test('the standalone output has every file that the threads load', async () => {
    const config = pageFiles().get('next.config.mjs') ?? '';
    app.write('next.config.mjs', config.replace('{', "{ output: 'standalone',"));
    onTestFinished(() => app.write('next.config.mjs', config));
    await app.run('node', next, 'build');
    // Inside the project, Node would find a missing package in the folders above.
    const standalone = newApp('standalone');
    cpSync(join(app.folder, '.next/standalone'), standalone.folder, {
      recursive: true,
      verbatimSymlinks: true,
    });
    cpSync(join(app.folder, 'actors'), join(standalone.folder, 'actors'), { recursive: true });
    await answersOnEveryRoute(await serve(standalone, join(standalone.folder, 'data'), 'server.js'));
  });

  test('`next dev` keeps its cluster when the module that started it is edited', async () => {
    const server = await serve(app, 'dev-data', next, 'dev', ...onLoopback);
    await answersOnEveryRoute(server);
    app.write('lib/quorate.ts', `${pageFiles().get('lib/quorate.ts')}\nconsole.log('module reloaded');`);
    const reloads = async (): Promise<string> => {
      expect(await server.request('GET', '/')).toContain('Welcome, Ann');
      return server.output();
    };
    await expect.poll(reloads, { timeout: 120_000, interval: 500 }).toContain('module reloaded');
  });
});
