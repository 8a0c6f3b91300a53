/** The processes of `app.mjs` in one test, and the attempts of their steps in the order in which they began. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowsOptions } from '@quorate/services';
import { Child, type LogLine } from '../../../../cli/test/network/child.ts';
import { workingTree } from '../../../../cli/test/network/previous-release.ts';
import { patient } from '../../processes/child.ts';

/** Where a run is held. */
export interface Point {
  readonly id: string;
  /** Counts the commits of the run from 0. */
  readonly commit: number;
  readonly moment: 'before' | 'after';
}

interface Calls {
  /** Without `storage`, it connects as a client. */
  join(options: object): undefined;
  work(options: WorkflowsOptions): undefined;
  call(method: 'start' | 'notify' | 'cancel' | 'remove', id: string, value?: string | object): undefined;
  append(id: string, idempotencyKey: string, value: number): number;
  /** @returns the statuses of the runs, once they have ended */
  ends(ids: readonly string[]): (string | null)[];
  /** @returns whether each run is in a direct turn, and has never enqueued a job */
  areDirect(ids: readonly string[]): boolean[];
  /** Runs the saga undisturbed. @returns the method of each commit */
  rehearse(id: string): string[];
  /** Starts a saga for each point. Each logs `held` before the commit of its point. */
  hold(points: readonly Point[]): undefined;
  /** Takes the held runs to their points `after`. Their answers are held back. */
  commit(): undefined;
  /** Lets the held runs go on, and waits until their turns have been released. */
  resume(): undefined;
  /** Starts short runs, whose first steps last until `finishSteps`, or until they are aborted. */
  startLong(ids: readonly string[]): undefined;
  finishSteps(): undefined;
  /** Starts a short run, whose first step blocks the event loop until the file exists. */
  startBlocking(id: string, file: string): undefined;
  /** Starts so many runs at once that the last waits for longer than this. */
  burst(waitMs: number): undefined;
  close(drainMs: number): undefined;
  stop(): undefined;
}

interface Line extends LogLine {
  readonly id?: string;
  /** Of `attempt`. `request` is the async context that the step has seen. */
  readonly what?: string;
  readonly key?: string;
  readonly request?: string;
  /** Of `held`. The last one has not been sent yet. */
  readonly commits?: readonly string[];
}

export class App extends Child<Calls> {
  /** As `call`, but it rejects if the call has failed. */
  async ask<Name extends keyof Calls>(name: Name, ...given: Parameters<Calls[Name]>) {
    const answer = await this.call(name, ...given);
    if (!answer.ok)
      throw new Error(`${name} has failed with ${answer.code}: ${answer.message}\n${this.tail}`);
    return answer.result;
  }
}

export class Apps implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-direct-'));
  readonly #lines: Line[] = [];
  readonly #all: App[] = [];

  /** @param release the folder of a build */
  async start(options: object, release = workingTree): Promise<App> {
    const command = [process.execPath, join(import.meta.dirname, 'app.mjs'), release];
    const app = new App(command, join(this.folder, 'log'), (line) => this.#lines.push(line));
    this.#all.push(app);
    await app.ask('join', options);
    return app;
  }

  lines(event: 'attempt' | 'held' | 'warning', id?: string): Line[] {
    return this.#lines.filter((line) => line.event === event && (id === undefined || line.id === id));
  }

  /** The steps and undos of a run that have begun. */
  trailOf(id: string): string[] {
    return this.lines('attempt', id).map(({ what }) => String(what));
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    for (const deadlineMs = performance.now() + patient.timeoutMs / 2; !holds(); await sleep(20))
      if (performance.now() > deadlineMs)
        throw new Error(`timed out waiting until ${what}: ${this.#all.map(({ tail }) => tail).join('\n')}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.map((app) => app.end('SIGKILL')));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
