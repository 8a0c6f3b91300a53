/**
 * The tables. Their names sort before those of the log, so a serial restore has filled them when the prefix appears.
 *
 * Each second index has a condition, which keeps the planner from choosing it for a lookup by the primary key.
 */
import { s } from './dialect.ts';

/** The default thresholds grow with a table, and would leave millions of dead entries at the start of an index. */
const queueVacuum =
  'autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 50000, vacuum_index_cleanup = on';

/** Those that a crash does not empty. */
export const durableTables = ['kinds', 'defaults', 'states', 'keys', 'wakes', 'writers', 'commits'].map(
  (name) => `${s}.actor_${name}`,
);

export const tables = `
-- A kind is a definition under one prefix. The number of the kind without a name is the "home" of that prefix.
CREATE TABLE ${s}.actor_kinds (cluster text COLLATE "C", name text COLLATE "C", kind int NOT NULL UNIQUE,
  PRIMARY KEY (cluster, name));
-- The name of a field may be too long for an index. A null value has been withdrawn.
CREATE TABLE ${s}.actor_defaults (kind int, migrations int, field_hash bytea, version bigint NOT NULL, field bytea NOT NULL,
  value bytea, PRIMARY KEY (kind, migrations, field_hash));
-- The version changes with every write, the tag as it does in the log, and the revision with the state. None recurs.
CREATE TABLE ${s}.actor_states (version bigint NOT NULL, tag bigint NOT NULL, revision bigint NOT NULL, kind int,
  migrations int NOT NULL, id bytea, timers bytea NOT NULL, state bytea NOT NULL, PRIMARY KEY (kind, id)) WITH (fillfactor = 85);
ALTER TABLE ${s}.actor_states ALTER state SET STORAGE EXTERNAL;
-- A negative expiry is the lifetime of a key that was added while the clocks did not agree.
CREATE TABLE ${s}.actor_keys (expires bigint, kind int, id bytea, key bytea, answer bytea NOT NULL,
  PRIMARY KEY (kind, id, key)) WITH (${queueVacuum});
CREATE INDEX actor_keys_expires ON ${s}.actor_keys (kind, expires) WHERE expires IS NOT NULL;
-- Invariant: an actor with a timer has a wake that is due in time, or is claimed. An early one is harmless.
CREATE TABLE ${s}.actor_wakes (due bigint, kind int, id bytea, claimer text, PRIMARY KEY (kind, id)) WITH (${queueVacuum});
CREATE INDEX actor_wakes_due ON ${s}.actor_wakes (kind, (claimer IS NOT NULL), due) WHERE due IS NOT NULL;
CREATE TABLE ${s}.actor_writers (home int, writer text COLLATE "C", PRIMARY KEY (home, writer));
-- The answers for repetitions, the agreed time, and the proof that nothing was lost. A writer appends them, and they are
-- found from the top of the index, so a long transaction of another user does not slow them.
CREATE TABLE ${s}.actor_commits (home int, writer text COLLATE "C", number bigint, server text, agreed bigint, result json,
  made timestamptz NOT NULL DEFAULT now(), retired timestamptz, PRIMARY KEY (home, writer, number));
CREATE INDEX actor_commits_retired ON ${s}.actor_commits (home, retired) WHERE retired IS NOT NULL;
-- The queue of instances at a contested actor. Safety does not depend on it.
CREATE UNLOGGED TABLE ${s}.actor_turns (kind int, id bytea, writer text COLLATE "C", since timestamptz NOT NULL,
  until timestamptz NOT NULL, PRIMARY KEY (kind, id, writer));`;
