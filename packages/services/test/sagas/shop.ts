/** The saga example in real processes, which run a copy of its modules that a test can edit. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ClusterOptions } from '@quorate/cluster';
import { expect, onTestFinished } from 'vitest';
import { AppProcess, type Message } from '../processes/app-process.ts';
import { Children } from '../processes/child.ts';

const example = resolve(import.meta.dirname, '../../../../examples/dist/saga');

export class Shop {
  readonly #children = new Children<Message>(onTestFinished);
  readonly folder = this.#children.folder;
  /** A networked cluster runs only tasks that are inside the app root, which is the checkout. */
  readonly #code = mkdtempSync(`${example}-`);
  #apps: AppProcess[] = [];
  #callCount = 0;

  constructor() {
    onTestFinished(() => rmSync(this.#code, { recursive: true }));
    cpSync(example, this.#code, { recursive: true });
  }

  edit(file: string, before: string, after: string): void {
    const path = join(this.#code, file);
    const source = readFileSync(path, 'utf8');
    expect(source).toContain(before);
    writeFileSync(path, source.replace(before, after));
  }

  /** The processes run no jobs until they get the call `work`. */
  async start(processes: readonly ClusterOptions[]): Promise<AppProcess[]> {
    const apps = processes.map(
      (options) => new AppProcess(this.#children, '../sagas/app.mjs', options, this.#code),
    );
    await this.#children.until('the processes serve', () => apps.every(({ isServing }) => isServing));
    this.#apps.push(...apps);
    return apps;
  }

  async kill(apps = this.#apps): Promise<void> {
    this.#apps = this.#apps.filter((app) => !apps.includes(app));
    await Promise.all(apps.map((app) => app.end('SIGKILL')));
  }

  /** The process that runs the leader of the orders. On etcd, that is any instance. */
  async leader(): Promise<AppProcess | undefined> {
    for (const app of this.#apps) if (await app.call('leads')) return app;
    return undefined;
  }

  /** Calls the processes in turn. A call is repeated only if the test has killed its process. */
  async call<Result>(name: string, ...args: unknown[]): Promise<Result> {
    for (;;) {
      while (this.#apps.length === 0)
        await this.#children.until('a process serves', () => this.#apps.length > 0);
      const app = this.#apps[this.#callCount++ % this.#apps.length] as AppProcess;
      try {
        return await app.call(name, ...args);
      } catch (error) {
        if (app.isServing) throw error;
      }
    }
  }
}
