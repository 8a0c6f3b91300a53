/** One process of the app, which checks each answer that it gets. */
import assert from 'node:assert/strict';
import type { Cluster } from '@quorate/cluster';
import type { Process, World } from '@quorate/simulation/internal';
import type { QueryPage } from '../../../../src/actors/indexes/query-options.ts';
import { DurableActors } from '../../../../src/index.ts';
import type { Way } from '../../ways.ts';
import { patient, type Tickets } from '../desk.ts';
import { definitions, type Release, releases } from './releases.ts';
import type { Question } from './scan.ts';
import type { Timeline } from './timeline.ts';

interface Live {
  readonly question: Question;
  page: QueryPage<unknown> | undefined;
}

const url = new URL('simulated:tickets');
/** What a query may fail with while processes come and go. */
const outages = ['ERR_UPGRADE_PENDING', 'ERR_NO_QUORUM', 'ERR_TIMEOUT', 'ERR_STOPPED', 'ERR_CLOSED'];

export class AppProcess {
  readonly release: Release;
  readonly process: Process;
  /** Undefined until it has started. */
  opened: { readonly cluster: Cluster; readonly tickets: Tickets } | undefined;
  readonly started: Promise<void>;
  /** The timeouts of its calls end with it. */
  readonly killed: Promise<void>;
  answers = 0;
  readonly #world: World;
  readonly #timeline: Timeline;
  readonly #lives = new Set<Live>();

  constructor(world: World, timeline: Timeline, [machine, options]: Way[number], number: number) {
    const definition = definitions[number] as never;
    this.release = releases[number] as Release;
    this.#world = world;
    this.#timeline = timeline;
    this.process = world.machine(machine).spawn({ modules: { [url.href]: definition } });
    this.killed = new Promise((resolve) => this.process.clock.atEnd.push(resolve));
    this.started = this.process
      .start({ ...options, snapshotEveryBytes: 4_096, stateMachines: { tickets: url } })
      .then(async (cluster) => {
        const tickets = (await DurableActors.open(cluster, 'tickets', definition, patient)) as never;
        this.opened = { cluster, tickets };
      });
  }

  /** A live query that has not shown the present result yet. */
  get lagging(): string | undefined {
    const timeline = this.#timeline;
    for (const { question, page } of this.#lives)
      if (page === undefined || timeline.find(question, page, timeline.now) === undefined)
        return timeline.describe(question, page);
    return undefined;
  }

  /** @returns the question for the next page, if there is one */
  async query(question: Question, isCalm: boolean): Promise<Question | undefined> {
    const { index, range, after } = question;
    const since = this.#timeline.now;
    const options = isCalm ? patient : { timeoutMs: 1_000 };
    const page = await this.opened?.tickets
      .query(index as never, { ...range, after: after?.cursor } as never, options)
      .catch((error: Error) => this.#checkError(error, since, isCalm));
    if (page === undefined) return undefined;
    const [, key = []] = this.#check(question, page, since);
    return page.next === undefined ? undefined : { ...question, after: { cursor: page.next, key } };
  }

  /** Runs until the process ends. No page may be from an earlier moment than the one before. */
  async watch(question: Question): Promise<void> {
    const live: Live = { question, page: undefined };
    let since = this.#timeline.now;
    this.#lives.add(live);
    try {
      const { index, range, after } = question;
      const options = { ...range, after: after?.cursor };
      for await (const page of this.opened?.tickets.watchQuery(index as never, options as never) ?? []) {
        [since] = this.#check(question, page, since);
        live.page = page;
      }
    } catch (error) {
      const { message } = error as Error;
      if (
        error instanceof assert.AssertionError ||
        (this.process.isActive && !this.#isOfBroken(message, since))
      )
        this.#world.violated(`a live query has failed: ${message}`);
    }
    this.#lives.delete(live);
  }

  #check(question: Question, page: QueryPage<unknown>, since: number) {
    const found = this.#timeline.find(question, page, since);
    if (found === undefined)
      assert.fail(`an answer equals no scan\n${this.#timeline.describe(question, page)}`);
    this.answers += 1;
    return found;
  }

  #checkError(error: Error & { code?: string }, since: number, isCalm: boolean): undefined {
    const isOutage =
      !isCalm && outages.includes(error.code ?? '') && !error.message.includes('lacks the actor');
    if (isOutage || !this.process.isActive || this.#isOfBroken(error.message, since)) return undefined;
    throw new Error(`a query has failed with ${error.code}: ${error.message}`, { cause: error });
  }

  #isOfBroken(message: string, since: number): boolean {
    const id = /lacks the actor "(.*?)"/.exec(message)?.[1];
    return id !== undefined && this.#timeline.wasBroken(id, since);
  }
}
