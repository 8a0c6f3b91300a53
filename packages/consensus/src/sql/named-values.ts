/** Puts named values into the order in which SQLite numbers its parameters, so that commands hold only lists. */
import { types } from 'node:util';
import { CodedError, optionInvalid } from '@quorate/core';
import { revisesSql } from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import type { Terms } from './engine/transaction.ts';
import { checkedValue, type SqlNamedValues, type SqlStatement, type SqlValue } from './engine/values.ts';
import { token } from './migrations/statements.ts';

const parameterOrToken = new RegExp(`[:@][\\w$\\x80-\\uffff]+|${token.source}`, 'g');

export function isNamed(values: unknown): values is SqlNamedValues {
  return typeof values === 'object' && Object.prototype.toString.call(values) === '[object Object]';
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

/** Before level 4 an object failed its command, and a replay must too. Queries and the first schema are in no log. */
export function valuesInMachine(text: string, given: readonly unknown[], terms: Terms): SqlValue[] {
  const mayBeNamed =
    given.length === 1 &&
    typeof given[0] === 'object' &&
    (revisesSql(terms.level) || terms.position < 0 || (terms.position === 0 && terms.timeMs === 0));
  return (mayBeNamed && valuesByName(text, given[0])) || given.map(checkedValue);
}

/** Like `valuesByName`, for a client. @throws CodedError ERR_COMMAND_FAILED, as for a wrong list of values */
export function namedValuesOf(text: string, values: unknown): SqlValue[] | undefined {
  try {
    return valuesByName(text, values);
  } catch (error) {
    throw error instanceof SqlError
      ? new CodedError('ERR_COMMAND_FAILED', error.message, { code: error.code })
      : error;
  }
}

/** The statement has its own bytes, because it may be sent later or again. */
export function statementOf(text: string, given: unknown): SqlStatement {
  if (typeof text !== 'string') throw optionInvalid('text', text, 'a string with one SQL statement');
  const values = Array.isArray(given) ? given : namedValuesOf(text, given);
  if (values === undefined)
    throw optionInvalid(
      'values',
      given,
      'an array with a value for each ?, or an object if all values have names',
    );
  const statement: [string, ...SqlValue[]] = [text, ...values];
  for (let at = 1; values === given && at < statement.length; at++) {
    const value = statement[at];
    if (typeof value === 'object' && types.isUint8Array(value)) statement[at] = new Uint8Array(value);
  }
  return statement;
}
