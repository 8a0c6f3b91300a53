/** Reads `--latency` and `--round-trips`, whose matrices are given inline or in a file. */
import { CodedError, optionInvalid, printable } from '@quorate/core';
import { millisecondsIn } from '@quorate/core/internal';
import type { LinkDelay } from '../../measurement/result.ts';
import { readTextFile } from '../../platform/text-file.ts';

const delayMsMax = 1_000;
const nodesMax = 26;
const fileBytesMax = 2 ** 20;

interface Row {
  /** Where the user finds it, such as `line 3`. */
  readonly place: string;
  readonly cells: readonly string[];
}

export interface NamedMatrix {
  /** Empty if the matrix names neither its rows nor its columns. */
  readonly names: readonly string[];
  readonly matrix: number[][];
}

type Invalid = (why: string) => CodedError;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function readLatency(option: string, text: string): LinkDelay {
  const allowed =
    'a delay from 0ms to 1s such as 20ms, a matrix such as "0,20;20,0", or a file with a matrix';
  if (/^(-?[\d.]+ ?(ms|s)?)?$/.test(text)) {
    const delayMs = /^0$|s$/.test(text) ? delayIn(text) : undefined;
    if (delayMs === undefined) throw optionInvalid(option, text, allowed);
    return delayMs;
  }
  const { matrix, names } = readMatrix(option, text, { allowed, of: 'nodes' });
  return inNodeOrder(matrix, names);
}

/** The diagonal is the round trip within a region. @throws CodedError `ERR_OPTION_INVALID` */
export function readRoundTrips(option: string, text: string): NamedMatrix {
  const allowed = 'a matrix with a name for each region, such as "east,1,60;west,60,1", or a file with one';
  const { matrix, names } = readMatrix(option, text, { allowed, of: 'regions' });
  if (new Set(names.map((name) => name.toLowerCase())).size !== matrix.length)
    throw optionInvalid(option, text, allowed);
  return { matrix, names: names.map((name) => printable(name)) };
}

type Places = 'nodes' | 'regions';

function readMatrix(
  option: string,
  text: string,
  { allowed, of }: { readonly allowed: string; readonly of: Places },
): NamedMatrix {
  const invalid: Invalid = (why) =>
    new CodedError('ERR_OPTION_INVALID', `option ${option}: ${JSON.stringify(text)} ${why}`, { option });
  if (text.includes(';') || /^[\d.]+(ms)?[, ]+\d/.test(text))
    return matrixOf(rowsOf(text.split(';'), 'row'), of, invalid);
  const content = readTextFile(text, fileBytesMax, (why) => invalid(`${why}; allowed: ${allowed}`));
  return matrixOf(rowsOf(content.split(/\r\n|\r|\n/), 'line'), of, invalid);
}

/** Leaves out comments, and what a spreadsheet puts around a table: a `sep=` line, and empty rows and columns. */
function rowsOf(lines: readonly string[], unit: string): Row[] {
  const rows = lines
    .map((line, at) => ({ place: `${unit} ${at + 1}`, cells: cellsOf(line) }))
    .filter(({ cells }) => cells.some((cell) => cell !== '') && !/^(#|sep=)/.test(cells[0] ?? ''));
  const isUsed = (column: number): boolean => rows.some(({ cells }) => Boolean(cells[column]));
  return rows.map(({ place, cells }) => ({ place, cells: cells.filter((_, column) => isUsed(column)) }));
}

function cellsOf(line: string): string[] {
  const unquoted = line.replaceAll(/"[^"]*"/g, '');
  const separator = [';', '\t', ','].find((one) => unquoted.includes(one));
  const cells =
    separator === undefined
      ? line.trim().split(/\s+(?!m?s\b|\s)/)
      : line.split(new RegExp(`${separator}(?=(?:[^"]*"[^"]*")*[^"]*$)`));
  return cells.map((cell) =>
    cell
      .trim()
      .replace(/^"(.*)"$/, '$1')
      .trim(),
  );
}

/** A matrix may have names above its columns, before its rows, or both. */
function matrixOf(rows: readonly Row[], of: Places, invalid: Invalid): NamedMatrix {
  requireOnlyTable(rows, invalid);
  const [first] = rows;
  const hasHeader = first?.cells.every((cell) => cell === '' || isName(cell)) ?? false;
  const body = rows.slice(hasHeader ? 1 : 0);
  const size = body.length;
  if (size < 2 || size > nodesMax) {
    const found = `has ${size} ${size === 1 ? 'row' : 'rows'} of delays`;
    throw invalid(`${found}; a matrix needs one for each of 2 to ${nodesMax} ${of}`);
  }
  const hasNames = body.every(({ cells: [cell = ''] }) => isName(cell));
  const matrix = body.map(({ place, cells }, from) => {
    const delays = cells.slice(hasNames ? 1 : 0);
    if (delays.length !== size)
      throw invalid(
        `is not square: it has ${size} rows, but ${place} has ${delays.length} columns of delays`,
      );
    return delays.map((cell, to) => {
      const delayMs = from === to && isBlank(cell) ? 0 : delayIn(cell);
      const found = `has ${JSON.stringify(cell)} in ${place}, column ${to + (hasNames ? 2 : 1)}`;
      if (delayMs === undefined) throw invalid(`${found}; allowed: milliseconds from 0 to ${delayMsMax}`);
      if (of === 'nodes' && from === to && delayMs > 0)
        throw invalid(`${found}; the delay from a node to itself must be 0`);
      return delayMs;
    });
  });
  const columnNames = hasHeader ? first?.cells.slice(-size) : undefined;
  const rowNames = hasNames ? body.map(({ cells: [name = ''] }) => name) : undefined;
  if (columnNames !== undefined && rowNames !== undefined && !areSameNames(columnNames, rowNames))
    throw invalid(`names its columns ${columnNames.join(', ')}, but its rows ${rowNames.join(', ')}`);
  return { matrix, names: rowNames ?? columnNames ?? [] };
}

/** A title or a row of totals changes the number of rows, for which a correct row would otherwise be blamed. */
function requireOnlyTable(rows: readonly Row[], invalid: Invalid): void {
  const isText = ({ cells }: Row): boolean => cells.every((cell) => cell === '' || isName(cell));
  const delaysIn = ({ cells }: Row): number => cells.length - (isName(cells[0] ?? '') ? 1 : 0);
  const [first, second] = rows;
  if (
    first !== undefined &&
    second !== undefined &&
    isText(second) &&
    delayIn(first.cells.at(-1) ?? '') === undefined
  )
    throw invalid(
      `has a title in ${first.place}, before the names in ${second.place}; remove it, or begin it with #`,
    );
  const body = rows.filter((row) => !isText(row));
  const last = body.pop();
  if (last === undefined || body.length < 2) return;
  if (
    /^(totals?|sum|average|mean)$/i.test(last.cells[0] ?? '') ||
    body.every((row) => delaysIn(row) === body.length)
  )
    throw invalid(`has a row too many in ${last.place}; remove a row of totals, or begin it with #`);
}

function areSameNames(some: readonly string[], others: readonly string[]): boolean {
  return some.join('\n').toLowerCase() === others.join('\n').toLowerCase();
}

/** Names such as those of regions are only labels, but the names of the nodes themselves mean those nodes. */
function inNodeOrder(matrix: number[][], names: readonly string[]): number[][] {
  const order = matrix.map((_, at) =>
    names.findIndex((name) => name.toLowerCase() === String.fromCharCode(97 + at)),
  );
  return order.includes(-1) ? matrix : order.map((from) => order.map((to) => matrix[from]?.[to] ?? 0));
}

const isName = (cell: string): boolean => /^\p{L}/u.test(cell);
const isBlank = (cell: string): boolean => /^[-–]?$/.test(cell);

/** @throws CodedError `ERR_OPTION_INVALID` */
export function readDelay(option: string, text: string): number {
  const delayMs = text.endsWith('s') || text === '0' ? delayIn(text) : undefined;
  if (delayMs === undefined) throw optionInvalid(option, text, 'a duration from 0ms to 1s, such as 0.5ms');
  return delayMs;
}

/** A comma can be a decimal sign, but `1,000` is ambiguous and is not read. */
function delayIn(text: string): number | undefined {
  const [, amount, unit = 'ms'] = /^(\d+(?:\.\d+|,\d\d?)?|\.\d+)\s*(ms|s)?$/.exec(text) ?? [];
  if (amount === undefined) return undefined;
  const delayMs = millisecondsIn(`0${amount.replace(',', '.')}${unit}`);
  return delayMs <= delayMsMax ? delayMs : undefined;
}
