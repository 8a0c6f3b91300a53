/** Three members on loopback, each a process of `quorate serve`. On real machines, only the addresses differ. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const command = fileURLToPath(
  new URL('packages/cli/bin/quorate.js', import.meta.resolve('quorate/package.json')),
);
const quorate = (...args: string[]): string =>
  execFileSync(process.execPath, [command, ...args], { encoding: 'utf8' }).trim();

export class Members {
  readonly nodes: Readonly<Record<string, string>>;
  readonly clientSecret: string;
  readonly #folder = mkdtempSync(join(tmpdir(), 'quorate-machines-'));
  readonly #running = new Map<string, ChildProcess>();

  /** Each member gets a folder, as it would get a machine. The files in all of them are the same. */
  constructor(nodes: Readonly<Record<string, string>>) {
    process.once('exit', () => {
      for (const child of this.#running.values()) child.kill('SIGKILL');
      rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
    });
    this.nodes = nodes;
    const secretFile = join(this.#folder, 'secret');
    writeFileSync(secretFile, quorate('secret'), { mode: 0o600 });
    this.clientSecret = quorate('secret', '--client', secretFile);
    const config = JSON.stringify({ nodes, secretFile, storage: { directory: './data' } });
    for (const name of Object.keys(nodes)) {
      mkdirSync(join(this.#folder, name));
      writeFileSync(join(this.#folder, name, 'quorate.json'), config);
    }
  }

  /** Resolves with the id of the process when the member has logged that it is ready. */
  start(name: string): Promise<number | undefined> {
    const args = [command, 'serve', join(this.#folder, name, 'quorate.json'), '--here', name];
    // A secret in the environment would take precedence over the file.
    const env = { ...process.env, QUORATE_SECRET: '' };
    const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    this.#running.set(name, child);
    return new Promise((resolve, reject) => {
      createInterface(child.stdout).on('line', (line) => {
        if (JSON.parse(line).event === 'ready') resolve(child.pid);
      });
      child.once('exit', (code, signal) => {
        this.#running.delete(name);
        reject(new Error(`${name} has ended before it was ready (${signal ?? code})`));
      });
    });
  }

  async kill(name: string): Promise<void> {
    const child = this.#running.get(name);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.kill(name)));
  }
}

/** The ports are below the range that the system gives to outgoing connections, so none of those takes them. */
export async function freeAddresses(names: readonly string[]): Promise<Record<string, string>> {
  const addresses: string[] = [];
  for (let port = randomInt(10_000, 32_000); addresses.length < names.length; port += 1) {
    const server = createServer().listen(port, '127.0.0.1');
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    if (isFree) addresses.push(`127.0.0.1:${port}`);
    await new Promise((resolve) => server.close(resolve));
  }
  return Object.fromEntries(names.map((name, at) => [name, addresses[at] ?? '']));
}
