/** Runs the Windows build of Node under Wine, in an app that has the built checkout as its package `quorate`. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { root } from '../../build/workspace.js';

const { WINDOWS_NODE: windowsNode = 'node.exe' } = process.env;
const needsWine = 'These tests need Wine: apt-get install --no-install-recommends wine wine64';
const needsNode = `Set WINDOWS_NODE to the node.exe of the Windows build of Node 20, from nodejs.org or from conda-forge:
  micromamba create -p ~/windows-node --platform win-64 -c conda-forge nodejs=20
  export WINDOWS_NODE=~/windows-node/node.exe`;

export interface WindowsProcess {
  /** Waits for the output to match, and returns the match. */
  prints(pattern: RegExp): Promise<string>;
  ended(): Promise<{ readonly code: number | null; readonly output: string }>;
  kill(): Promise<void>;
}

/** The path by which Windows programs reach a file of the checkout. */
export function inCheckout(path: string): string {
  return `Z:${join(root, path).replaceAll('/', '\\')}`;
}

export class Wine {
  /** The working directory. Its name has a space and an umlaut, as the folders of Windows users do. */
  readonly app: string;
  readonly #folder: string;
  readonly #node = resolve(windowsNode);
  readonly #env: NodeJS.ProcessEnv;
  #started = 0;

  constructor() {
    const missing = [
      ...(spawnSync('wine', ['--version']).status === 0 ? [] : [needsWine]),
      ...(fs.existsSync(this.#node) ? [] : [needsNode]),
    ];
    if (missing.length > 0) throw new Error(missing.join('\n'));
    this.#folder = fs.mkdtempSync(join(tmpdir(), 'quorate-wine-'));
    this.app = join(this.#folder, 'Jürgen K');
    fs.mkdirSync(join(this.app, 'node_modules'), { recursive: true });
    fs.symlinkSync(root, join(this.app, 'node_modules/quorate'));
    this.#env = {
      ...process.env,
      LC_ALL: 'C.UTF-8',
      WINEPREFIX: join(this.#folder, 'prefix'),
      WINEDEBUG: '-all',
      // Otherwise Wine offers to download Mono and Gecko.
      WINEDLLOVERRIDES: 'mscoree,mshtml=',
    };
    spawnSync('wine', ['winecfg', '-v', 'win10'], { env: this.#env, stdio: 'ignore' });
  }

  /** Writes a file of the app, and returns its name. */
  write(name: string, text: string): string {
    fs.writeFileSync(join(this.app, name), text);
    return name;
  }

  /** Starts Node. It is killed at the end of the test. */
  start(...args: string[]): WindowsProcess {
    // Under Wine, Node cannot write to a Unix pipe.
    const log = join(this.#folder, `output-${++this.#started}`);
    const file = fs.openSync(log, 'a');
    const child = spawn('wine', [this.#node, ...args], {
      cwd: this.app,
      env: this.#env,
      stdio: ['ignore', file, file],
    });
    fs.closeSync(file);
    const exited = once(child, 'exit');
    const output = (): string => fs.readFileSync(log, 'utf8').trim();
    const kill = async (): Promise<void> => {
      child.kill('SIGKILL');
      await exited;
    };
    onTestFinished(kill);
    return {
      kill,
      ended: () => exited.then(() => ({ code: child.exitCode, output: output() })),
      async prints(pattern) {
        await expect
          .poll(() => child.exitCode !== null || pattern.test(output()), { timeout: 120_000 })
          .toBe(true);
        expect(output()).toMatch(pattern);
        return pattern.exec(output())?.[0] ?? '';
      },
    };
  }

  /** Runs Node, which has to succeed, and returns its output. */
  async run(...args: string[]): Promise<string> {
    const { code, output } = await this.start(...args).ended();
    expect(code, output).toBe(0);
    return output;
  }

  /** Ends the processes of this prefix, and removes it. */
  close(): void {
    for (const flag of ['-k', '-w']) spawnSync('wineserver', [flag], { env: this.#env, stdio: 'ignore' });
    fs.rmSync(this.#folder, { recursive: true, force: true });
  }
}
