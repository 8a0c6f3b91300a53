/** The actors and the state machine that only seeds with slow work have. */
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { type DurableActorDefinition, defineDurableActor } from '@quorate/services';
import type { Run } from './run.ts';
import { slowStatementMs } from './work-time.ts';

export interface Report {
  builds: number;
  timerMs: number;
}

export type ReportMethods = {
  build(actor: never, durationMs: number): number;
  buildByTimer(actor: never, durationMs: number): void;
  buildByMessage(actor: never, id: string, durationMs: number): void;
};

type Definition = DurableActorDefinition<Report, ReportMethods>;

/** Each actor counts its builds, which take as long as the caller says. */
export function reportsOf({ world }: Run): Definition {
  const build = (report: Report, durationMs: number): number => {
    world.spend(durationMs);
    return ++report.builds;
  };
  return defineDurableActor({
    state: { builds: 0, timerMs: 0 },
    timers: { due: ({ state }) => void build(state, state.timerMs) },
    methods: {
      build: ({ state }, durationMs: number) => build(state, durationMs),
      buildByTimer({ state, nowMs, setTimer }, durationMs: number) {
        state.timerMs = durationMs;
        setTimer('due', nowMs + 200);
      },
      buildByMessage({ send }, id: string, durationMs: number) {
        send<Definition>('reports', id).build(durationMs);
      },
    },
  });
}

/** Lists its commands. Each takes as long as a slow statement. */
export function slowListOf({ world }: Run): StateMachineDefinition {
  return defineStateMachine({ version: 1 }, () => {
    let ids: unknown[] = [];
    return {
      apply(id) {
        world.spend(slowStatementMs);
        ids.push(id);
      },
      query: () => [...ids],
      snapshot: () => [...ids],
      restore(saved) {
        ids = saved as unknown[];
      },
    };
  });
}
