/** The page for jobs: the queues with their jobs, or one job with the actor that awaits it. */
import type { Cluster } from '@quorate/cluster';
import { CodedError, messageOf, optionInvalid } from '@quorate/core';
import type { AwaitedJob, JobInfo } from '@quorate/services';
import type { Listings } from '@quorate/services/internal';
import { ownerOfJob } from '../../data/actor-source.ts';
import { causesOf, jobFields, notQueuedText } from '../../data/job-text.ts';
import { states } from '../../data/jobs.ts';
import { typedJson } from '../../data/typed-json.ts';
import { shortened, timeText, whole } from '../../short-text.ts';
import type { Button, Listing, Table } from '../page/messages.ts';
import { code, limit, number, offsetOf } from './columns.ts';

export interface PageSource {
  readonly cluster: Cluster;
  readonly listings: Listings;
  readonly canWrite: boolean;
}

type Row = Table['rows'][number];

/** The page of one job has room for a whole error message. */
const fieldLengthMax = 5_000;

export async function jobsPage(source: PageSource, parameters: URLSearchParams): Promise<Listing> {
  const id = parameters.get('id');
  if (id) return { tables: [await jobTable(source, id)], next: undefined };
  const { listings, canWrite } = source;
  const [queue, given] = [parameters.get('prefix') || undefined, parameters.get('state') || undefined];
  const state = states.find((one) => one === given);
  if (state !== given) throw optionInvalid('state', given, states.join(', '));
  const [queues, { items, next }] = await Promise.all([
    listings.queues(),
    listings.jobs({ queue, state }, { after: `${offsetOf(parameters)}`, limit }),
  ]);
  const matching = queues.filter(({ name }) => (queue ?? name) === name);
  const counts: Table = {
    title: matching.length > limit ? `The first ${limit} of ${whole(matching.length)} queues` : 'Queues',
    columns: [code('Queue'), ...states.map((name) => number(`${name[0]?.toUpperCase()}${name.slice(1)}`))],
    rows: matching.slice(0, limit).map((one) => ({
      cells: [`${one.name}${one.paused ? ' (paused)' : ''}`, ...states.map((name) => whole(one[name]))],
    })),
  };
  const rows = items.map(
    (job): Row => ({
      cells: [
        job.id,
        job.queue,
        job.state,
        attemptsOf(job),
        timeText(job.enqueuedAtMs || undefined),
        outcomeOf(job),
      ],
      links: { 0: { view: 'jobs', id: job.id } },
      buttons: canWrite ? jobButtons(job) : [],
    }),
  );
  const columns = [
    code('Job'),
    code('Queue'),
    { name: 'State' },
    number('Attempts'),
    { name: 'Enqueued' },
    code('Result or error'),
  ];
  return { tables: [counts, { title: 'Jobs, oldest first', columns, rows }], next };
}

/** For the page of an actor, which is shown even if the queues cannot be read. */
export async function awaitedJobsTable(
  { listings, canWrite }: PageSource,
  title: string,
  awaited: readonly AwaitedJob[],
): Promise<Table> {
  const rows = awaited.map(async ({ id, reply }): Promise<Row> => {
    const job = (await listings.job(id).catch(messageOf)) ?? notQueuedText;
    if (typeof job === 'string') return { cells: [id, '', 'unknown', '', '', reply, shortened(job)] };
    return {
      cells: [id, job.module ?? '', job.state, attemptsOf(job), timeText(job.dueAtMs), reply, outcomeOf(job)],
      links: { 0: { view: 'jobs', id } },
      buttons: canWrite ? jobButtons(job) : [],
    };
  });
  const columns = [
    code('Job'),
    code('Task'),
    { name: 'State' },
    number('Attempts'),
    { name: 'Due' },
    code('Reply'),
    code('Result or error'),
  ];
  return { title, columns, rows: await Promise.all(rows) };
}

async function jobTable({ cluster, listings, canWrite }: PageSource, id: string): Promise<Table> {
  const job = await listings.job(id, { input: true });
  if (job === undefined) throw new CodedError('ERR_NOT_FOUND', `there is no job ${typedJson(id)}`, { id });
  const rows = jobFields(job).map(
    ([name, text], at): Row => ({
      cells: [name, shortened(text, fieldLengthMax)],
      buttons: canWrite && at === 0 ? jobButtons(job) : [],
    }),
  );
  const actor = await ownerOfJob(cluster, id, { timeoutMs: 10_000 }).catch(messageOf);
  if (typeof actor === 'string') rows.push({ cells: ['Actor', shortened(`unknown: ${actor}`)] });
  else if (actor !== undefined)
    rows.push({
      cells: ['Actor', `${actor.name} ${typedJson(actor.id)}`],
      links: { 1: { view: 'actors', definition: actor.name, id: actor.id } },
    });
  return { title: shortened(`Job ${id}`), columns: [{ name: 'Field' }, code('Value')], rows };
}

function attemptsOf({ attempts, losses }: JobInfo): string {
  return losses ? `${whole(attempts)} (${whole(losses)} lost)` : whole(attempts);
}

function outcomeOf({ state, result, error }: JobInfo): string {
  if (state === 'completed') return shortened(typedJson(result ?? null));
  // The innermost cause is what the task threw.
  return shortened(causesOf(error).at(-1)?.message ?? '');
}

function jobButtons({ id: target, state }: JobInfo): Button[] {
  const remove = {
    label: 'Remove',
    action: { name: 'remove', target },
    confirm: `Remove the job ${target}?`,
  };
  if (state === 'completed') return [remove];
  if (state === 'failed' || state === 'cancelled')
    return [{ label: 'Retry', action: { name: 'retry', target } }, remove];
  return [{ label: 'Cancel', action: { name: 'cancel', target }, confirm: `Cancel the job ${target}?` }];
}
