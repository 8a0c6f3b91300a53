/** An actor with methods for the tests of cancellation and streams, and a system of two nodes for it in virtual time. */
import {
  type ActorContext,
  type ActorSystem,
  type ActorSystemOptions,
  defineActor,
  type MethodCall,
  methods,
  type RefOf,
  silentLog,
  streams,
} from '@quorate/core';
import { type ActorSimulation, simulateActors } from '../../src/index.ts';

export const url = 'file:///worker.js';
export const patiently = { timeoutMs: 600_000 };

interface Scene {
  /** What the methods have done. */
  readonly steps: string[];
  /** The failures of actors, and the lines of the level `error`. */
  readonly errors: string[];
  yielded: number;
  /** A factory waits for what this returns. */
  onStart?: (context: ActorContext) => unknown;
}

export const waitIn = ({ clock }: ActorContext, ms: number): Promise<void> =>
  new Promise((resolve) => clock.after(ms, resolve));

const workerIn = (scene: Scene) =>
  defineActor(async (context) => {
    await scene.onStart?.(context);
    return {
      receive: methods({
        echo: (value: unknown) => value,
        raise(thrown: unknown) {
          throw thrown;
        },
        /** Ignores its signal. */
        async work(ms: number) {
          scene.steps.push(`work on ${context.node}`);
          await waitIn(context, ms);
          return context.node;
        },
        /** Waits for its signal, and then throws. */
        async obey(throws: 'reason' | 'AbortError' | 'wrapped' | 'bug') {
          const signal = context.abortSignal();
          if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
          scene.steps.push(signal.reason.code);
          throw {
            reason: signal.reason,
            AbortError: new DOMException('aborted', 'AbortError'),
            wrapped: new Error('the download failed', { cause: signal.reason }),
            bug: new Error('a bug'),
          }[throws];
        },
        async late() {
          await waitIn(context, 1);
          context.abortSignal();
        },
        async *count(
          length: number,
          { everyMs = 0, end }: { everyMs?: number; end?: 'throw' | 'function' } = {},
        ) {
          try {
            for (let item = 0; item < length; item++) {
              if (everyMs > 0) await waitIn(context, everyMs);
              scene.yielded++;
              yield item;
            }
            if (end === 'throw') throw new Error('a bad row');
            if (end === 'function') yield { run() {} } as never;
          } finally {
            scene.steps.push('closed');
          }
        },
        list: async (...items: unknown[]) => items,
        relay: (address: string, call: unknown) => context.actor(address).ask(call, patiently),
        /** Reads one item, and neither continues nor leaves. */
        async peek(address: string) {
          await streams(context.actor<MethodCall<{ count(length: number): number[] }>>(address))
            .count(100)
            .next();
        },
      }),
    };
  });

export type Worker = RefOf<ReturnType<typeof workerIn>>;

export async function inWorkshop(
  workload: (system: ActorSystem, scene: Scene & ActorSimulation) => Promise<void>,
  options: Partial<ActorSystemOptions> = {},
): Promise<void> {
  const scene: Scene = { steps: [], errors: [], yielded: 0 };
  const log = { ...silentLog, error: (line: string) => scene.errors.push(line) };
  await simulateActors(
    { nodes: ['a', 'b'], log, seed: 1, ...options, modules: { [url]: workerIn(scene) } },
    (system, simulation) => {
      for (const event of ['actor-failed', 'actor-restarting'] as const)
        system.on(event, ({ error }) => scene.errors.push(error.message));
      return workload(system, Object.assign(scene, simulation));
    },
  );
}

/** Where an actor can be for the app. */
export const places = ['a/worker', 'app/worker', 'pool'] as const;

export function workerAt(system: ActorSystem, place: string): Promise<Worker> {
  return place === 'pool' ? system.pool('worker', url, { nodes: ['a'] }) : system.spawn(place, url);
}
