/** Replays the programs of one actor on plain maps, in the order in which they took effect. */
import { expect } from 'vitest';
import { type Lines, runProgram } from './collection-program.mjs';

export interface ProgramRun {
  readonly id: string;
  readonly program: number;
  readonly turn: number;
  readonly seen: string;
}

class Model extends Map<number, string> implements Lines {
  range(from = -Infinity, to = Infinity) {
    return [...this]
      .filter(([key]) => key >= from && key < to)
      .sort(([one], [other]) => one - other)
      .values();
  }

  reverseRange(from?: number, to?: number) {
    return [...this.range(from, to)].reverse().values();
  }

  prune({ keep = 0, before }: Parameters<Lines['prune']>[0]): boolean {
    const doomed = [...this.range(undefined, before)].slice(0, Math.max(0, this.size - keep));
    for (const [key] of doomed.slice(0, 1_000)) this.delete(key);
    return doomed.length > 1_000;
  }
}

/** Checks what each program has read. @returns the entries that must remain */
export function replay(
  history: readonly ProgramRun[],
  id: string,
): Record<'one' | 'other', [number, string][]> {
  const [one, other] = [new Model(), new Model()];
  const calls = history.filter((call) => call.id === id).sort((first, second) => first.turn - second.turn);
  for (const [turn, call] of calls.entries())
    expect(call).toEqual({ ...call, turn, seen: runProgram(call.program, [one, other]) });
  return { one: [...one.range()], other: [...other.range()] };
}
