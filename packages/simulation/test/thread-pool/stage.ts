/** A pool that owns its threads in a simulated process, with an actor that records what happens in them. */
import { defineActor, methods, silentLog, type ThreadPool, type ThreadPoolOptions } from '@quorate/core';
import { openPool } from '../../../core/src/thread-pool/open-pool.ts';
import type { NodeWorker } from '../../src/world/node-worker.ts';
import { World } from '../../src/world/world.ts';

export type Deed = 'work' | 'throw' | 'crash' | 'loop' | 'quit';

/** One run of the actor's factory that has succeeded. */
export interface Life {
  readonly thread: NodeWorker;
  readonly argument: unknown;
  hasStopped: boolean;
}

export interface Run {
  readonly id: number;
  readonly life: Life;
  readonly atMs: number;
}

const url = 'file:///member.js';

export class Stage {
  readonly world: World;
  readonly lives: Life[] = [];
  readonly runs: Run[] = [];
  readonly warnings: string[] = [];
  /** What the factory does from now on. It always throws for the argument `bad`. */
  factory: 'works' | 'throws' | 'hangs' | 'quits soon' = 'works';

  readonly #actor = defineActor(async (context) => {
    const thread = this.process.nodes.get(context.node) as NodeWorker;
    const pass = (ms: number) => new Promise<void>((resolve) => thread.clock.after(ms, resolve));
    if (this.factory === 'hangs') await new Promise(() => {});
    if (this.factory === 'throws' || context.argument === 'bad') throw new Error('the factory is broken');
    if (this.factory === 'quits soon') context.timers.after(0, () => context.stop());
    const life: Life = { thread, argument: context.argument, hasStopped: false };
    this.lives.push(life);
    return {
      receive: methods({
        run: async (id: number, ms: number, deed: Deed) => {
          this.runs.push({ id, life, atMs: this.nowMs });
          await pass(ms);
          if (deed === 'throw') throw new Error('a bad input');
          if (deed === 'quit') context.stop();
          if (deed === 'crash') thread.crash();
          if (deed === 'loop') thread.clock.pause();
          if (deed === 'crash' || deed === 'loop') await new Promise(() => {});
          return id;
        },
        async *count(pausesMs: number[]) {
          for (const ms of pausesMs) yield await pass(ms).then(() => ms);
        },
      }),
      async stopped() {
        await pass(5);
        life.hasStopped = true;
      },
    };
  });

  readonly process;

  constructor(seed: number) {
    this.world = new World({ seed });
    this.process = this.world.machine('host').spawn({ modules: { [url]: this.#actor } });
  }

  get nowMs(): number {
    return this.world.time.nowMs;
  }

  /** As the operating system counts them. */
  get threads(): number {
    return this.process.threads.size - 1;
  }

  open(options: ThreadPoolOptions, open = openPool): Promise<Pool> {
    const log = { ...silentLog, warn: (line: string) => void this.warnings.push(line) };
    return open(url, this.process.on({ log, ...options })) as Promise<Pool>;
  }
}

interface Methods {
  run(id: number, ms: number, deed: Deed): number;
  count(pausesMs: number[]): AsyncGenerator<number>;
}

export type Pool = ThreadPool<Methods>;
