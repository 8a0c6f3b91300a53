/** Shows the runs of one workflow as they are stored. It needs no code of the app. */
import type { TroubledRuns } from '@quorate/consensus/format/node-message';
import { CodedError } from '@quorate/core';
import { troubledRunsOf, troublesId } from '../actors/workflow-marks.ts';
import type { WorkflowEvent, WorkflowInfo } from '../workflows/run-api.ts';
import type { Entry, RunState, Trouble } from '../workflows/run-format.ts';
import { eventOf, infoOf } from '../workflows/run-info.ts';
import type { ActorInspector } from './actor-inspector.ts';

/** The input and the result are in the history. */
export interface ShownRun extends Omit<WorkflowInfo, 'result'> {
  /** The length of the history. */
  readonly entries: number;
  /** Whether `cancel` was called before the end. */
  readonly isCancelled: boolean;
  readonly isForced: boolean;
  /** The key of the failing undo at which the run is stuck. */
  readonly stuckUndo: string | undefined;
  /** Only until the parent has been told of the end. */
  readonly parent: { readonly name: string; readonly id: string } | undefined;
}

export interface RunFilter {
  readonly prefix: string;
  readonly status?: WorkflowInfo['status'] | undefined;
  readonly undoFailed?: boolean | undefined;
}

export interface RunPage {
  readonly runs: readonly ShownRun[];
  /** The id after which the next page begins. Undefined at the end. */
  readonly next: string | undefined;
}

/** A listed run costs a query of its own, and a scanned one does not. */
const [listedAtOnce, scannedAtOnce] = [50, 2_000];

export class RunInspector {
  readonly name: string;
  readonly #actors: ActorInspector;

  /** Undefined if the actors are no runs. A definition without actors passes, because nothing stored tells its kind. */
  static async of(actors: ActorInspector): Promise<RunInspector | undefined> {
    const { items } = await actors.actors('', 1);
    return items.every(({ state }) => isRun(state)) ? new RunInspector(actors) : undefined;
  }

  private constructor(actors: ActorInspector) {
    this.name = actors.name;
    this.#actors = actors;
  }

  async troubled(): Promise<TroubledRuns> {
    return troubledRunsOf(this.name, await this.#actors.actor(troublesId));
  }

  /** It looks at a bounded number of runs, so a page can be empty although later ones are not. */
  async page({ prefix, status, undoFailed }: RunFilter, after: string | undefined): Promise<RunPage> {
    const { runs, next } = await (undoFailed || status === 'stuck'
      ? this.#listed(undoFailed ? 'undoFailed' : 'stuck', prefix, after)
      : this.#scanned(prefix, after));
    const fits = (run: ShownRun): boolean =>
      run.status === (status ?? run.status) && (!undoFailed || run.undoErrors !== undefined);
    return { runs: runs.filter(fits), next };
  }

  async find(id: string): Promise<ShownRun | undefined> {
    return shownRunOf(id, (await this.#actors.actor(id))?.state);
  }

  /** @throws CodedError ERR_NOT_FOUND */
  async get(id: string): Promise<ShownRun> {
    const run = await this.find(id);
    if (run !== undefined) return run;
    const line = `${this.name} has no run ${JSON.stringify(id)}, or no longer keeps it`;
    throw new CodedError('ERR_NOT_FOUND', line, { name: this.name, id });
  }

  /** It ends where the history ended when `run` was read. */
  async history(run: ShownRun, from: number, limit: number): Promise<WorkflowEvent[]> {
    const count = Math.min(limit, run.entries - from);
    const { items } = await this.#actors.entries(run.id, 'history', count, false, from);
    return items.map(({ value }) => eventOf(value as Entry));
  }

  /** The input, and the result of a run that has completed. */
  async values(run: ShownRun): Promise<{ readonly input: unknown; readonly result: unknown }> {
    const valueAt = async (position: number) => (await this.history(run, position, 1))[0]?.value;
    return {
      input: await valueAt(0),
      result: run.status === 'completed' ? await valueAt(run.entries - 1) : undefined,
    };
  }

  async #scanned(prefix: string, after: string | undefined): Promise<RunPage> {
    const { items, hasMore } = await this.#actors.actors(prefix, scannedAtOnce, after);
    const runs = items.flatMap(({ id, state }) => shownRunOf(id, state) ?? []);
    return { runs, next: hasMore ? items.at(-1)?.id : undefined };
  }

  async #listed(trouble: Trouble, prefix: string, after: string | undefined): Promise<RunPage> {
    const { items, hasMore } = await this.#actors.entries(
      troublesId,
      trouble,
      listedAtOnce,
      false,
      after ?? prefix,
    );
    const ids = items.map(({ key }) => String(key)).filter((id) => id.startsWith(prefix));
    const runs = await Promise.all(ids.filter((id) => id !== after).map((id) => this.find(id)));
    return {
      runs: runs.filter((run) => run !== undefined),
      next: hasMore && ids.length === items.length ? ids.at(-1) : undefined,
    };
  }
}

function isRun(state: unknown): state is RunState {
  const marks: (keyof RunState)[] = ['format', 'runId', 'print', 'turn', 'epoch', 'isForced', 'waitingFor'];
  return typeof state === 'object' && state !== null && marks.every((mark) => mark in state);
}

function shownRunOf(id: string, state: unknown): ShownRun | undefined {
  if (!isRun(state) || state.status === 'absent') return undefined;
  const { result: _, ...info } = infoOf(id, state, undefined);
  const { length, cancelled, isForced, parent } = state;
  return {
    ...info,
    entries: length,
    isCancelled: cancelled !== 'no',
    isForced,
    stuckUndo: state.status === 'stuck' ? state.stuckUndo : undefined,
    parent: parent === null ? undefined : { name: parent[0], id: parent[1] },
  };
}
