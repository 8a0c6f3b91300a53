/**
 * What backups and restores need of the durable actors. A backup always holds groups, so the services convert between the
 * state of a group and the rows of a kind. `store/rows/sql/tables.ts` describes the columns.
 */
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import type { RowPost } from './row-contents.ts';
import type { ActorRow } from './row-views.ts';

/** A string with one character for each byte. */
type Bytes = string;

/** The rows that a backup reads, by their table. */
export interface ReadRows {
  defaults: { migrations: number; field: Bytes; value: Bytes | null };
  states: ActorRow & { id: Bytes };
  entries: { id: Bytes; name: Bytes; key: Bytes; value: Bytes };
  /** The collection 0. */
  indexes: { key: Bytes; value: Bytes };
  keys: { id: Bytes; key: Bytes; expires: number; answer: Bytes };
  outboxes: { created: number; last: number; relayed: number };
  jobs: {
    number: number;
    made: number;
    stage: number;
    id: Bytes | null;
    body: Bytes | null;
    reply: Bytes | null;
  };
  messages: { body: Bytes; attempts: number; retry: number | null; error: Bytes | null };
}

/** The rows that a restore writes, by their table. */
export interface WrittenRows extends Omit<ReadRows, 'entries' | 'indexes' | 'messages'> {
  wakes: { id: Bytes; due: number };
  collections: { number: number; size: number; id: Bytes; name: Bytes; low: Bytes; high: Bytes };
  entries: { collection: number; key: Bytes; value: Bytes };
  messages: ReadRows['messages'] & RowPost;
}

export type WrittenRow = {
  [Table in keyof WrittenRows]: readonly [Table, WrittenRows[Table]];
}[keyof WrittenRows];

/** Takes the rows of a kind in the order of `ReadRows`, and then the messages of the kinds that were never opened. */
export type GroupWriter = { [Table in keyof ReadRows]: (rows: readonly ReadRows[Table][]) => void };

export interface NewGroup {
  readonly name: string;
  /** No other group has it. */
  readonly origin: string;
  readonly agreedMs: number;
  /** Jobs that have no number yet get one above this. */
  readonly jobsFrom: number;
}

/** The groups of one backup. */
export interface GroupReader {
  /** The latest time of any of them. */
  readonly agreedMs: number;
  /** Those of the groups, and any other that messages wait for. */
  readonly names: readonly string[];
  rowsOf(name: string): Iterable<WrittenRow>;
}

/** The default export of the module that the services register as `rowMover`. A state is `BuiltIn.state` of its machine. */
export interface RowMover {
  /** It has no handlers, and can hold the data of any definition without `version`. */
  readonly machine: StateMachineDefinition;
  writerOf(blankState: unknown, group: NewGroup): GroupWriter;
  readerOf(states: ReadonlyMap<string, unknown>, wallMs: number): GroupReader;
}
