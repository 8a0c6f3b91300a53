/** An instance in a process of its own, which can be killed and frozen. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { killIfLeft } from '../../../bench/dist/platform/watchdog.js';

export class Child implements AsyncDisposable {
  /** Resolves when it has opened its actors. */
  readonly ready: Promise<void>;
  readonly #process: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #waiting = new Map<number, (value: unknown, error?: object) => void>();
  #requests = 0;

  /** @param folder this one, or the same in the build of another release */
  constructor(
    postgres: object,
    module: URL,
    env: NodeJS.ProcessEnv = {},
    folder = new URL('./', import.meta.url),
  ) {
    this.#process = fork(new URL('./modules/instance.mjs', folder), {
      execArgv: [],
      env,
      serialization: 'advanced',
    });
    killIfLeft(this.#process);
    this.#process.on('message', ([number, value, error]: [number, unknown, object?]) =>
      this.#waiting.get(number)?.(value, error),
    );
    this.#exited = once(this.#process, 'close').then(() => {
      for (const settle of this.#waiting.values()) settle(undefined, ended);
    });
    this.ready = this.ask('start', postgres, module.href);
  }

  /** @param action one of `modules/instance.mjs`, or of the module's `openActions` */
  ask<Result>(action: string, ...args: unknown[]): Promise<Result> {
    const number = this.#requests++;
    return new Promise((resolve, reject) => {
      const settle = (value: unknown, error?: object): void => {
        this.#waiting.delete(number);
        if (error === undefined) resolve(value as Result);
        else reject(Object.assign(new Error(), error));
      };
      this.#waiting.set(number, settle);
      this.#process.send([number, action, args], (error) => error && settle(undefined, ended));
    });
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process.kill(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process.kill('SIGKILL');
    await this.#exited;
  }
}

const ended = { code: 'ERR_OUTCOME_UNKNOWN', message: 'the instance has ended' };
