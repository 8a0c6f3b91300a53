/**
 * The benchmarks of actors in rows, on servers of their own. After a build, on Linux:
 *
 *     npx tsx packages/services/test/rows/bench/main.ts standby
 *     npx tsx packages/services/test/rows/bench/main.ts fill|start|cold FOLDER
 *
 * The first use of a folder fills it with 12 GB, which you have to remove. `cold` needs a C compiler.
 */
import { strictEqual } from 'node:assert';
import { randomInt, randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import type { DurableActors } from '@quorate/services';
import pg from 'pg';
import { Child } from '../child.ts';
import { makeSynchronous, onRows, patient, Site, times, urlOf } from '../site.ts';
import { actorCount, cartModule, farFutureMs, idOf, largeDatabase, noteBytes } from './large-database.ts';

const anyId = (): string => idOf(1 + randomInt(actorCount));
const median = (values: number[]): number =>
  values.toSorted((one, other) => one - other)[values.length >> 1] as number;

function report(what: string, values: number[], baseline: number[]): void {
  const shown = (all: number[]): string => `${median(all).toFixed(0)} (${all.map(Math.round).join(', ')})`;
  console.log(
    `${what}: ${shown(values)} over ${shown(baseline)} = ${(median(values) / median(baseline)).toFixed(2)}`,
  );
}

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

async function standby(site: Site): Promise<void> {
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
    );
  }
}

async function start(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder);
  const sample = (storage: object) => ({ storage, ms: [] as number[], mb: [] as number[] });
  const [large, empty] = [
    sample(onRows(database)),
    sample(onRows(database, { schema: 'empty', prefix: `/${randomUUID()}` })),
  ];
  // The first round creates the empty prefix, and does not count.
  for (let round = 0; round <= 5; round++)
    for (const { storage, ms, mb } of [large, empty]) {
      await database.evict();
      const beganAtMs = performance.now();
      await using child = new Child(storage, cartModule);
      await child.ready;
      strictEqual(
        await child.ask('call', anyId(), patient, 'add'),
        storage === large.storage ? noteBytes : 0,
      );
      if (round > 0) ms.push(performance.now() - beganAtMs);
      if (round > 0) mb.push((await child.ask<number>('memory')) / 1e6);
      await child.ask('stop');
    }
  report('milliseconds to the first call, large over empty', large.ms, empty.ms);
  report('resident MB at the first call, large over empty', large.mb, empty.mb);
}

async function cold(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder, { isSlow: true });
  type Carts = DurableActors<unknown, { add(actor: unknown, abandonAtMs: number): number }>;
  const { actors } = await site.app<Carts>(onRows(database), cartModule);
  const pool = new pg.Pool({ connectionString: urlOf(database), max: 10 }).on('error', () => undefined);
  site.own({ [Symbol.asyncDispose]: () => pool.end() });
  const call = async (hasMore: boolean): Promise<void> => {
    const cart = actors.at(anyId(), { ...patient, idempotencyKey: hasMore ? randomUUID() : undefined });
    strictEqual(await cart.add(hasMore ? farFutureMs + Date.now() : 0), noteBytes);
  };
  const transact = async (hasMore: boolean): Promise<void> => {
    const [client, row] = [await pool.connect(), [database.kind, anyId()]];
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
    report(`calls a second over transactions, ${hasMore ? 'with' : 'without'} keys and timers`, ...rates);
  }
}

const [name = '', folder] = process.argv.slice(2);
const benchmark = new Map(Object.entries({ standby, fill: largeDatabase, start, cold })).get(name);
if (benchmark === undefined || (name !== 'standby' && folder === undefined))
  throw new Error('usage: main.ts standby, or main.ts fill|start|cold FOLDER');
await using site = new Site();
await benchmark(site, resolve(folder ?? ''));
