/** An app that uses `embed`, and a process of it that runs what a test sends. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { root } from '../../../build/workspace.js';
import { App } from '../app.ts';

export const quorateCommand = join(root, 'packages/cli/bin/quorate.js');

export const room = `import { defineDurableActor } from 'quorate/services';
import { step } from '@/lib/step';
import { unit } from './parts/unit';

export default defineDurableActor({
  state: { count: 0, greeting: '' },
  tasks: { greet: new URL('./greet.ts', import.meta.url) },
  methods: {
    bump: ({ state }, times: number) => (state.count += times * step * unit),
    welcome: ({ id, enqueue }) => enqueue('greet', id, { reply: 'greeted' }),
    fail() {
      throw new TypeError('in line 12');
    },
    // more methods
  },
  replies: { greeted: ({ state }, reply) => void (state.greeting = reply.ok ? reply.value : reply.error.message) },
});
`;

export const greet = `import { defineTask } from 'quorate/services';
import { shout } from 'shouting';

export default defineTask((name: string) => {
  if (name === '') throw new TypeError('in line 5');
  return shout(\`Hello, \${name}\`);
});
`;

/** A CommonJS package that requires a module of Node, and uses the other variables of CommonJS. */
const shouting = `const { format } = require('util');
exports.folder = require('node:path').join(__dirname, __filename);
exports.shout = (text) => format('%s!', text);`;

/** The app has no `"type": "module"`, as those of Next.js and NestJS. Quorate is linked, as by `npm link`. */
export function roomApp(): App {
  const app = emptyApp();
  app.write('package.json', {});
  app.write('tsconfig.json', { compilerOptions: { paths: { '@/*': ['./*'] } } });
  app.write('actors/room.ts', room);
  app.write('actors/greet.ts', greet);
  app.write('actors/parts/unit.ts', 'export const unit: number = 1;');
  app.write('lib/step.ts', 'export const step: number = 1;');
  app.write('node_modules/shouting/index.js', shouting);
  linkQuorate(app);
  return app;
}

export function emptyApp(): App {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-embed-test-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return new App(folder);
}

export function linkQuorate(app: App): void {
  mkdirSync(join(app.folder, 'node_modules'), { recursive: true });
  symlinkSync(root, join(app.folder, 'node_modules/quorate'));
}

/**
 * Unlike a link, a copy makes the folder of the app the root, and has no esbuild beside it.
 * @param modules the `node_modules` that gets it, relative to the app
 */
export function installQuorate(app: App, modules = 'node_modules'): void {
  const packages = ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web'].map(
    (name) => `packages/${name}`,
  );
  const filter = (path: string) => !/\/(src|test|node_modules|\.turbo)$|\.(ts|map)$/.test(path);
  for (const path of ['package.json', ...packages])
    cpSync(join(root, path), join(app.folder, modules, 'quorate', path), { recursive: true, filter });
  for (const name of ['comlink', 'croner', 'msgpackr', 'piscina'])
    symlinkSync(join(root, 'node_modules', name), join(app.folder, modules, name));
}

/** Follows the code of a main module, whose variables the commands can use. */
export const commandLoop = `
  process.on('message', (code) =>
    Promise.resolve().then(() => eval(\`(async () => { \${code} })()\`)).then(
      (value) => process.send({ value }),
      ({ code, message }) => process.send({ error: { code, message } }),
    ),
  );`;

export interface Server {
  readonly pid: number;
  /** Runs the body of an async function. */
  run<Result = unknown>(code: string): Promise<Result>;
  stderr(): string;
  /** @returns the exit code, or the signal that has ended the process */
  end(signal: NodeJS.Signals): Promise<number | string>;
}

/** @param main ends with {@link commandLoop} */
export function startServer(app: App, main: string, environment: NodeJS.ProcessEnv = {}): Server {
  const env = { ...process.env, NODE_ENV: 'production', NODE_PATH: '', ...environment };
  const child = fork(join(app.folder, main), { cwd: app.folder, env, execArgv: [], silent: true });
  let stderr = '';
  child.stderr?.on('data', (text) => {
    stderr += text;
  });
  const ended = once(child, 'close').then(([code, signal]) => code ?? signal);
  const end = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return ended;
  };
  onTestFinished(async () => void (await end('SIGKILL')));
  return {
    pid: child.pid ?? 0,
    stderr: () => stderr,
    end,
    async run(code) {
      child.send(code);
      const died = ended.then(() => [{ error: { message: `the server has ended: ${stderr}` } }]);
      const [{ value, error }] = await Promise.race([once(child, 'message'), died]);
      if (error !== undefined) throw Object.assign(new Error(error.message), error);
      return value;
    },
  };
}
