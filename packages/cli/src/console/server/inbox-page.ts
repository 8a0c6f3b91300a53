/** The page for the inbox, its actions, and its part of the health. */
import type { Cluster } from '@quorate/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import { hasCode } from '@quorate/core';
import type { InboxEntries, ListedEntry } from '@quorate/web/embed/inbox/inbox-entries';
import { InboxReport } from '@quorate/web/embed/inbox/inbox-report';
import { changeEntry, noDatabase, oldestText } from '../../data/inbox.ts';
import { shortened, timeText, whole } from '../../short-text.ts';
import type { Button, Listing, Table } from '../page/messages.ts';
import type { Actions } from './changes.ts';
import { code, limit, number } from './columns.ts';

const titles = { doubtful: 'Doubtful', refused: 'Refused', waiting: 'Waiting' } as const;
const states = Object.keys(titles) as (keyof typeof titles)[];

export async function inboxPage(
  entries: InboxEntries | undefined,
  canWrite: boolean,
  parameters: URLSearchParams,
): Promise<Listing> {
  const name = parameters.get('prefix') || undefined;
  const all = await entries?.counts().catch((error: unknown) => {
    if (!hasCode(error, 'ERR_NOT_FOUND')) throw error;
    return (error as Error).message;
  });
  if (entries === undefined || !Array.isArray(all))
    return { tables: [], next: undefined, problem: `No inbox: ${all ?? noDatabase().message}.` };
  const counts = all.filter((one) => (name ?? one.name) === one.name);
  const tables: Table[] = [
    {
      title: 'Entries',
      columns: [code('Name'), ...states.map((state) => number(titles[state])), number('Oldest waiting')],
      rows: counts
        .slice(0, limit)
        .map((one) => ({ cells: [one.name, ...states.map((state) => whole(one[state])), oldestText(one)] })),
    },
  ];
  for (const state of states) {
    const count = counts.reduce((sum, one) => sum + one[state], 0);
    if (count === 0) continue;
    tables.push({
      key: state,
      title: count > limit ? `${titles[state]}: ${limit} of ${whole(count)}` : titles[state],
      columns: [code('Entry'), code('Name'), code('Id'), code('Method'), { name: 'Sent' }, code('Error')],
      rows: (await entries.list(limit, { state, name })).map((entry) => ({
        cells: [
          entry.key,
          entry.name,
          entry.id,
          entry.method ?? '',
          timeText(entry.sentAtMs),
          entry.error ?? '',
        ].map((text) => shortened(text)),
        buttons: canWrite ? buttonsOf(entry) : [],
      })),
    });
  }
  return { tables, next: undefined };
}

export function inboxActions(entries: InboxEntries): Actions {
  const action = (change: 'retry' | 'drop') => async (key: string) =>
    (await changeEntry(entries, change, key)).text;
  return { 'retry-entry': action('retry'), 'drop-entry': action('drop') };
}

/** The database may have no inbox, or only that of another app. */
export function addInboxToHealth(cluster: Cluster, entries: InboxEntries): void {
  const { addHealthCheck, clusterId } = environmentOf(cluster);
  const report = new InboxReport(entries, cluster.clock, () => entries.belongsTo(clusterId?.() ?? ''));
  addHealthCheck?.((options) => report.problems(options), cluster.stopped);
}

function buttonsOf({ key: target, state }: ListedEntry): Button[] {
  const twice = state === 'doubtful' && { confirm: `The entry ${target} may have counted. Send it again?` };
  return [
    { label: 'Retry', action: { name: 'retry-entry', target }, ...twice },
    { label: 'Drop', action: { name: 'drop-entry', target }, confirm: `Drop the entry ${target}?` },
  ];
}
