/** Brings all runs to their end once the faults are over. The operator acts only on what is reported. */
import { isDeepStrictEqual } from 'node:util';
import type { WorkflowInfo, Workflows } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect } from 'vitest';
import { type RunState, troublesId } from '../../../src/workflows/run-format.ts';
import type { RunActors } from '../../../src/workflows/run-reader.ts';
import { all } from '../contract.ts';
import type { Outside, Sighting } from './outside.ts';
import { lastNotice, type Plan } from './plan.ts';
import type { Workers } from './workers.ts';

/** A run was stuck for a reason other than its code. */
export interface Ticket {
  readonly id: string;
  readonly problem: string;
  /** The step or the undo that the problem names. */
  readonly key: string;
  /** That of the history, when the operator first tried the run again. */
  readonly length: number;
  /** It is chosen if that has not helped. */
  remedy?: 'repair' | 'force' | 'cancel';
}

/** A run was stuck at a mistake in its plan. */
export interface Objection {
  readonly id: string;
  readonly problem: string;
  /** That of the history. */
  readonly length: number;
  /** Otherwise it is to a request. */
  readonly isOfEnd: boolean;
}

interface Site {
  readonly cluster: WorkloadCluster;
  readonly runs: Workflows<Plan, string>;
  readonly actors: RunActors;
  readonly workers: Workers;
  readonly outside: Outside;
}

const lookEveryMs = 2_000;
const looksMax = 100;
/** A job fails after ten losses and a trial, and a trial can find no room. */
const deathsMax = 15;
const deadlyJobsMax = 3;
const ofRequest = /names no version|sleepUntil has got/;
const ofEnd = /may have taken effect|a branch that nothing awaits/;
const ofCode = /^step look #1 now has other arguments|^the run has version 2/;
const ofOutside = /keeps failing|its worker was lost|three of its jobs have failed/;

export class Operator {
  readonly tickets: Ticket[] = [];
  readonly objections: Objection[] = [];
  readonly #site: Site;
  /** The attempts of each run before its latest `retry`, which resets the count of deadly jobs. */
  readonly #beforeRetry = new Map<string, readonly Sighting[]>();
  #deploys = 0;
  /** A worker whose code does not fit ends a run's job, and the next job counts its losses from zero. */
  #beforeDeploy = new Set<Sighting>();

  constructor(site: Site) {
    this.#site = site;
  }

  async finishAll(): Promise<void> {
    const { cluster } = this.#site;
    this.#deploy();
    for (let looks = 0; ; looks++) {
      const open = (await this.#listWithGauges()).filter(({ endedAtMs }) => endedAtMs === undefined);
      if (open.length === 0) return;
      expect(looks, `each run ends, or is reported: ${JSON.stringify(open)}`).toBeLessThan(looksMax);
      const needs = await Promise.all(open.map((info) => this.#lookAt(info)));
      if (needs.includes('deploy') && !needs.includes('time')) {
        this.#deploy();
        for (const { id, status } of open) if (status === 'stuck') await this.#retry(id);
      }
      await cluster.sleep(lookEveryMs);
    }
  }

  /** The releases take turns, because each run needs the one that has recorded its first step. */
  #deploy(): void {
    this.#beforeDeploy = new Set(this.#site.outside.sightings);
    this.#site.workers.deploy({ version: 2, release: this.#deploys++ % 2 === 0 ? 'usual' : 'other' });
  }

  /** The gauges follow the runs by a message, so they can lag for a moment. */
  async #listWithGauges(): Promise<WorkflowInfo[]> {
    const { cluster, runs, actors } = this.#site;
    for (let looks = 0; ; looks++) {
      const infos = await all(runs.list());
      const listed = (await actors.read(troublesId, { stuck: {}, undoFailed: {} }))?.collections;
      const gauges = [listed?.stuck, listed?.undoFailed].map((ids) => ids?.entries.map(([id]) => id) ?? []);
      const expected = [
        infos.filter(({ status }) => status === 'stuck'),
        infos.filter(({ undoErrors }) => undoErrors !== undefined),
      ].map((some) => some.map(({ id }) => id));
      if (isDeepStrictEqual(gauges, expected)) return infos;
      if (looks === 20) expect(gauges, 'the gauges list the runs that need a person').toEqual(expected);
      await cluster.sleep(100);
    }
  }

  /** @returns what the run needs next, unless it is waiting */
  async #lookAt({ id }: WorkflowInfo): Promise<'time' | 'deploy' | undefined> {
    const sightings = this.#site.outside.sightingsOf(id);
    const deaths = sightings
      .filter((one) => !this.#beforeDeploy.has(one))
      .filter(
        ({ end, isUndo, order: { plan } }) => end === 'killed' && (isUndo ? plan.undo : plan.run) === 'kills',
      );
    // Any step in flight may have been the cause, so an undo gets another job for each one that is given up beside it.
    const history = deaths.length > deathsMax ? await all(this.#site.runs.history(id)) : [];
    const givenUp = history.filter(
      ({ type, error }) =>
        type === 'failed' && error !== undefined && 'code' in error && error.code === 'ERR_LEASE_EXPIRED',
    );
    const isSpared = deaths.every(({ isUndo, order: { plan } }) => isUndo || plan.name === 'insist');
    const killers = new Set(deaths.map(({ key }) => key));
    const jobs = isSpared ? 1 + givenUp.length : killers.size;
    expect(
      deaths.filter((one) => !this.#beforeRetry.get(id)?.includes(one)).length,
      'a run is stuck after three deadly jobs',
    ).toBeLessThanOrEqual(deadlyJobsMax * deathsMax);
    expect(deaths.length, 'a run ends no more processes than its deadly jobs may').toBeLessThanOrEqual(
      jobs * deathsMax,
    );
    expect(
      sightings.filter(({ isUndo, attempt }) => isUndo && attempt > 3),
      'an undo that keeps failing is reported',
    ).toEqual([]);
    // A run that is being tried again is still shown as stuck, with its former problem.
    const state = await this.#site.actors.get(id);
    if (state?.job !== 'none') return 'time';
    if (state.waitingFor.includes(`notice ${lastNotice}`)) await this.#close(id);
    if (state.status !== 'stuck') return undefined;
    if (ofCode.test(state.problem)) return 'deploy';
    const isMistake = ofRequest.test(state.problem) || ofEnd.test(state.problem);
    await (isMistake ? this.#overrule(id, state) : this.#help(id, state));
    return 'time';
  }

  async #overrule(id: string, { problem, length }: RunState): Promise<void> {
    const { cluster, runs } = this.#site;
    const isOfEnd = ofEnd.test(problem);
    this.objections.push({ id, problem, length, isOfEnd });
    if (isOfEnd && cluster.random.chance(0.3)) return await runs.at(id).cancel();
    // A notice or the end of a sleep may have continued the run meanwhile.
    await this.#retry(id, true).catch((error: unknown) =>
      expect(error).toMatchObject({ code: 'ERR_CONFLICT' }),
    );
  }

  async #help(id: string, { problem, length }: RunState): Promise<void> {
    const { cluster, runs, outside } = this.#site;
    expect(problem, 'only the release fails to fit').toMatch(ofOutside);
    const key = /(undo of )?step \w+ #\d+/.exec(problem)?.[0] ?? '';
    const ticket = this.tickets.find((one) => one.id === id && one.key === key);
    // Another try of what kills its workers would kill as many again.
    const isDeadly = problem.includes('its worker');
    if (ticket === undefined) {
      this.tickets.push({ id, problem, key, length });
      return isDeadly ? undefined : this.#retry(id);
    }
    // The operator keeps to one remedy, so a run does not end if that has no effect.
    const drastic = key.startsWith('undo') ? 'force' : 'cancel';
    ticket.remedy ??= key === '' || cluster.random.chance(0.4) ? 'repair' : drastic;
    if (ticket.remedy === 'repair') outside.repaired.add(id);
    if (ticket.remedy === 'cancel') await runs.at(id).cancel();
    else await this.#retry(id, ticket.remedy === 'force');
  }

  #retry(id: string, force = false): Promise<void> {
    this.#beforeRetry.set(id, this.#site.outside.sightingsOf(id));
    return this.#site.runs.at(id).retry({ force });
  }

  async #close(id: string): Promise<void> {
    const { runs } = this.#site;
    const failed = (await all(runs.history(id))).filter(
      ({ type, name, dueAtMs }) => type === 'failed' && name.startsWith('undo of') && dueAtMs === undefined,
    );
    const info = await runs.get(id);
    if (info?.status !== 'waiting') return;
    expect(
      info.undoErrors?.length ?? 0,
      'a failed undo is reported before the run ends',
    ).toBeGreaterThanOrEqual(failed.length);
    await runs.at(id).notify(lastNotice, lastNotice);
  }
}
