/**
 * The releases of the simulated app. Release 0 has no state machine of its own. Each later one has a new version of the
 * state machine and of the durable actor, other handlers for accounts, and a task that the earlier ones lack.
 */
import type { ClusterOptions } from '@quorate/cluster';
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { type DurableActorDefinition, defineDurableActor, defineTask } from '@quorate/services';
import { simulatedWorkerModules } from '@quorate/services/internal';
import { defineSqlMachine, type Sql } from '@quorate/sql';
import { auctionsOf } from './auctions.ts';
import { accountsOf } from './bank.ts';
import { cartsOf } from './carts.ts';
import { productsOf } from './catalog.ts';
import type { Run } from './run.ts';
import { reportsOf, slowListOf } from './slow-machines.ts';

const urlOf = (name: string): URL => new URL(`simulated:${name}`);

export const journal = urlOf('journal');

/** No such file exists, but the URL of a task has to be inside the app root. */
export const taskOf = (release: number): URL => new URL(`../../../../task-${release}.js`, import.meta.url);

export const reportUrl = new URL('report.js', taskOf(0));

/** A long one runs until it is cancelled. */
const reportTask = defineTask(async (length: 'short' | 'long', { signal }) => {
  if (length === 'long' && !signal.aborted)
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
});

const task = defineTask((id: string, { put }) => put(`done/${id}`, true));

/** Counts how often each id was proposed, and answers a command with the date of its entry. */
function journalOf(version: number): StateMachineDefinition {
  const upgrade = version > 1 && { previous: journalOf(version - 1), servesPrevious: 'all' as const };
  return defineStateMachine({ version, ...upgrade }, () => {
    let counts = new Map<unknown, number>();
    return {
      apply(id, { timeMs }) {
        counts.set(id, (counts.get(id) ?? 0) + 1);
        return new Date(timeMs);
      },
      query: (id) => counts.get(id) ?? 0,
      snapshot: () => [...counts],
      restore(saved) {
        counts = new Map(saved as [string, number][]);
      },
    };
  });
}

/** The same journal on disk. Its rows are so large that every second command causes a merge. */
function sqlJournalOf(version: number): StateMachineDefinition {
  const upgrade = version > 1 && { previous: sqlJournalOf(version - 1), servesPrevious: 'all' as const };
  const schema = (sql: Sql) =>
    sql.run(version === 1 ? 'create table journal (pad, id, v1)' : `alter table journal add v${version}`);
  return defineSqlMachine<unknown, unknown, unknown>({ version, schema, ...upgrade }, (sql) => ({
    apply(id, { timeMs }) {
      sql.run(`insert into journal (pad, id, v${version}) values (randomblob(30000), ?, 1)`, String(id));
      // Reusing pages keeps the database small enough for a slow line.
      sql.run('update journal set pad = null where rowid = (select max(rowid) - 2 from journal)');
      return new Date(timeMs);
    },
    query: (id) => sql.all('select 1 from journal where id = ?', String(id)).length,
  }));
}

export interface Order {
  placed: number;
  shipped: number;
}

export type OrderMethods = { place(actor: never): void };

/** An order is shipped by a timer, which enqueues a job. */
export function ordersOf(release: number, run: Run): DurableActorDefinition<Order, OrderMethods> {
  return defineDurableActor({
    version: release + 1,
    ...(release > 0 && { previous: ordersOf(release - 1, run), servesPrevious: 'all' as const }),
    state: { placed: 0, shipped: 0 },
    tasks: { confirm: taskOf(0) },
    timers: {
      ship({ id, state, enqueue }) {
        run.workTime.spendInApply();
        state.shipped += 1;
        enqueue('confirm', id);
      },
    },
    methods: {
      place({ state, nowMs, setTimer }) {
        run.workTime.spendInApply();
        state.placed += 1;
        setTimer('ship', nowMs + 500);
      },
    },
  });
}

/** The default exports of the release's files, by URL. */
export function modulesOf(release: number, migrations: number, run: Run): Record<string, unknown> {
  const tasks = Array.from({ length: release + 1 }, (_, at) => [taskOf(at), task] as const);
  return {
    ...simulatedWorkerModules([...tasks, [reportUrl, reportTask]]),
    [reportUrl.href]: reportTask,
    [urlOf('orders').href]: ordersOf(release, run),
    [urlOf('checking').href]: accountsOf(release, run),
    [urlOf('savings').href]: accountsOf(release, run),
    [urlOf('carts').href]: cartsOf(run, taskOf(0)),
    [urlOf('auctions').href]: auctionsOf(run),
    [urlOf('catalog').href]: productsOf(migrations, run),
    [urlOf('reports').href]: reportsOf(run),
    [urlOf('list').href]: slowListOf(run),
    [journal.href]: (run.has('sqlMachine') ? sqlJournalOf : journalOf)(Math.max(1, release)),
  };
}

export function machinesOf(
  release: number,
  run: Run,
): Pick<ClusterOptions, 'stateMachine' | 'stateMachines'> {
  return {
    stateMachines: {
      orders: urlOf('orders'),
      checking: urlOf('checking'),
      savings: urlOf('savings'),
      ...(run.has('catalog') && { catalog: urlOf('catalog') }),
      ...(run.has('keyedCalls') && { carts: urlOf('carts') }),
      ...(run.has('auctions') && { auctions: urlOf('auctions') }),
      ...(run.hasSlowWork && { reports: urlOf('reports'), list: urlOf('list') }),
    },
    ...(release > 0 && { stateMachine: journal }),
  };
}
