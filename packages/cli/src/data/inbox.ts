/** `quorate inbox`: the calls that the app's transactions have left, and that have not been passed on. */
import { CodedError, printable } from '@quorate/core';
import type {
  EntryCounts,
  EntryState,
  InboxEntries,
  ListedEntry,
} from '@quorate/web/embed/inbox/inbox-entries';
import { type Command, type CommandOptions, Option } from 'commander';
import { endingSignal } from '../ending-signal.ts';
import { table, wrapped } from '../layout.ts';
import { type OutputFlags, print } from '../output.ts';
import { timeText } from '../short-text.ts';
import { parseWhole, printEach } from './data-command.ts';

interface InboxFlags extends OutputFlags {
  readonly config: string;
  readonly schema?: string;
  readonly state?: EntryState;
  readonly limit?: number;
}

const states: readonly EntryState[] = ['waiting', 'doubtful', 'refused'];
const pageSize = 1_000;

const help = `
It uses the database of storage.postgres in the configuration file, or that of
its field inbox, which is like the option of embed. With the variable
QUORATE_INBOX_URL it needs no file. The app need not be running.

A waiting entry is retried by itself. A refused one has not counted, and stays
until you retry or drop it. A doubtful one may have counted, and holds back the
later calls of its actor: look at the actor, and then retry or drop it.

Examples:
  quorate inbox
  quorate inbox list --state refused
  quorate inbox retry 0b9c6f1e-52d3-4a7b-9c1d-7e2f00000000`;

export function addInbox(program: Command): void {
  const inbox = program
    .command('inbox')
    .description("Show, retry or drop the calls from the app's SQL transactions.")
    .addHelpText('after', help);
  const subcommand = (name: string, options?: CommandOptions): Command =>
    inbox
      .command(name, options)
      .option('--config <file>', 'the configuration file', 'quorate.json')
      .option('--schema <name>', 'the option inbox.schema (default: quorate_inbox)')
      .option('--json', 'print the result as JSON');
  subcommand('counts', { isDefault: true })
    .description('Show how many entries each name has (the default).')
    .action(async (flags: InboxFlags) => {
      const counts = await withInbox(flags, (entries) => entries.counts());
      const rows = counts.map((one) => [one.name, ...states.map((state) => one[state]), oldestText(one)]);
      const lines =
        rows.length === 0 ? ['The inbox is empty.'] : table([['name', ...states, 'oldest'], ...rows]);
      print(flags, counts, lines);
    });
  subcommand('list')
    .description('List entries.')
    .addOption(new Option('--state <state>', 'only this state').choices(states))
    .option('--limit <n>', 'at most this many entries', parseWhole(1))
    .addHelpText(
      'after',
      '\nA line has the key, state, name, id, method, time and error.\n--json prints JSON Lines.',
    )
    .action((flags: InboxFlags) =>
      withInbox(flags, (entries) =>
        printEach(listed(entries, flags), (entry) => {
          const { key, state, name, id, method, sentAtMs, error } = entry;
          if (flags.json === true) return printable(JSON.stringify(entry));
          return [key, state, name, id, method ?? '', timeText(sentAtMs), error ?? '']
            .map(printable)
            .join('\t');
        }),
      ),
    );
  const changes = { retry: 'Send an entry again now.', drop: 'Delete an entry, so that later ones go on.' };
  for (const change of ['retry', 'drop'] as const)
    subcommand(change)
      .description(changes[change])
      .argument('<key>')
      .action(async (key: string, flags: InboxFlags) => {
        const { entry, text } = await withInbox(flags, (entries) => changeEntry(entries, change, key));
        print(flags, entry, wrapped(text));
      });
}

export function oldestText({ waiting, oldestWaitingMs }: EntryCounts): string {
  return waiting === 0 ? '' : `${Math.round(oldestWaitingMs / 1_000)} s`;
}

export async function changeEntry(
  entries: InboxEntries,
  change: 'retry' | 'drop',
  key: string,
): Promise<{ entry: ListedEntry; text: string }> {
  const { describeEntry } = await import('@quorate/web/embed/inbox/inbox-entries');
  const entry = await entries[change](key);
  const doubt = entry.isInDoubt ? ' An attempt was running or interrupted, so it may have counted.' : '';
  const what = describeEntry(entry);
  return { entry, text: change === 'retry' ? `Sent ${what} again.` : `Dropped ${what}.${doubt}` };
}

/**
 * It does not connect yet.
 * @param config undefined if the command has no configuration file
 * @returns undefined if nothing names a database
 */
export async function findInbox(
  config: string | undefined,
  schema?: string,
): Promise<InboxEntries | undefined> {
  const { systemClock } = await import('@quorate/core');
  const { inboxPlaceOf } = await import('@quorate/web/embed/inbox/inbox-options');
  const { InboxEntries } = await import('@quorate/web/embed/inbox/inbox-entries');
  const { existsSync } = await import('node:fs');
  const { readConfig } = await import('../config/config.ts');
  const { storeDataOf } = await import('../config/cluster-options.ts');
  const url = process.env['QUORATE_INBOX_URL']?.trim() || undefined;
  const file =
    config === undefined || (url !== undefined && !existsSync(config)) ? undefined : readConfig(config);
  const store = file && storeDataOf(file)?.store;
  const postgres = store !== undefined && 'postgres' in store ? store.postgres : undefined;
  const given = { ...file?.inbox, ...(url && { url }), ...(schema !== undefined && { schema }) };
  if (postgres === undefined && !('url' in given)) return undefined;
  return new InboxEntries(inboxPlaceOf(given, postgres), systemClock, () => undefined);
}

/** What needs attention in the inbox of this cluster. The database may have no inbox, or only that of another app. */
export async function inboxTroubles(
  config: string | undefined,
  clusterId: string,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const entries = await findInbox(config);
  if (entries === undefined) return [];
  const { systemClock } = await import('@quorate/core');
  const { InboxReport } = await import('@quorate/web/embed/inbox/inbox-report');
  const report = new InboxReport(entries, systemClock, () => entries.belongsTo(clusterId));
  signal.addEventListener('abort', () => entries.database.close());
  return report.problems({ timeoutMs }).finally(() => entries.database.close());
}

async function withInbox<Result>(
  flags: InboxFlags,
  use: (entries: InboxEntries) => Promise<Result>,
): Promise<Result> {
  const entries = await findInbox(flags.config, flags.schema);
  if (entries === undefined) throw noDatabase();
  const signal = endingSignal();
  signal.addEventListener('abort', () => entries.database.close());
  try {
    return await use(entries);
  } catch (error) {
    throw signal.aborted ? new CodedError('ERR_ABORTED', 'the command was interrupted', {}) : error;
  } finally {
    entries.database.close();
  }
}

export function noDatabase(): CodedError {
  const line =
    'no database is named for the inbox: set QUORATE_INBOX_URL, or inbox.url or storage.postgres in the configuration file';
  return new CodedError('ERR_OPTION_INVALID', line);
}

async function* listed(entries: InboxEntries, { state, limit = Number.POSITIVE_INFINITY }: InboxFlags) {
  for (let left = limit, after: string | undefined; left > 0; left -= pageSize) {
    const page = await entries.list(Math.min(left, pageSize), { state, after });
    yield* page;
    if (page.length < pageSize) return;
    after = page.at(-1)?.key;
  }
}
