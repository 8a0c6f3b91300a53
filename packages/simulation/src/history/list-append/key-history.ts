/** What a history did to each key, and the anomalies that show on one key without a graph. */
import { CodedError } from '@quorate/core';
import { type Finding, type ListTransaction, quoted } from './transaction.ts';

export interface Append {
  readonly transaction: number;
  /** What the same transaction appended to the key before. */
  readonly previous: number | undefined;
  /** And after. */
  next: number | undefined;
}

export interface Read {
  readonly transaction: number;
  readonly list: readonly number[];
  /** What the same transaction last appended to the key before the read. */
  readonly lastOwn: number | undefined;
  /** The length of the list without the appends of the same transaction. */
  readonly foreignLength: number;
}

export interface KeyHistory {
  readonly key: string;
  /** By value. */
  readonly appends: Map<number, Append>;
  readonly reads: Read[];
  /** It shows the order of the appends, since every other read has to be a prefix of it. */
  longest: Read | undefined;
}

/** @throws CodedError `ERR_HISTORY_INVALID` */
export function keyHistories(history: readonly ListTransaction[]): KeyHistory[] {
  const keys = new Map<string, KeyHistory>();
  for (const [transaction, { operations, outcome, invokedAt, completedAt }] of history.entries()) {
    if (!(invokedAt <= completedAt))
      throw invalid(
        `T${transaction} needs invokedAt <= completedAt, but has ${invokedAt} and ${completedAt}`,
      );
    const appended = new Map<string, { count: number; last: number }>();
    for (const { f, key, value } of operations) {
      const ofKey: KeyHistory = keys.get(key) ?? { key, appends: new Map(), reads: [], longest: undefined };
      keys.set(key, ofKey);
      const { count = 0, last } = appended.get(key) ?? {};
      if (f === 'append') {
        addAppend(ofKey, value, { transaction, previous: last, next: undefined });
        appended.set(key, { count: count + 1, last: value });
      } else if (outcome === 'ok') {
        addRead(ofKey, { transaction, list: value, lastOwn: last, foreignLength: value.length - count });
      }
    }
  }
  return [...keys.values()];
}

function addAppend({ key, appends }: KeyHistory, value: number, append: Append): void {
  if (appends.has(value))
    throw invalid(`T${append.transaction} appends ${value} to ${quoted(key)} again; values must be unique`);
  if (append.previous !== undefined) (appends.get(append.previous) as Append).next = value;
  appends.set(value, append);
}

function addRead(ofKey: KeyHistory, read: Read): void {
  ofKey.reads.push(read);
  if (read.list.length > (ofKey.longest?.list.length ?? -1)) ofKey.longest = read;
}

const invalid = (message: string): CodedError => new CodedError('ERR_HISTORY_INVALID', message);

/** Checks that the longest read has only values that may be there, each once. */
export function wrongValue(ofKey: KeyHistory, history: readonly ListTransaction[]): Finding | undefined {
  const { key, appends, longest } = ofKey;
  const seen = new Set<number>();
  for (const value of longest?.list ?? []) {
    const found = (anomaly: Finding['anomaly'], how: string): Finding => ({
      anomaly,
      explanation: `T${longest?.transaction} read ${value} in ${quoted(key)}${how}.`,
    });
    const append = appends.get(value);
    if (append === undefined) return found('garbage', ', which nobody appended');
    if (seen.has(value)) return found('duplicate', ' twice');
    const { transaction, previous } = append;
    if (history[transaction]?.outcome === 'failed')
      return found('G1a', `, but T${transaction}, which appended it, failed`);
    if (previous !== undefined && !seen.has(previous))
      return found('G1b', `, but not after ${previous}, which T${transaction} had appended first`);
    seen.add(value);
  }
  return undefined;
}

/** Checks each read against its own transaction, the longest read, and the last append that it saw. */
export function wrongRead(ofKey: KeyHistory): Finding | undefined {
  for (const [at, read] of ofKey.reads.entries()) {
    const finding =
      internal(ofKey, read, ofKey.reads[at - 1]) ?? incompatible(ofKey, read) ?? intermediate(ofKey, read);
    if (finding !== undefined) return finding;
  }
  return undefined;
}

function internal({ key, appends }: KeyHistory, read: Read, before: Read | undefined): Finding | undefined {
  const { transaction, list, foreignLength } = read;
  const found = (how: string): Finding => ({
    anomaly: 'internal',
    explanation: `T${transaction} read ${quoted(key)} ${how}.`,
  });
  for (let own = read.lastOwn, at = list.length - 1; own !== undefined; own = appends.get(own)?.previous) {
    if (list[at--] !== own) return found(`without its own append of ${own} at the end`);
  }
  const last = list[foreignLength - 1];
  if (last !== undefined && appends.get(last)?.transaction === transaction)
    return found(`with ${last} before it appended that`);
  if (before?.transaction === transaction && before.foreignLength !== foreignLength)
    return found('twice, and saw different appends of others');
  return undefined;
}

function incompatible({ key, longest }: KeyHistory, { transaction, list }: Read): Finding | undefined {
  const at = list.findIndex((value, index) => value !== longest?.list[index]);
  if (at === -1) return undefined;
  const other = `T${longest?.transaction} read ${longest?.list[at]}`;
  const explanation = `At index ${at} of ${quoted(key)}, T${transaction} read ${list[at]} and ${other}.`;
  return { anomaly: 'incompatible-order', explanation };
}

function intermediate({ key, appends }: KeyHistory, read: Read): Finding | undefined {
  const last = read.list[read.foreignLength - 1];
  const append = last === undefined ? undefined : appends.get(last);
  if (append?.next === undefined) return undefined;
  const missed = `${append.next}, which T${append.transaction} appended with it`;
  const explanation = `T${read.transaction} read ${last} in ${quoted(key)} without ${missed}.`;
  return { anomaly: 'G1b', explanation };
}

/** The appends that no read saw, by value. */
export function unreadAppends({ appends, longest }: KeyHistory): [number, Append][] {
  const seen = new Set(longest?.list);
  return [...appends].filter(([value]) => !seen.has(value));
}

/** Finds an acknowledged append that no read saw, though one began after it. */
export function lostAppend(ofKey: KeyHistory, history: readonly ListTransaction[]): Finding | undefined {
  if (ofKey.reads.length === 0) return undefined;
  const of = ({ transaction }: Read | Append) => history[transaction] as ListTransaction;
  const latest = ofKey.reads.reduce((one, other) => (of(other).invokedAt > of(one).invokedAt ? other : one));
  for (const [value, append] of unreadAppends(ofKey)) {
    if (of(append).outcome !== 'ok' || of(append).completedAt >= of(latest).invokedAt) continue;
    const explanation =
      `T${append.transaction} appended ${value} to ${quoted(ofKey.key)}, but no read saw it, ` +
      `not even that of T${latest.transaction}, which began later.`;
    return { anomaly: 'lost-append', explanation };
  }
  return undefined;
}
