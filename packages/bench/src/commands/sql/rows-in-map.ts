/** Numbered rows in a `SortedMap`. A command sets one row, or fills many. */
import { defineStateMachine, SortedMap } from '@quorate/consensus';

export const rowBytes = 1_000;

export type RowsCommand = readonly [id: number, body: string] | readonly [first: number, count: number];

export function rowsOf([first, bodyOrCount]: RowsCommand): (readonly [id: number, body: string])[] {
  if (typeof bodyOrCount === 'string') return [[first, bodyOrCount]];
  return Array.from({ length: bodyOrCount }, (_, at) => [first + at, bodyOf(first + at)]);
}

/** Unlike `repeat` and `padEnd`, this gives a string that takes its full size in memory. */
export const bodyOf = (number: number): string => Buffer.alloc(rowBytes, `${number} `).toString('latin1');

export default defineStateMachine<RowsCommand, number, void, unknown>({ version: 1 }, () => {
  const rows = new SortedMap<number, string>();
  return {
    apply(command) {
      for (const [id, body] of rowsOf(command)) rows.set(id, body);
    },
    query: (id) => rows.get(id),
    snapshot: () => rows.snapshot(),
    restore: (saved) => rows.restore(saved),
  };
});
