/** The process of one member of the large database, which also makes the random writes. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { answerRequests } from '../../platform/called-process.ts';
import { quietLog } from '../../platform/quiet-log.ts';

const patient = { timeoutMs: 600_000 };

/** Acknowledged writes: these rows have this mark. */
export interface Marked {
  readonly mark: number;
  readonly ids: readonly number[];
  readonly longestMs: number;
}

let cluster: Cluster;
let db: Database;
let rows = 0;

/** Writes to random rows, ten at a time. */
async function markUntil(isOver: (count: number) => boolean | Promise<boolean>): Promise<Marked> {
  const [mark, ids] = [randomInt(2 ** 31), [] as number[]];
  let longestMs = 0;
  while (!(await isOver(ids.length))) {
    const beganMs = performance.now();
    const next = Array.from({ length: 10 }, () => 1 + randomInt(rows));
    await Promise.all(next.map((id) => db.run('update t set mark = ? where id = ?', [mark, id], patient)));
    ids.push(...next);
    longestMs = Math.max(longestMs, performance.now() - beganMs);
  }
  return { mark, ids, longestMs };
}

const requests = {
  async start(options: ClusterOptions): Promise<void> {
    cluster = await Cluster.start({ ...options, log: quietLog, startTimeoutMs: patient.timeoutMs });
  },
  async open(): Promise<void> {
    db = await Database.open(cluster, 'rows', patient);
    await db.run('create table if not exists t (id integer primary key, mark, body)', [], patient);
    rows = Number((await db.query('select max(id) n from t', [], patient))[0]?.['n']);
  },
  mark: (writes: number): Promise<Marked> => markUntil((count) => count >= writes),
  async countLost({ mark, ids }: Marked): Promise<number> {
    const text = 'select 1 from json_each(?) j join t on t.id = j.value where mark = ?';
    const here = { ...patient, node: cluster.here[0] as string };
    let found = 0;
    for (let at = 0; at < ids.length; at += 100)
      found += (await db.query(text, [JSON.stringify(ids.slice(at, at + 100)), mark], here)).length;
    return ids.length - found;
  },
  /** Writes up to 500 times a second meanwhile. */
  async changeMembers(members: readonly string[]): Promise<Marked> {
    let isOver = false;
    const changed = cluster.reconfigure({ members }).finally(() => {
      isOver = true;
    });
    return (await Promise.all([markUntil(() => sleep(20, isOver)), changed]))[0];
  },
  async cutOff(durationMs: number): Promise<void> {
    await cluster.faults.partition([cluster.here]);
    await sleep(durationMs);
    await cluster.faults.heal();
  },
  peakBytes: async (): Promise<number> => 1_024 * process.resourceUsage().maxRSS,
};

export type MemberRequests = typeof requests;

answerRequests(requests);
