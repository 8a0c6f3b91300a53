/** Simulates one seed with a planted bug, in a thread that has loaded the sources through `source-hooks.mjs`. */
import type { AnyFunction, Removal } from '../../../../simulation/test/guards/removal.ts';
import {
  type LifecycleResult,
  simulateLifecycle,
} from '../../../src/commands/sim/lifecycle/simulate-lifecycle.ts';
import { plantedBugs } from './planted-bugs.ts';

export type Task = Parameters<typeof simulateLifecycle>[0] & { readonly bug?: string };

export async function simulateWith({ bug, ...options }: Task): Promise<LifecycleResult> {
  const removals = plantedBugs.find((planted) => planted.bug === bug)?.removals ?? [];
  const undos: (() => void)[] = [];
  try {
    for (const removal of removals) undos.push(await remove(removal));
    return await simulateLifecycle(options);
  } finally {
    for (const undo of undos) undo();
  }
}

/** @returns the function that undoes the removal */
async function remove(removal: Removal): Promise<() => void> {
  if (!('file' in removal)) throw new TypeError('only a function or a method can be removed here');
  const { file, name } = removal;
  const module = await import(new URL(`../../../../${file}`, import.meta.url).href);
  const owner: Record<string, AnyFunction> =
    removal.kind === 'method' ? module[removal.type].prototype : module.replaceable;
  const original = owner[name];
  if (original === undefined) throw new TypeError(`${file} has no function ${name}`);
  const spoiled = removal.spoil(original);
  owner[name] = function (this: unknown, ...values: unknown[]) {
    return removal.kind === 'method' ? spoiled(this, ...values) : spoiled(...values);
  };
  return () => {
    owner[name] = original;
  };
}
