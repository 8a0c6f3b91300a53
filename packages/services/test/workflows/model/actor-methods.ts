/** Lets a test watch or spoil the methods of a run's actor. */
import { handlersOf } from '../../../src/actors/definition.ts';
import runActor from '../../../src/workflows/actor.ts';
import type { Entry, Lease, RunState, Taker, TurnInput } from '../../../src/workflows/run-format.ts';

type Run = { readonly id: string; readonly state: RunState };
export type Begin = [input: TurnInput, worker: Taker, from: number];
type Methods = {
  start(run: Run, ...given: unknown[]): unknown;
  startChild(run: Run, ...given: unknown[]): unknown;
  record(run: Run, lease: Lease, event: Extract<Entry, { kind: 'settled' }>): unknown;
  take(run: Run, ...given: unknown[]): [unknown, { state: RunState } | null];
  begin(run: Run, ...given: Begin): { entries: [number, Entry][] } | null;
};

/** Replaces a method until the result is disposed. */
export function wrap<Name extends keyof Methods>(
  name: Name,
  change: (method: Methods[Name]) => Methods[Name],
): Disposable {
  const methods = handlersOf(runActor).methods as Map<string, unknown>;
  const original = methods.get(name) as Methods[Name];
  methods.set(name, change(original));
  return { [Symbol.dispose]: () => void methods.set(name, original) };
}

export function together(...wraps: Disposable[]): Disposable {
  return {
    [Symbol.dispose]() {
      for (const one of wraps) one[Symbol.dispose]();
    },
  };
}
