/** A drill without faults: slow work may delay its callers, but nobody else, and only while it is offered. */
import type { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { DurableActors } from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import type { Operator } from './operator.ts';
import type { SlowWork } from './plan.ts';
import { describeError, NotYet, type Run } from './run.ts';
import type { Site } from './site.ts';
import { reportsOf } from './slow-machines.ts';
import { slowMark, slowStatementMs } from './work-time.ts';

/** Opens its groups, which elects their first leaders. @returns the work itself */
type Load = (run: Run, clusters: readonly Cluster[]) => Promise<() => Promise<void>>;

interface SlowList {
  add(id: number): Promise<unknown>;
  read(): Promise<readonly number[]>;
}

const handlerMs = 900;
/** No call may wait for a slow handler. Statements and commands share the node's thread, so each step waits for one. */
const answerMsMax: Record<SlowWork, number> = { handlers: 750, statements: 1_500, commands: 1_500 };
const probeEveryMs = 200;
const burstMs = 6_000;
const overloadFactor = 3;
/** Callers retry until their default deadline, so the load ends this long after the burst. */
const retryMs = 5_000;
const backlogMsMax = 2_500;
/** A member whose line was slow may still hand over its groups, until its round trips have been measured again. */
const remeasureMs = 4_000;

const loads: Record<SlowWork, Load> = {
  handlers: slowHandlers,
  statements: burstOf(async (cluster) => {
    const db = await Database.open(cluster, 'slow');
    await db.run('create table if not exists list (id)');
    return {
      add: (id) => db.run(`insert into list values (?) ${slowMark}`, [id]),
      read: async () => (await db.query('select id from list')).map(({ id }) => Number(id)),
    };
  }),
  commands: burstOf(async (cluster) => {
    const group = await cluster.openGroup('list', { stateMachine: 'list' });
    return { add: (id) => group.propose(id), read: () => group.query(null) as Promise<number[]> };
  }),
};

export async function endureSlowWork(operator: Operator, kind: SlowWork): Promise<void> {
  const { run, site } = operator;
  const beside = `beside slow ${kind}`;
  await run.world.routes.liftLimits();
  if (run.plan.way === 'machines') await run.world.sleep(remeasureMs);
  await operator.settle();
  const clusters = site.servers.flatMap(({ cluster }) => cluster ?? []);
  const work = await loads[kind](run, clusters);
  await operator.anyServer.withApp(async ({ services: { cluster, kv, locks } }) => {
    const quiet = (await openReports(run, cluster)).at('quiet');
    await quiet.build(0);
    const lock = await locks.acquire('bystander');
    await operator.awaitHealth();
    run.tell(`the app runs slow ${kind}`);
    const terms = termsOf(site);
    const stops = [
      keepCalling(run, `a key ${beside}`, answerMsMax[kind], () => kv.put('bystander', true)),
      keepCalling(run, `a quiet actor ${beside}`, answerMsMax[kind], () => quiet.build(0)),
    ];
    await run.withoutErrors(beside, work);
    await Promise.all(stops.map((stop) => stop()));
    for (const [group, term] of termsOf(site))
      if (term > (terms.get(group) ?? term)) throw new Error(`group ${group} has had an election ${beside}`);
    if (lock.signal.aborted) throw new Error(`a lock was lost ${beside}`);
    await lock.release();
  });
  await operator.awaitHealth();
}

function openReports(run: Run, cluster: Cluster) {
  return DurableActors.open(cluster, 'reports', reportsOf(run));
}

/** Calls, timers and messages are slow at the same time, in the group of the quiet actor. Each must count once. */
async function slowHandlers(run: Run, clusters: readonly Cluster[]): ReturnType<Load> {
  const opened = await Promise.all(clusters.map((cluster) => openReports(run, cluster)));
  const anywhere = () => oneOf(run.noise, opened);
  const repeat = async (id: string, order: (durationMs: number) => Promise<unknown>): Promise<void> => {
    for (const [earlier, durationMs] of [handlerMs, 300, handlerMs].entries()) {
      await run.world.sleep(run.noise.below(500));
      await order(durationMs);
      // An earlier read would run the timer, which has to fire by itself.
      await run.world.sleep(durationMs);
      await run.persist(`the slow ${id}`, async () => {
        const { builds = 0 } = (await anywhere().get(id)) ?? {};
        if (builds <= earlier) throw new NotYet('it has not taken effect');
        if (builds > earlier + 1) throw new Error(`a slow ${id} has taken effect twice`);
      });
    }
  };
  return async () => {
    await Promise.all([
      repeat('call', (ms) => anywhere().at('call').build(ms)),
      repeat('timer', (ms) => anywhere().at('timer').buildByTimer(ms)),
      repeat('message', (ms) => anywhere().at('sender').buildByMessage('message', ms)),
    ]);
  };
}

function burstOf(open: (cluster: Cluster) => Promise<SlowList>): Load {
  return async (run, clusters) => {
    const lists = await Promise.all(clusters.map(open));
    await Promise.all(lists.map((list) => list.read()));
    return () => overload(run, lists);
  };
}

async function overload(run: Run, lists: readonly SlowList[]): Promise<void> {
  const calls: Promise<string>[] = [];
  const add = (list: SlowList) => list.add(calls.length).then(() => 'ok', codeOf);
  for (const endMs = run.nowMs + burstMs; run.nowMs < endMs; ) {
    const [list, count] = [oneOf(run.noise, lists), oneOf(run.noise, [1, 10, 50])];
    for (let made = 0; made < count; made++) calls.push(add(list));
    await run.world.sleep((count * slowStatementMs) / overloadFactor);
  }
  await run.world.sleep(retryMs);
  await Promise.all(
    lists.map((list) => timed(run, 'a write after the overload', backlogMsMax, list.add(-1))),
  );

  const outcomes = await Promise.all(calls);
  const applied = await oneOf(run.noise, lists).read();
  const tally = [...new Set(outcomes)].map((one) => `${outcomes.filter((is) => is === one).length} ${one}`);
  run.tell(`the overload has ended: ${tally.join(', ')}`);
  for (const [id, outcome] of outcomes.entries()) {
    const times = applied.filter((one) => one === id).length;
    if (outcome === 'ERR_OUTCOME_UNKNOWN' ? times > 1 : times !== Number(outcome === 'ok'))
      throw new Error(`a slow write has ended with ${outcome}, and was applied ${times} times`);
  }
  if (outcomes.filter((one) => one === 'ok').length * slowStatementMs < burstMs / 2)
    throw new Error(`the overload has wasted most of the capacity: ${tally.join(', ')}`);
}

function codeOf(error: unknown): string {
  if (error instanceof CodedError) return error.code;
  throw error;
}

/** @returns the function that stops the calls */
function keepCalling(
  run: Run,
  what: string,
  limitMs: number,
  call: () => Promise<unknown>,
): () => Promise<void> {
  let isStopped = false;
  const calling = (async () => {
    let longestMs = 0;
    for (; !isStopped; await run.world.sleep(probeEveryMs))
      longestMs = Math.max(longestMs, await timed(run, what, limitMs, call()));
    run.tell(`  ${what} has answered within ${Math.ceil(longestMs)} ms`);
  })();
  run.background(calling);
  return () => {
    isStopped = true;
    return calling;
  };
}

/** @returns how long the call took */
async function timed(run: Run, what: string, limitMs: number, call: Promise<unknown>): Promise<number> {
  const startMs = run.nowMs;
  await call.catch((error: unknown) => {
    throw new Error(`${what} has failed: ${describeError(error)}`);
  });
  const tookMs = run.nowMs - startMs;
  if (tookMs > limitMs) throw new Error(`${what} has taken ${Math.ceil(tookMs)} ms`);
  return tookMs;
}

/** The highest term of each group. The event `leader` would not do, since it also comes when a process opens a group. */
function termsOf({ servers }: Site): Map<number, number> {
  const terms = new Map<number, number>();
  for (const node of servers.flatMap(({ process }) => [...(process?.nodes.values() ?? [])]))
    for (const { group, replica } of node.replicas)
      terms.set(group, Math.max(terms.get(group) ?? 0, replica.run.status().reign));
  return terms;
}
