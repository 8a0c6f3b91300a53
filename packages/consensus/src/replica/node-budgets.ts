/** The budgets by which the groups of one node limit each other. A node creates them once, for all of its replicas. */
import type { Clock } from '@quorate/core';
import { NodeCache } from '../state/pages/node-cache.ts';
import type { SideQueue } from '../state/pages/side-host.ts';
import { AppTimeBudget } from './flow/app-time-budget.ts';
import { NodePages } from './pages/node-pages.ts';
import { SqlTimeBudget } from './pages/sql-time-budget.ts';
import { hooksOf } from './simulation-hooks.ts';
import { PauseSaves } from './snapshots/pause-watch.ts';

export class NodeBudgets {
  /** The payload bytes that all groups have applied since their snapshots. */
  readonly backlog = { bytes: 0 };
  /** How many databases have asked `withHeldEntries` to read the log again. */
  readonly logReads = { small: 0, large: 0 };
  readonly pauseSaves: PauseSaves = new PauseSaves();
  readonly sideQueue: SideQueue = new Set();
  readonly pages: NodePages;
  readonly cache: NodeCache;
  readonly sqlTime: SqlTimeBudget;
  readonly appTime: AppTimeBudget;

  constructor(clock: Pick<Clock, 'nowMs' | 'defer' | 'after'>) {
    this.pages = new NodePages(clock);
    this.cache = new NodeCache(hooksOf(clock).cacheBytes);
    this.sqlTime = new SqlTimeBudget(clock);
    this.appTime = new AppTimeBudget(clock);
  }
}
