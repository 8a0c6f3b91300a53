/** The pages for groups, actors, workflows, keys, locks, jobs, the inbox and files, as tables of at most 50 rows. */
import type { Cluster } from '@quorate/cluster';
import type { ListedLock } from '@quorate/services';
import { type ListedRange, Listings } from '@quorate/services/internal';
import type { InboxEntries } from '@quorate/web/embed/inbox/inbox-entries';
import { typedJson } from '../../data/typed-json.ts';
import { bytesText } from '../../layout.ts';
import { shortened, timeText, whole } from '../../short-text.ts';
import type { Button, Listing } from '../page/messages.ts';
import { actorsPage, rowTables } from './actors-page.ts';
import { code, limit, number, offsetOf } from './columns.ts';
import type { GroupList } from './groups.ts';
import type { Lister } from './http.ts';
import { inboxPage } from './inbox-page.ts';
import { jobsPage } from './jobs-page.ts';
import { workflowsPage } from './workflows-page.ts';

const holdersMax = 5;
const surveyMs = 1_000;

export function listersOf(
  cluster: Cluster,
  groups: GroupList,
  canWrite: boolean,
  inboxEntries: InboxEntries | undefined,
): ReadonlyMap<string, Lister> {
  const listings = new Listings(cluster, { timeoutMs: 10_000 });
  const offered = (buttons: readonly Button[]): readonly Button[] => (canWrite ? buttons : []);

  async function keys(parameters: URLSearchParams): Promise<Listing> {
    const { items, next } = await listings.keys(rangeOf(parameters));
    const rows = items.map(({ key, value, revision, expiresAtMs }) => ({
      cells: [key, shortened(typedJson(value)), whole(revision), timeText(expiresAtMs)],
      buttons: offered([
        { label: 'Delete', action: { name: 'delete', target: key }, confirm: `Delete the key ${key}?` },
      ]),
    }));
    const columns = [code('Key'), code('Value'), number('Revision'), { name: 'Expires' }];
    return { tables: [{ title: 'Keys', columns, rows }], next };
  }

  async function locks(parameters: URLSearchParams): Promise<Listing> {
    const { items, next } = await listings.locks(rangeOf(parameters));
    const rows = items.map((lock) => ({ cells: [lock.name, holdersText(lock), whole(lock.waiters)] }));
    return {
      tables: [{ title: 'Locks', columns: [code('Lock'), code('Holders'), number('Waiting')], rows }],
      next,
    };
  }

  async function files(parameters: URLSearchParams): Promise<Listing> {
    const range = rangeOf(parameters);
    const { items, next } = await listings.files({ ...range, prefix: range.prefix.replace(/^\/?/, '/') });
    const rows = items.map(({ path, size, mtimeMs, revision }) => ({
      cells: [path, bytesText(size), whole(revision), timeText(mtimeMs)],
    }));
    const columns = [code('Path'), number('Size'), number('Revision'), { name: 'Written' }];
    return { tables: [{ title: 'Files', columns, rows }], next };
  }

  async function groupsPage(parameters: URLSearchParams): Promise<Listing> {
    const [prefix, offset] = [parameters.get('prefix') ?? '', offsetOf(parameters)];
    const page = await groups.page(prefix, offset, limit, surveyMs);
    return offset > 0 ? page : { ...page, tables: [...page.tables, ...(await rowTables(cluster, prefix))] };
  }

  const source = { cluster, listings, canWrite };
  const actors: Lister = (parameters) => actorsPage(source, parameters);
  const workflows: Lister = (parameters) => workflowsPage(source, parameters);
  const jobs: Lister = (parameters) => jobsPage(source, parameters);
  const inbox: Lister = (parameters) => inboxPage(inboxEntries, canWrite, parameters);
  return new Map(Object.entries({ groups: groupsPage, actors, workflows, keys, locks, jobs, inbox, files }));
}

function rangeOf(parameters: URLSearchParams): ListedRange {
  return { prefix: parameters.get('prefix') ?? '', after: parameters.get('after') ?? undefined, limit };
}

function holdersText({ holders }: ListedLock): string {
  const shown = holders
    .slice(0, holdersMax)
    .map(
      ({ mode, token, value }) =>
        `${mode}, token ${token}${value === null ? '' : `, ${shortened(typedJson(value))}`}`,
    );
  if (holders.length > holdersMax) shown.push(`and ${whole(holders.length - holdersMax)} more`);
  return shown.join('\n') || 'free';
}
