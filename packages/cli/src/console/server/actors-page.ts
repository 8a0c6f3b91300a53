/** The page for durable actors: all definitions, and the messages and actors of one. */
import type { Cluster } from '@quorate/consensus';
import type { PendingMessage } from '@quorate/services';
import { type ActorInspector, findRunningActors, type ShownActor } from '@quorate/services/internal';
import {
  callOf,
  collectionLines,
  receiverOf,
  senderOf,
  totalColumns,
  unreadText,
} from '../../data/actor-text.ts';
import { typedJson } from '../../data/typed-json.ts';
import { counted } from '../../layout.ts';
import { shortened, timeText, whole } from '../../short-text.ts';
import type { Listing, Table } from '../page/messages.ts';
import { code, limit, number } from './columns.ts';

export async function actorsPage(
  cluster: Cluster,
  parameters: URLSearchParams,
  canWrite: boolean,
): Promise<Listing> {
  const { totals, unread, inspect } = await findRunningActors(cluster, { timeoutMs: 10_000 });
  const ranked = [...totals].sort(([, one], [, other]) => other.stuckMessages - one.stuckMessages);
  const title =
    ranked.length > limit ? `The first ${limit} of ${whole(ranked.length)} definitions` : 'Definitions';
  const definitions: Table = {
    title: unread.length === 0 ? title : shortened(`${title}. ${unreadText(unread)}`),
    columns: [code('Definition'), ...totalColumns.map(([name]) => number(name))],
    rows: ranked.slice(0, limit).map(([name, counts]) => ({
      cells: [name, ...totalColumns.map(([, count]) => whole(counts[count]))],
    })),
  };
  const name = parameters.get('definition') || ranked[0]?.[0];
  if (name === undefined) return { tables: [definitions], next: undefined };

  const inspector = await inspect(name);
  const prefix = parameters.get('prefix') ?? '';
  const { items, hasMore } = await inspector.actors(prefix, limit, parameters.get('after') ?? undefined);
  const rows = items.map(async ({ id }) => {
    const actor = await inspector.actor(id);
    if (actor === undefined) return [];
    const collections = shortened(collectionLines(actor).join('\n'));
    return [{ cells: [id, shortened(typedJson(actor.state)), collections, timersText(actor)] }];
  });
  const actors: Table = {
    title: `Actors of ${name}`,
    columns: [code('Id'), code('State'), code('Collections'), code('Timers')],
    rows: (await Promise.all(rows)).flat(),
  };
  const chosen = items.length === 1 || items[0]?.id === prefix ? items[0]?.id : undefined;
  const entries = chosen === undefined ? [] : await entryTables(inspector, chosen);
  return {
    tables: [definitions, ...(await messageTables(inspector, name, canWrite)), actors, ...entries],
    next: hasMore ? items.at(-1)?.id : undefined,
    definitions: { names: [...totals.keys()].sort(), shown: name },
  };
}

/** For the actor that the filter names. */
async function entryTables(inspector: ActorInspector, id: string): Promise<Table[]> {
  const { collections = [] } = (await inspector.actor(id)) ?? {};
  const tables = collections.map(async ({ name }) => {
    const { items, hasMore } = await inspector.entries(id, name, limit, true);
    return {
      title: shortened(
        `${hasMore ? `The last ${limit} entries` : 'Entries'} in ${name} of ${id}, highest key first`,
      ),
      columns: [code('Key'), code('Value')],
      rows: items.map(({ key, value }) => ({ cells: [key, value].map((one) => shortened(typedJson(one))) })),
    };
  });
  return Promise.all(tables);
}

async function messageTables(inspector: ActorInspector, name: string, canWrite: boolean): Promise<Table[]> {
  const { items, hasMore } = await inspector.messages(limit);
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
  const title = `${hasMore ? `The first ${limit} messages` : 'Messages'} of ${name}, stuck ones first`;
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
