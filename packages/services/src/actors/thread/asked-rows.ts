/** A collection as it was before a request, which the handler thread reads by asking its node. */
import type { PackedState } from '../packed-state.ts';
import type { Bytes } from '../replicated/pages/collection-keys.ts';
import type { Page, Presence, Rows } from '../writes.ts';

export type RowsCall =
  | readonly ['has' | 'get', key: Bytes]
  | readonly ['page', from: Bytes, to: Bytes, isReverse: boolean, limit: number]
  | readonly ['sizeWith', changes: Presence];

/** It remembers the last answers, because a handler often changes what it has just read, and then reads on from there. */
export function askedRows(ask: (...call: RowsCall) => unknown): Rows {
  let recent = new Map<Bytes, PackedState | null>();
  let last: { from: Bytes; to: Bytes; isReverse: boolean; page: Page } | undefined;
  return {
    has: (key) => (recent.has(key) ? recent.get(key) !== null : (ask('has', key) as boolean)),
    get(key) {
      if (!recent.has(key)) recent = new Map([[key, ask('get', key) as PackedState | null]]);
      return recent.get(key) ?? undefined;
    },
    page(from, to, isReverse, limit) {
      if (last?.isReverse === isReverse && from >= last.from && to <= last.to) {
        const [entries, mayHaveMore] = last.page;
        const rest = entries.filter(([key]) => key >= from && key < to);
        if (rest.length > 0 || !mayHaveMore)
          return [rest.slice(0, limit), mayHaveMore || rest.length > limit];
      }
      const page = ask('page', from, to, isReverse, limit) as Page;
      last = { from, to, isReverse, page };
      recent = new Map(page[0]);
      return page;
    },
    sizeWith: (changes) => ask('sizeWith', changes) as number,
  };
}
