/** The page for durable actors: all definitions with the messages and actors of one, or one actor with its jobs. */
import type { Cluster } from '@quorate/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import type { PendingMessage } from '@quorate/services';
import {
  type ActorInspector,
  findRunningActors,
  findWorkflows,
  IndexInspector,
  type ShownActor,
} from '@quorate/services/internal';
import {
  callOf,
  collectionLines,
  receiverOf,
  senderOf,
  tableText,
  totalCells,
  totalColumns,
  unreadText,
} from '../../data/actor-text.ts';
import { typedJson } from '../../data/typed-json.ts';
import { counted } from '../../layout.ts';
import { shortened, timeText, whole } from '../../short-text.ts';
import type { Listing, Table } from '../page/messages.ts';
import { code, failedListing, limit, number } from './columns.ts';
import { choicesOf, indexListing } from './index-tables.ts';
import { awaitedJobsTable, type PageSource } from './jobs-page.ts';

export async function actorsPage(source: PageSource, parameters: URLSearchParams): Promise<Listing> {
  const { cluster, canWrite } = source;
  const running = await findRunningActors(cluster, { timeoutMs: 10_000 });
  const { totals, unread, inspect } = running;
  const ranked = [...totals].sort(([, one], [, other]) => other.stuckMessages - one.stuckMessages);
  const title =
    ranked.length > limit ? `The first ${limit} of ${whole(ranked.length)} definitions` : 'Definitions';
  const hasTables = ranked.some(([, counts]) => tableText(counts) !== undefined);
  const definitions: Table = {
    title: unread.length === 0 ? title : shortened(`${title}. ${unreadText(unread)}`),
    columns: [
      code('Definition'),
      ...totalColumns.map(([name]) => number(name)),
      ...(hasTables ? [{ name: 'SQL table' }] : []),
    ],
    rows: ranked.slice(0, limit).map(([name, counts]) => ({
      cells: [name, ...totalCells(counts, whole), ...(hasTables ? [tableText(counts) ?? ''] : [])],
    })),
  };
  // Runs are actors too, but they have a page of their own, which lacks only their messages.
  const firstName = async (): Promise<string | undefined> => {
    const workflows = new Set((await findWorkflows(cluster, running)).map(({ workflow }) => workflow));
    return ranked.find(([one, { stuckMessages }]) => stuckMessages > 0 || !workflows.has(one))?.[0];
  };
  const names = [...totals.keys()].sort();
  const name = parameters.get('definition') || (await firstName());
  if (name === undefined)
    return { tables: [definitions], next: undefined, definitions: { names, shown: '' } };

  const inspector = await inspect(name).catch(failedListing({ names, shown: name }));
  if ('tables' in inspector) return inspector;
  const indexes = await IndexInspector.all(inspector.group, { timeoutMs: 10_000 });
  const choice = { names, shown: name, indexes: choicesOf(indexes) };
  const wanted = parameters.get('index');
  if (wanted) {
    const index = indexes.find(({ key }) => key === wanted);
    if (index === undefined) return failedListing(choice)(`${name} has no such index`);
    return {
      ...(await indexListing(name, index, parameters).catch(failedListing(choice))),
      definitions: choice,
    };
  }

  const detailsOf = async (id: string): Promise<Table[]> => [
    ...(await jobTables(source, inspector, id)),
    ...(await entryTables(inspector, id)),
  ];
  const id = parameters.get('id');
  if (id) {
    const actor = await actorsTable(inspector, name, [id], Number.POSITIVE_INFINITY);
    const title = shortened(
      `Actor ${name} ${typedJson(id)}${actor.rows.length > 0 ? '' : ' does not exist'}`,
    );
    const tables = [
      { ...actor, title },
      ...(await messageTables(inspector, name, canWrite, id)),
      ...(await detailsOf(id)),
    ];
    return { tables, next: undefined, definitions: choice };
  }

  const prefix = parameters.get('prefix') ?? '';
  const { items, hasMore } = await inspector.actors(prefix, limit, parameters.get('after') ?? undefined);
  const ids = items.map((item) => item.id);
  const chosen = ids.length === 1 || ids[0] === prefix ? ids[0] : undefined;
  return {
    tables: [
      definitions,
      ...(await messageTables(inspector, name, canWrite)),
      await actorsTable(inspector, name, ids),
      ...(chosen === undefined ? [] : await detailsOf(chosen)),
    ],
    next: hasMore ? ids.at(-1) : undefined,
    definitions: choice,
  };
}

/** For the page of groups, which is also shown during an outage: the definitions that have rows in place of a group. */
export async function rowTables(cluster: Cluster, prefix: string): Promise<Table[]> {
  const all =
    (await environmentOf(cluster)
      .rowCatalog?.list({})
      .catch(() => [])) ?? [];
  const rows: Table['rows'] = all
    .filter(({ name, isOpened }) => isOpened && name.startsWith(prefix))
    .map(({ name }) => ({ cells: [name], links: { 0: { view: 'actors', definition: name, id: '' } } }));
  const title = `${rows.length > limit ? `The first ${limit} definitions` : 'Definitions'} whose actors are rows`;
  return rows.length === 0 ? [] : [{ title, columns: [code('Definition')], rows: rows.slice(0, limit) }];
}

async function actorsTable(
  inspector: ActorInspector,
  name: string,
  ids: readonly string[],
  lengthMax?: number,
): Promise<Table> {
  const rows = ids.map(async (id): Promise<Table['rows']> => {
    const actor = await inspector.actor(id);
    if (actor === undefined) return [];
    const collections = shortened(collectionLines(actor).join('\n'), lengthMax);
    const cells = [id, shortened(typedJson(actor.state), lengthMax), collections, timersText(actor)];
    return [{ cells, links: { 0: { view: 'actors', definition: name, id } } }];
  });
  return {
    title: `Actors of ${name}`,
    columns: [code('Id'), code('State'), code('Collections'), code('Timers')],
    rows: (await Promise.all(rows)).flat(),
  };
}

async function jobTables(source: PageSource, inspector: ActorInspector, id: string): Promise<Table[]> {
  const awaited = await inspector.jobs(limit, id);
  if (awaited.items.length === 0) return [];
  const title = shortened(`${awaited.hasMore ? `The first ${limit} jobs` : 'Jobs'} that ${id} awaits`);
  return [await awaitedJobsTable(source, title, awaited.items)];
}

async function entryTables(inspector: ActorInspector, id: string): Promise<Table[]> {
  const { collections = [] } = (await inspector.actor(id)) ?? {};
  const tables = collections.map(async ({ name }) => {
    const { items, hasMore } = await inspector.entries(id, name, limit, true);
    return {
      key: `entries in ${name}`,
      title: shortened(
        `${hasMore ? `The last ${limit} entries` : 'Entries'} in ${name} of ${id}, highest key first`,
      ),
      columns: [code('Key'), code('Value')],
      rows: items.map(({ key, value }) => ({ cells: [key, value].map((one) => shortened(typedJson(one))) })),
    };
  });
  return Promise.all(tables);
}

async function messageTables(
  inspector: ActorInspector,
  name: string,
  canWrite: boolean,
  id?: string,
): Promise<Table[]> {
  const { items, hasMore } = await inspector.messages(limit, id);
  if (items.length === 0) return [];
  const rows = items.map((message) => {
    const value = `${message.number}`;
    const drop = {
      label: 'Drop',
      action: { name: 'drop', target: name, value },
      confirm: `Drop message ${value} to ${receiverOf(message)} permanently?`,
    };
    return {
      cells: [value, senderOf(message), receiverOf(message), shortened(callOf(message)), statusOf(message)],
      buttons: canWrite ? [drop] : [],
    };
  });
  const title = `${hasMore ? `The first ${limit} messages` : 'Messages'} of ${shortened(id ?? name)}, stuck ones first`;
  return [
    { title, columns: [{ name: 'Message' }, ...['From', 'To', 'Call or reply', 'Status'].map(code)], rows },
  ];
}

function statusOf({ error, attempts }: PendingMessage): string {
  if (error === null) return 'waiting';
  return `stuck${attempts === 0 ? '' : ` after ${counted(attempts, 'attempt')}`}: ${shortened(error)}`;
}

function timersText({ timers }: ShownActor): string {
  const lines = timers.map(
    ({ name, atMs, retryAtMs }) => `${name} at ${timeText(atMs)}${retryAtMs === null ? '' : ' (failed)'}`,
  );
  return shortened(lines.join('\n'));
}
