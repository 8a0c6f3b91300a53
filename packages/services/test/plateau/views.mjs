/** The tables of the actors, and what their views must show. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ticketsOf } from './lists.mjs';

/** On members a table is only checked, and the log of PostgreSQL refuses it. The threads of handlers read this too. */
export const withTable = (table) => (process.env.QUORATE_PLATEAU_WAY === 'postgres' ? {} : { table });

export function openViews(pool, schema) {
  const select = async (text) => (await pool.query(text)).rows;
  const readPayers = () => select(`select id, cents, bills from ${schema}.payers`);
  const readTickets = () =>
    select(`select id, round, is_open, rank, tags from ${schema}.tickets order by round, rank`);

  /** A view appears when its actors have been scanned. The last attempt throws. */
  async function untilReadable(read) {
    for (const endMs = performance.now() + 60_000; performance.now() < endMs; await sleep(250))
      if (await read().then(Boolean, () => false)) return;
    await read();
  }

  return {
    prepare: () => untilReadable(readTickets),
    /** The calls of `passTickets` for this round have returned, so the view has to show all of them. */
    async expectTickets(own) {
      const rowsOf = (round) =>
        ticketsOf(round).map((id, rank) => {
          const tags = ['all', `round ${round}`];
          return { id, round, is_open: round === own || rank >= 2, rank, tags };
        });
      assert.deepEqual(await readTickets(), [...rowsOf(own - 1), ...rowsOf(own)]);
    },
    /** @returns the payers whose row differs from their state, or who have only one of the two */
    async misshownPayers(actors) {
      await untilReadable(readPayers);
      const rows = new Map((await readPayers()).map(({ id, ...row }) => [id, row]));
      const states = new Map(actors.map(({ id, state }) => [id, state]));
      const ids = new Set([...rows.keys(), ...states.keys()]);
      return [...ids].filter((id) => !isDeepStrictEqual(rows.get(id), states.get(id)));
    },
  };
}
