/**
 * Under a paced load with constant live data, the tables and the database's work for a call have to level off. The
 * server keeps its default autovacuum, which reaches each table every few minutes, so a short run says little.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DurableActors } from '@quorate/services';
import { coresUsed, cpuMsBelow, serverPidIn } from '../cpu-time.ts';
import { onRows, patient, type Site, times } from '../site.ts';
import { verdict } from './figures.ts';

type Rooms = DurableActors<
  { posted: number; heard: number },
  { post(actor: unknown, neighbor: string): void }
>;

const [roomCount, callsPerSecond, samplesPerThird] = [2_000, 100, 8];
/** From the second third to the last, a figure that is proportional to all calls so far grows by half or more. */
const growthMax = 1.25;
const noiseMb = 0.3;

const statistics = `SELECT
  (SELECT (blks_hit + blks_read)::float FROM pg_stat_database WHERE datname = current_database()) AS buffers,
  (SELECT json_object_agg(relname, pg_total_relation_size(relid) / 1e6 ORDER BY relname) FROM pg_stat_user_tables) AS sizes`;

export async function steady(site: Site, minutes: number): Promise<void> {
  const server = await site.server();
  const session = await site.session(server);
  const pid = serverPidIn(server.data);
  const { actors, warnings } = await site.app<Rooms>(onRows(server), new URL('./room.mjs', import.meta.url));
  let calls = 0;
  const post = (): Promise<void> =>
    actors
      .at(`${++calls % roomCount}`, { ...patient, idempotencyKey: randomUUID() })
      .post(`${(calls + roomCount / 2) % roomCount}`);
  const measure = async (): Promise<Sample> => ({
    ...(await session.query(statistics)).rows[0],
    calls,
    cpuMs: cpuMsBelow(pid),
  });

  const samples = [await measure()];
  while (samples.length <= 3 * samplesPerThird) {
    // A busy machine lengthens the run, so that each sample has the same work.
    for (let second = 0; second < (20 * minutes) / samplesPerThird; second++)
      await Promise.all([times(callsPerSecond, post), sleep(1_000)]);
    samples.push(await measure());
    const figures = Object.entries(workOf(samples.slice(-2))).map(
      ([name, value]) => `${value.toFixed()} ${name}`,
    );
    const mb = Object.values(samples.at(-1)?.sizes ?? {}).reduce((sum, size) => sum + size);
    console.log(
      `${process.uptime().toFixed()} s: ${calls} calls, ${mb.toFixed(1)} MB, ${figures.join(', ')}`,
    );
  }

  const thirds = [0, 1, 2].map((at) => samples.slice(at * samplesPerThird, (at + 1) * samplesPerThird + 1));
  console.log(
    `The run took ${coresUsed().toFixed(2)} cores. A figure may grow by a factor of ${growthMax} in the last third.`,
  );
  judge(thirds.map(workOf), 0);
  judge(thirds.map(peaksOf), noiseMb);
  let [posted, heard] = [0, 0];
  for await (const { state } of actors.list('', patient))
    [posted, heard] = [posted + state.posted, heard + state.heard];
  const keepsUp = heard <= calls && heard >= calls - 5 * callsPerSecond;
  verdict(
    posted === calls && keepsUp,
    `${posted} of ${calls} calls have counted, and ${heard} messages have arrived`,
  );
  for (const warning of new Set(warnings)) console.log(`Warning: ${warning}`);
}

type Figures = Readonly<Record<string, number>>;
type Sample = Readonly<Record<'calls' | 'cpuMs' | 'buffers', number> & { sizes: Figures }>;

/** Unlike the CPU time, the buffers do not depend on what else the machine does. */
function workOf(stretch: readonly Sample[]): Figures {
  const [first, last] = [stretch[0], stretch.at(-1)] as [Sample, Sample];
  const perCall = (name: 'cpuMs' | 'buffers'): number =>
    (last[name] - first[name]) / (last.calls - first.calls);
  return {
    'µs of the database for a call': 1_000 * perCall('cpuMs'),
    'buffers for a call': perCall('buffers'),
  };
}

function peaksOf(stretch: readonly Sample[]): Figures {
  const peakOf = (table: string): number => Math.max(...stretch.map(({ sizes }) => sizes[table] ?? 0));
  return Object.fromEntries(
    Object.keys(stretch[0]?.sizes ?? {}).map((table) => [`MB of ${table}`, peakOf(table)]),
  );
}

function judge(thirds: readonly Figures[], noise: number): void {
  for (const name of Object.keys(thirds[0] ?? {})) {
    const levels = thirds.map((figures) => figures[name]) as [number, number, number];
    verdict(
      levels[2] <= Math.max(growthMax * levels[1], levels[1] + noise),
      `${name}: ${levels.map((one) => one.toFixed(1)).join(', ')}`,
    );
  }
}
