/** The folder of an app outside of the checkout, and commands as its user would type them there. */
import { type ChildProcessByStdio, execFile, spawn } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { root } from '../../build/workspace.js';

/** What npm and vitest have set for this test would change what the tools of the app do. */
const inherited = Object.entries(process.env).filter(
  ([name]) =>
    !/^(npm_(?!config_(registry|cache|userconfig)$)|VITEST|NODE_(ENV|PATH)$|INIT_CWD$|TEST$)/.test(name),
);
const pathWithoutCheckout = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((folder) => !folder.startsWith(root));

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

export class App {
  readonly folder: string;
  readonly #environment: NodeJS.ProcessEnv;

  /** @param tools folders that come first on the `PATH`, such as that of another Node */
  constructor(folder: string, tools: readonly string[] = [], environment: NodeJS.ProcessEnv = {}) {
    this.folder = folder;
    const PATH = [...tools, dirname(process.execPath), ...pathWithoutCheckout].join(delimiter);
    this.#environment = { ...Object.fromEntries(inherited), ...environment, PATH };
    mkdirSync(folder, { recursive: true });
  }

  write(name: string, content: string | object): void {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }

  /** Puts the sources of `app/` into the folder `name`, as a package of that module format. */
  addSources(name: string, type: 'module' | 'commonjs'): void {
    cpSync(join(import.meta.dirname, 'app'), join(this.folder, name), { recursive: true });
    this.write(`${name}/package.json`, { type });
  }

  /** @throws with all that the command printed, if it fails or takes ten minutes */
  run(command: string, ...args: readonly string[]): Promise<Output> {
    const options = { cwd: this.folder, env: this.#environment, timeout: 600_000 };
    return new Promise((resolve, reject) => {
      execFile(command, args, options, (error, stdout, stderr) =>
        error === null ? resolve({ stdout, stderr }) : reject(new Error(`${error.message}\n${stdout}`)),
      );
    });
  }

  /** Starts a command that keeps running. It gets its own process group, which a signal can end as Ctrl-C would. */
  start(command: string, ...args: readonly string[]): ChildProcessByStdio<null, Readable, null> {
    const options = { cwd: this.folder, env: this.#environment, detached: true };
    return spawn(command, args, { ...options, stdio: ['ignore', 'pipe', 'inherit'] });
  }

  /** Starts a line of shell as npm starts a script, but with no process in between. It gets its own process group. */
  startScript(line: string, environment: NodeJS.ProcessEnv): ChildProcessByStdio<null, Readable, Readable> {
    const PATH = [join(this.folder, 'node_modules/.bin'), this.#environment['PATH']].join(delimiter);
    const options = { cwd: this.folder, env: { ...this.#environment, ...environment, PATH }, detached: true };
    return spawn('sh', ['-c', `exec env ${line}`], { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  }

  /** The lines that a program prints. @throws if it fails or complains */
  async node(...args: readonly string[]): Promise<string[]> {
    const { stdout, stderr } = await this.run('node', ...args);
    if (stderr !== '') throw new Error(`${args.join(' ')} complains: ${stderr}`);
    return stdout.trim().split('\n');
  }
}
