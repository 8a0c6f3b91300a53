/** A process of an app that answers calls over IPC. */
import type { ClusterOptions } from '@quorate/cluster';
import type { Child, Children } from './child.ts';

export interface Message {
  readonly isReady?: true;
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: string;
}

export class AppProcess {
  isServing = false;
  readonly options: ClusterOptions;
  readonly #child: Child<Message>;
  readonly #answers: ((message: Message) => void)[] = [];

  constructor(children: Children<Message>, program: string, options: ClusterOptions, release: string) {
    this.options = options;
    this.#child = children.start(program, JSON.stringify(options), release);
    this.#child.process.on('message', (message: Message) => {
      if (message.isReady) this.isServing = true;
      if (message.id !== undefined) this.#answers[message.id]?.(message);
    });
    this.#child.process.on('close', () => {
      for (const answer of this.#answers) answer({ error: 'the process has ended' });
    });
  }

  call<Result>(name: string, ...args: unknown[]): Promise<Result> {
    return new Promise((resolve, reject) => {
      const id = this.#answers.length;
      this.#answers.push(({ result, error }) =>
        error === undefined ? resolve(result as Result) : reject(new Error(`${name}: ${error}`)),
      );
      this.#child.process.send({ id, name, args }, (error) => error && reject(error));
    });
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.isServing = false;
    await this.#child.end(signal);
  }
}
