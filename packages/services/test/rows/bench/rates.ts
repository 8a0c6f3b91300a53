/** Calls a second where they have to wait: for a distant standby, and for a slow disk. */
import { strictEqual } from 'node:assert';
import { randomUUID } from 'node:crypto';
import type { DurableActors } from '@quorate/services';
import pg from 'pg';
import { Child } from '../child.ts';
import { makeSynchronous, onRows, patient, Site, times, urlOf } from '../site.ts';
import { cartModule, farFutureMs, noteBytes } from './copies.ts';
import { report } from './figures.ts';
import { largeDatabase } from './large-database.ts';

async function perSecond(
  inFlight: number,
  forMs: number,
  call: (caller: number) => Promise<unknown>,
): Promise<number> {
  const beganAtMs = performance.now();
  let calls = 0;
  await times(inFlight, async (caller) => {
    for (; performance.now() - beganAtMs < forMs; calls++) await call(caller);
  });
  return (1_000 * calls) / (performance.now() - beganAtMs);
}

export async function standby(site: Site): Promise<void> {
  const primary = await site.server();
  const distant = await site.address(primary, 40);
  const follower = site.own(await primary.startStandby());
  await follower.set(
    'primary_conninfo',
    `${await follower.sql('SHOW primary_conninfo')} port=${distant.port}`.replaceAll("'", "''"),
  );
  await follower.restart();
  await makeSynchronous(primary);
  for (const [home, storage] of Object.entries({ rows: onRows(primary), log: primary.newPrefix() })) {
    await using own = new Site();
    const children = Array.from({ length: 6 }, () => own.own(new Child(storage, cartModule)));
    await Promise.all(children.map(({ ready }) => ready));
    const rateAt = (count: number, forMs: number) =>
      perSecond(count, forMs, async (at) => children[at]?.ask('call', randomUUID(), patient, 'add'));
    await rateAt(6, 2_000);
    report(
      `${home}, single calls a second at six instances over one`,
      [await rateAt(6, 4_000)],
      [await rateAt(1, 4_000)],
      home === 'rows' ? { min: 4 } : undefined,
    );
  }
}

export async function cold(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder, { isSlow: true });
  type Carts = DurableActors<unknown, { add(actor: unknown, remindAtMs: number): number }>;
  const { actors } = await site.app<Carts>(onRows(database), cartModule);
  const pool = new pg.Pool({ connectionString: urlOf(database), max: 10 }).on('error', () => undefined);
  site.own({ [Symbol.asyncDispose]: () => pool.end() });
  const call = async (hasMore: boolean): Promise<void> => {
    const cart = actors.at(database.anyId(), {
      ...patient,
      idempotencyKey: hasMore ? randomUUID() : undefined,
    });
    strictEqual(await cart.add(hasMore ? farFutureMs + Date.now() : 0), noteBytes);
  };
  const transact = async (hasMore: boolean): Promise<void> => {
    const [client, row] = [await pool.connect(), [database.kind, database.anyId()]];
    await client.query('BEGIN');
    const { rows } = await client.query(
      'SELECT state FROM quorate.actor_states WHERE kind = $1 AND id = $2 FOR UPDATE',
      row,
    );
    await client.query('UPDATE quorate.actor_states SET state = $3 WHERE kind = $1 AND id = $2', [
      ...row,
      rows[0].state,
    ]);
    if (hasMore) {
      const timed = [...row, farFutureMs + Date.now()];
      await client.query("INSERT INTO quorate.actor_keys VALUES ($3, $1, $2, $4, '')", [
        ...timed,
        randomUUID(),
      ]);
      await client.query(
        'INSERT INTO quorate.actor_wakes VALUES ($3, $1, $2) ON CONFLICT (kind, id) DO UPDATE SET due = $3',
        timed,
      );
    }
    await client.query('COMMIT');
    client.release();
  };
  for (const work of [call, transact]) await perSecond(64, 2_000, () => work(true));
  for (const hasMore of [false, true]) {
    const rates: [number[], number[]] = [[], []];
    for (let round = 0; round < 5; round++)
      for (const [at, work] of [call, transact].entries()) {
        await database.evict();
        rates[at]?.push(await perSecond(64, 2_500, () => work(hasMore)));
      }
    report(`calls a second over transactions, ${hasMore ? 'with' : 'without'} keys and timers`, ...rates, {
      min: 0.5,
    });
  }
}
