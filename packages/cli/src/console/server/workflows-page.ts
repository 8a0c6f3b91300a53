/** The page for workflows: all of them with the runs of one, or one run with its timeline. */
import { optionInvalid } from '@quorate/core';
import {
  findRunningActors,
  findWorkflows,
  inspectRuns,
  type RunFilter,
  type RunInspector,
  type ShownRun,
} from '@quorate/services/internal';
import { runFields, runNote, statuses, statusText } from '../../data/run-text.ts';
import { timeText, whole } from '../../short-text.ts';
import type { Button, Link, Listing, Table } from '../page/messages.ts';
import { code, failedListing, limit, number, offsetOf } from './columns.ts';
import { readHistoryPage } from './history-page.ts';
import type { PageSource } from './jobs-page.ts';
import { timelineOf } from './timeline.ts';

const searchMs = 2_000;

const linkTo = (definition: string, id = ''): Link => ({ view: 'workflows', definition, id });

export async function workflowsPage(
  { cluster, canWrite }: PageSource,
  parameters: URLSearchParams,
): Promise<Listing> {
  const actors = await findRunningActors(cluster, { timeoutMs: 10_000 });
  const ranked = (await findWorkflows(cluster, actors)).sort(
    (one, other) => other.stuck + other.undoFailed - one.stuck - one.undoFailed,
  );
  const workflows: Table = {
    title: ranked.length > limit ? `The first ${limit} of ${whole(ranked.length)} workflows` : 'Workflows',
    columns: [code('Workflow'), ...['Runs', 'Stuck', 'Undo failed'].map(number)],
    rows: ranked.slice(0, limit).map(({ workflow, runs, isEstimate, stuck, undoFailed }) => ({
      cells: [workflow, `${isEstimate ? '~' : ''}${whole(runs)}`, whole(stuck), whole(undoFailed)],
      links: { 0: linkTo(workflow) },
    })),
  };
  const name = parameters.get('definition') || ranked[0]?.workflow;
  if (name === undefined) return { tables: [workflows], next: undefined };

  const definitions = {
    names: [...new Set([name, ...ranked.map(({ workflow }) => workflow)])].sort(),
    shown: name,
  };
  const id = parameters.get('id');
  try {
    const inspector = await inspectRuns(await actors.inspect(name));
    if (id) return { ...(await oneRun(inspector, id, offsetOf(parameters), canWrite)), definitions };
    const { tables, next } = await someRuns(inspector, parameters, canWrite);
    return { tables: [workflows, ...tables], next, definitions };
  } catch (error) {
    return failedListing(definitions)(error);
  }
}

async function someRuns(
  inspector: RunInspector,
  parameters: URLSearchParams,
  canWrite: boolean,
): Promise<Listing> {
  const { name } = inspector;
  const [filter, untilMs] = [filterOf(parameters), performance.now() + searchMs];
  const runs: ShownRun[] = [];
  let after = parameters.get('after') ?? undefined;
  do {
    const page = await inspector.page(filter, after);
    runs.push(...page.runs);
    after = page.next;
  } while (after !== undefined && runs.length < limit && performance.now() < untilMs);
  const isCutShort = after !== undefined && runs.length < limit;
  const table: Table = {
    title: `Runs of ${name}${isCutShort ? '. The search continues on the next page' : ''}`,
    columns: [code('Id'), { name: 'Status' }, { name: 'Started' }, code('Waits for, problem or error')],
    rows: runs.slice(0, limit).map((run) => ({
      cells: [run.id, statusText(run), timeText(run.startedAtMs), runNote(run)],
      links: { 0: linkTo(name, run.id) },
      buttons: canWrite ? buttonsOf(name, run) : [],
    })),
  };
  return { tables: [table], next: runs.length > limit ? runs[limit - 1]?.id : after };
}

async function oneRun(
  inspector: RunInspector,
  id: string,
  from: number,
  canWrite: boolean,
): Promise<Listing> {
  const { name } = inspector;
  const run = await inspector.find(id);
  if (run === undefined)
    return {
      tables: [{ title: 'The run does not exist, or is no longer kept', columns: [], rows: [] }],
      next: undefined,
    };
  const [values, page] = await Promise.all([inspector.values(run), readHistoryPage(inspector, run, from)]);
  const fields: Table = {
    title: 'Run',
    columns: [{ name: 'Field' }, code('Value')],
    rows: runFields(name, run, values).map((cells, at) => ({
      cells,
      ...(cells[0] === 'Parent' && run.parent && { links: { 1: linkTo(run.parent.name, run.parent.id) } }),
      buttons: canWrite && at === 0 ? [...buttonsOf(name, run), ...forcingButtonsOf(name, run)] : [],
    })),
  };
  const next = from + limit < run.entries ? `${from + limit}` : undefined;
  return { tables: [fields, timelineOf(run, page, Date.now())], next };
}

function filterOf(parameters: URLSearchParams): RunFilter {
  const [prefix, wanted] = [parameters.get('prefix') ?? '', parameters.get('status') || undefined];
  if (wanted === 'undo failed') return { prefix, undoFailed: true };
  const status = statuses.find((one) => one === wanted);
  if (status !== wanted) throw optionInvalid('status', wanted, [...statuses, 'undo failed'].join(', '));
  return { prefix, status };
}

function buttonsOf(workflow: string, { id, status, endedAtMs, isCancelled }: ShownRun): Button[] {
  const action = (name: string) => ({ name, target: workflow, value: id });
  if (endedAtMs !== undefined)
    return [
      {
        label: 'Remove',
        action: action('remove-run'),
        confirm: `Remove the run ${id}? Its id can then start again.`,
      },
    ];
  const cancel = { label: 'Cancel', action: action('cancel-run'), confirm: `Cancel and undo the run ${id}?` };
  return [
    ...(status === 'stuck' ? [{ label: 'Retry', action: action('retry-run') }] : []),
    ...(isCancelled ? [] : [cancel]),
  ];
}

/** Only the page of a run has these, because it shows what they would get the run past. */
function forcingButtonsOf(workflow: string, { id, status, stuckUndo, isForced }: ShownRun): Button[] {
  const action = (name: string) => ({ name, target: workflow, value: id });
  if (stuckUndo !== undefined) {
    const confirm = `Skip ${stuckUndo} if it fails once more? You then have to undo that step yourself.`;
    return [{ label: 'Skip undo', action: action('skip-undo'), confirm }];
  }
  if (isForced || (status !== 'stuck' && status !== 'waiting')) return [];
  const confirm = `From now on, continue the run ${id} where the code does not fit its history? That can repeat a step which was renamed.`;
  return [{ label: 'Force', action: action('force-run'), confirm }];
}
