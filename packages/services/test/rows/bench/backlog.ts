/** Two instances find timers that are all due together, and as many expired keys. They have to serve calls meanwhile. */
import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { Child } from '../child.ts';
import { onRows, patient, type Site } from '../site.ts';
import { cartModule, copyRows, farFutureMs, idOf, writeModels } from './copies.ts';
import { quantile, verdict } from './figures.ts';

const [sampleMs, stallMs] = [5_000, 60_000];

export async function backlog(site: Site, count: number): Promise<void> {
  const server = await site.server();
  const session = await site.session(server);
  await writeModels(onRows(server));
  const [dueMs, copies] = [Date.now(), { of: 'timed', last: count } as const];
  // The time of a timer is stored as decimal text, and both times have 13 digits.
  const timers = `decode(replace(encode(timers, 'escape'), '${farFutureMs}', '${dueMs}'), 'escape')`;
  await copyRows(session, 'states', { ...copies, set: { timers } });
  await copyRows(session, 'wakes', { ...copies, set: { due: dueMs, since: dueMs } });
  await copyRows(session, 'keys', { ...copies, set: { expires: dueMs } });

  const children = [0, 1].map(() => site.own(new Child(onRows(server), cartModule)));
  await Promise.all(children.map(({ ready }) => ready));
  const [latencies, failures]: [number[], string[]] = [[], []];
  let isOver = false;
  const load = children.map(async (child) => {
    for (; !isOver; await sleep(100)) {
      const beganAtMs = performance.now();
      await child
        .ask('call', `live/${randomInt(1_000)}`, { idempotencyKey: randomUUID() }, 'add')
        .catch(({ message }) => failures.push(message));
      latencies.push(performance.now() - beganAtMs);
    }
  });
  await Promise.all([
    workedOff(session, 'due timers', `wakes WHERE due < ${farFutureMs}`),
    workedOff(await site.session(server), 'expired keys', `keys WHERE expires = ${dueMs}`),
  ]).finally(() => (isOver = true));
  await Promise.all(load);

  const [median, high, longest] = [0.5, 0.99, 1].map((share) => quantile(latencies, share).toFixed());
  console.log(
    `The calls took ${median} ms at the median, ${high} ms at the 99th percentile, and at most ${longest} ms.`,
  );
  verdict(
    failures.length === 0,
    [`${failures.length} of ${latencies.length} calls failed`, ...failures.slice(0, 1)].join(': '),
  );
  // The rows are compared first, because a read runs a timer that is still due.
  const { rows } = await session.query(`SELECT count(*)::int FROM quorate.actor_states
    WHERE length(id) = 36 AND timers = '' GROUP BY state`);
  const first = await children[0]?.ask<{ rung: number }>('get', idOf(1), patient);
  verdict(rows[0]?.count === count && first?.rung === 1, `each of ${count} timers has to run exactly once`);
  const peaks = await Promise.all(children.map((child) => child.ask<number>('peakMemory')));
  console.log(`An instance took at most ${(Math.max(...peaks) / 1e6).toFixed()} MB.`);
}

async function workedOff(session: pg.Client, what: string, rows: string): Promise<void> {
  const beganAtMs = performance.now();
  for (let [least, fellAtMs] = [Infinity, beganAtMs]; ; await sleep(sampleMs)) {
    const left: number = (await session.query(`SELECT count(*)::int FROM quorate.actor_${rows}`)).rows[0]
      .count;
    if (left < least) [least, fellAtMs] = [left, performance.now()];
    const line = `${left} ${what} are left after ${((performance.now() - beganAtMs) / 1_000).toFixed()} s`;
    if (left === 0 || performance.now() - fellAtMs > stallMs) return verdict(left === 0, line);
    console.log(line);
  }
}
