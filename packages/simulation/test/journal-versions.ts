/**
 * Three versions of a journal, for the tests of upgrades: the first saves a value, the others bytes, and the last has lease
 * time. Every row says under which version it was applied, so a command under the wrong rules shows in the state.
 */
import { defineStateMachine, NotYet, SnapshotMap, SortedMap } from '@quorate/consensus';
import type { Release } from '../src/workload/releases.ts';

export type Row = readonly [id: string, appliedUnder: number];
/** `never` has no answer under version 1. */
export type Query = 'rows' | 'never';
export interface Journal {
  readonly version: number;
  readonly rows: readonly Row[];
}

export const first = defineStateMachine<string, Query, number, Journal>({ version: 1 }, () => {
  let rows: Row[] = [];
  return {
    apply(id) {
      rows.push([id, 1]);
      return 1;
    },
    query: (query) => (query === 'never' ? new NotYet('never') : { version: 1, rows }),
    digest: () => rows.join(),
    snapshot: () => rows,
    restore(saved) {
      rows = saved as Row[];
    },
  };
});

export const second = defineStateMachine<string, Query, number, Journal>(
  {
    version: 2,
    previous: first,
    migrate(saved: readonly Row[]) {
      const rows = new SnapshotMap<number, Row>();
      for (const row of [...saved, ['migrated to 2', 2] as const]) rows.set(rows.size, row);
      return rows.snapshot();
    },
  },
  () => {
    const rows = new SnapshotMap<number, Row>();
    const all = (): Row[] => Array.from(rows, ([, row]) => row);
    return {
      apply(id) {
        rows.set(rows.size, [id, 2]);
        return 2;
      },
      query: () => ({ version: 2, rows: all() }),
      digest: () => all().join(),
      snapshot: () => rows.snapshot(),
      restore: (saved) => rows.restore(saved),
    };
  },
);

/** Adds the row `woken` a moment after its migration. */
export const third = defineStateMachine<string, Query, number, Journal>(
  {
    version: 3,
    previous: second,
    async migrate(saved) {
      const old = new SnapshotMap<number, Row>();
      await old.restore(saved);
      const rows = new SortedMap<number, Row>();
      for (const [at, row] of old) rows.set(at, row);
      rows.set(rows.size, ['migrated to 3', 3]);
      return rows.snapshot();
    },
  },
  () => {
    const rows = new SortedMap<number, Row>();
    const all = (): Row[] => Array.from(rows, ([, row]) => row);
    const has = (wanted: string): boolean => all().some(([id]) => id === wanted);
    return {
      apply(id) {
        rows.set(rows.size, [id, 3]);
        return 3;
      },
      query: () => ({ version: 3, rows: all() }),
      wakeAtMs: () => (has('migrated to 3') && !has('woken') ? 100 : undefined),
      wake: () => void rows.set(rows.size, ['woken', 3]),
      digest: () => all().join(),
      snapshot: () => rows.snapshot(),
      restore: (saved) => rows.restore(saved),
    };
  },
);

/** The journal as the cluster's own state machine, and under the key `journal`. */
export function releaseOf(journal: typeof first): Release {
  return { stateMachine: journal, stateMachines: { journal } };
}
