/** Puts named values into the order in which SQLite numbers its parameters, so that commands hold only lists. */
import { types } from 'node:util';
import { CodedError, optionInvalid } from '@quorate/core';
import { isRecord } from '@quorate/core/internal';
import { revisesSql } from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import type { Terms } from './engine/transaction.ts';
import { checkedValue, type SqlNamedValues, type SqlStatement, type SqlValue } from './engine/values.ts';
import { token } from './migrations/statements.ts';

const parameterOrToken = new RegExp(`[:@][\\w$\\x80-\\uffff]+|${token.source}`, 'g');

/** Unlike the above, it takes `?2` and `$2::text` for one parameter each, as SQLite does. */
const wholeParameterOrToken = new RegExp(`\\?\\d*|[$:@](?:[\\w$\\x80-\\uffff]|::)+|${token.source}`, 'g');
/** Few statements match it, so the others need not be split into tokens. */
export const numberedName = /[$:@]\d/;

export function isNamed(values: unknown): values is SqlNamedValues {
  return isRecord(values);
}

/** Returns undefined unless `values` is an object and the statement has no `?`. @throws SqlError */
function valuesByName(text: string, values: unknown): SqlValue[] | undefined {
  if (!isNamed(values) || typeof text !== 'string') return undefined;
  const names = new Set(text.match(parameterOrToken)?.filter((one) => /^(\?|[:@$].)/.test(one)));
  if (names.has('?')) return undefined;
  return Array.from(names, (name) => {
    const key = [name, name.slice(1)].find((one) => one in values);
    if (key === undefined) throw new SqlError('SQLITE_RANGE', `the value for ${name} is missing`);
    return checkedValue(Reflect.get(values, key), name);
  });
}

/** To SQLite, `$2` is a name, which gets the next value of a list whatever its number is. @throws SqlError */
export function requireNumbersInOrder(text: string, values: readonly unknown[]): void {
  if (values.length === 0 || (values.length === 1 && isNamed(values[0]))) return;
  const names = new Set<string>();
  let place = 0;
  for (const one of text.match(wholeParameterOrToken) ?? []) {
    if (one.startsWith('?')) place = one === '?' ? place + 1 : Math.max(place, Number(one.slice(1)));
    if (!/^[$:@]./.test(one) || names.has(one)) continue;
    names.add(one);
    place += 1;
    const number = /^.(\d+)(?:::|$)/.exec(one)?.[1];
    if (number === undefined || Number(number) === place) continue;
    const line = `${one} is a name in SQLite, and would get value ${place} of the list: number the parameters as ?1, ?2 and so on`;
    throw new SqlError('SQLITE_RANGE', line);
  }
}

/** Before level 4 an object failed its command, and a replay must too. Queries and the first schema are in no log. */
export function valuesInMachine(text: string, given: readonly unknown[], terms: Terms): SqlValue[] {
  const mayBeNamed =
    given.length === 1 &&
    typeof given[0] === 'object' &&
    (revisesSql(terms.level) || terms.position < 0 || (terms.position === 0 && terms.timeMs === 0));
  return mayBeNamed ? valuesOfQuery(text, given) : given.map(checkedValue);
}

/** One object holds the values by name. @throws SqlError */
export function valuesOfQuery(text: string, given: readonly unknown[]): SqlValue[] {
  return (given.length === 1 && valuesByName(text, given[0])) || given.map(checkedValue);
}

/** A client gets the same error as if the replicas had rejected the values. */
function inClient<Values, T>(check: (text: string, values: Values) => T, text: string, values: Values): T {
  try {
    return check(text, values);
  } catch (error) {
    throw error instanceof SqlError
      ? new CodedError('ERR_COMMAND_FAILED', error.message, { code: error.code })
      : error;
  }
}

/** For a statement of a batch, whose values follow its text. */
export function statementOfBatch(text: string, values: readonly unknown[]): SqlStatement {
  const named = values.length === 1 && inClient(valuesByName, text, values[0]);
  return named ? [text, ...named] : statementOf(text, values);
}

/** The statement has its own bytes, because it may be sent later or again. */
export function statementOf(text: string, given: unknown): SqlStatement {
  if (typeof text !== 'string') throw optionInvalid('text', text, 'a string with one SQL statement');
  const values = Array.isArray(given) ? given : inClient(valuesByName, text, given);
  if (values === undefined)
    throw optionInvalid(
      'values',
      given,
      'an array with a value for each ?, or an object if all values have names',
    );
  if (values === given && numberedName.test(text)) inClient(requireNumbersInOrder, text, values);
  const statement: [string, ...SqlValue[]] = [text, ...values];
  for (let at = 1; values === given && at < statement.length; at++) {
    const value = statement[at];
    if (typeof value === 'object' && types.isUint8Array(value)) statement[at] = new Uint8Array(value);
  }
  return statement;
}
