/** Checks the commands and queries of `Database`. A value of the wrong type is left to the statement, which fails alone. */
import { flag, integer, optional, schemaViolation, text } from '@quorate/core';
import { anything, each, finite, oneOf, record, row, type Shape } from '@quorate/core/internal';
import { budgetOf, type SqlLimits, textBytesMax, valuesMax } from './engine/limits.ts';

const ticket = text(128);
const count = integer();
/** Unlike `budgetOf`, it rejects a missing field. */
const limits: Shape = (value) => budgetOf((value ?? null) as SqlLimits);

const statements = each(row([text(Number.MAX_SAFE_INTEGER)], anything));
const stepFields = row([text(textBytesMax)], anything);
/** A statement of a transaction. Its caller checks the limits, so nothing after this does. */
const step: Shape = (value, path) => {
  stepFields(value, path);
  if ((value as unknown[]).length > valuesMax + 1)
    throw schemaViolation(path, `a text and at most ${valuesMax} values`, value);
};

/** `apply` takes every command with `seen` for a commit. */
const batch = record({ statements, limits, seen: oneOf(undefined) });

const commands = new Map<unknown, Shape>([
  [undefined, batch],
  ['write', batch],
  ['commit', record({ ticket, turn: count, statements: each(step), seen: each(count), limits })],
  ['join', record({ ticket, isShared: flag })],
  ['renew', record({ ticket })],
  ['leave', record({ ticket })],
]);

const stepQuery = record({
  ticket,
  turn: count,
  number: count,
  after: count,
  writes: optional(each(step)),
  statement: step,
  limits,
  timeoutMs: finite,
});

const queries = new Map<unknown, Shape>([
  ['turn', record({ ticket })],
  ['step', stepQuery],
  ['stream', stepQuery],
]);

/** @throws CodedError ERR_FRAME_INVALID, ERR_OPTION_INVALID */
export function checkCommand(command: unknown): void {
  if (Array.isArray(command)) statements(command, 'command');
  else checkByOp(commands, command, 'command');
}

/** For a query that has an `op`. @throws CodedError ERR_FRAME_INVALID, ERR_OPTION_INVALID */
export function checkWriterQuery(query: unknown): void {
  checkByOp(queries, query, 'query');
}

function checkByOp(shapes: ReadonlyMap<unknown, Shape>, value: unknown, path: string): void {
  const given: { readonly op?: unknown } = Object(value);
  const shape = 'op' in given && given.op === undefined ? undefined : shapes.get(given.op);
  if (shape === undefined)
    throw schemaViolation(`${path}.op`, `one of ${[...shapes.keys()].filter(Boolean).join(', ')}`, given.op);
  shape(value, path);
}
