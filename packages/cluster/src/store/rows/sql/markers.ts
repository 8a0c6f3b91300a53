/**
 * The two rows that a prefix has in each table, besides its data. The *marker* has the number of the home, and the row
 * of the *stamp* has its negative.
 */
import { s } from './dialect.ts';

interface Marking {
  /** The values of the row with this number. */
  row(number: string): string;
  where(number: string): string;
  /** The column for the stamp. */
  readonly column: string;
  readonly type: string;
}

/** No prefix has an @, so the log neither reads nor prunes these rows. */
export const markerName = (number: string): string => `'@rows/' || ${number}`;

/** A # stands for the number, and an @ for its name. */
function marking(row: string, column: string, type: string, where = 'kind = #'): Marking {
  const filled = (text: string) => (number: string) =>
    text.replace('@', markerName(number)).replace('#', number);
  return { row: filled(row), where: filled(where), column, type };
}

/** In the rows, `p` is the prefix. */
export const markings = Object.entries({
  actor_kinds: marking("@, '0', #", 'name', 'text'),
  actor_defaults: marking("#, 0, '', 0, p::bytea", 'version', 'bigint'),
  actor_states: marking("0, 0, 0, #, 0, '', '', ''", 'version', 'bigint'),
  actor_keys: marking("NULL, #, '', '', ''", 'answer', 'bytea'),
  actor_wakes: marking("NULL, #, ''", 'since', 'bigint'),
  actor_collections: marking("0, 0, #, NULL, '', '', ''", 'size', 'bigint'),
  actor_entries: marking("0, #, '', ''", 'value', 'bytea'),
  actor_lanes: marking("0, 0, 0, 0, 0, #, repeat('0', 32)::uuid", 'bytes', 'bigint'),
  actor_messages: marking("0, 0, #, NULL, ''", 'made', 'bigint'),
  actor_outboxes: marking('0, 0, 0, #', 'created', 'bigint'),
  actor_jobs: marking('0, 0, #, 0', 'made', 'bigint'),
  actor_commits: marking("#, '', 0", 'agreed', 'bigint', "home = # AND writer = ''"),
  keys: marking("@, 0, 0, NULL, ''", 'version', 'bigint', 'key = @'),
  commits: marking("@, 0, '', '[]'", 'writer', 'text', 'prefix = @'),
  prefixes: marking("@, '{}'", 'standing', 'jsonb', 'prefix = @'),
}).map(([name, one]) => ({ ...one, name, table: `${s}.${name}` }));
