/** `quorate sql run`: runs a statement or a script, and prints the results. */

import { CodedError, optionInvalid, printable } from '@quorate/core';
import type { SqlParameters, SqlResult, SqlValue } from '@quorate/sql';
import { type ClientFlags, limitsOf, quietly } from '../commands/client-command.ts';
import { printEach, withData, wouldCreate } from '../data/data-command.ts';
import { parseValue, typedJson } from '../data/typed-json.ts';
import { counted } from '../layout.ts';
import { writeEach } from '../output-limits.ts';
import { importAdvice, namesInput, readScript } from './script-input.ts';

const paddedLengthMax = 40;

export async function runSql(
  name: string,
  given: string | undefined,
  words: string[],
  flags: ClientFlags & { readonly typed?: true; readonly work?: number; readonly memory?: number },
) {
  const { Cluster } = await import('@quorate/cluster');
  const { Database } = await import('@quorate/sql');
  const { executeInPieces, hasUnfinishedImport, isNamed, mayBeQuery, statementsIn } = await import(
    '@quorate/sql/internal'
  );
  const list = flags.typed ? words.map((word) => parseValue(word, ': put a string in double quotes')) : words;
  const values = (list.length === 1 && isNamed(list[0]) ? list[0] : list) as SqlParameters;
  const source = given ?? (process.stdin.isTTY ? '' : '-');
  const isInput = namesInput(source);
  const text = isInput ? await readScript(source) : source;
  const statements = statementsIn(text);
  const [first, second] = statements;
  const onlyReads = statements.every((statement) => mayBeQuery(statement.text));
  if (first === undefined) throw optionInvalid('sql', text, 'at least one statement');
  if (second !== undefined && words.length > 0)
    throw optionInvalid('values', words, 'none, in a script of several statements');
  const explain = (error: unknown): never => {
    if (!(error instanceof CodedError)) throw error;
    if (onlyReads && second !== undefined && error.code === 'ERR_NOT_ALLOWED')
      error.message += '. A script always runs as a write: give each query a command of its own';
    if (!isInput) throw error;
    if (second === undefined && error.code === 'ERR_COMMAND_FAILED')
      error.message = `line ${first.line}: ${error.message}`;
    if (first.text === 'PRAGMA foreign_keys=OFF;') error.message += `. ${importAdvice}`;
    throw error;
  };
  const limits = limitsOf(flags);
  const { work = 1, memory: memoryMiB = 128 } = flags;
  const raised = (flags.work ?? flags.memory) === undefined ? {} : { limits: { work, memoryMiB } };
  await withData(flags, 'running', async (target) => {
    // A query must not create its database, so an empty one in memory answers it.
    await using standIn =
      onlyReads && (await wouldCreate(target, name, limits()))
        ? await Cluster.start({ nodes: 1, storage: 'memory', ...quietly })
        : undefined;
    const cluster = standIn ?? target;
    const database = await Database.open(cluster, name, limits());
    const note = (what: string) => process.stderr.write(`The database ${printable(name)} ${what}.\n`);
    if (await hasUnfinishedImport(database, limits()))
      note('is incomplete, because its import has not finished');
    else if ((await database.query('select 1 from sqlite_schema limit 1', [], limits())).length === 0)
      note('is new or empty');
    const options = { ...limits(), ...raised };
    if (second !== undefined) {
      const results = await database.exec(text, options).catch(explain);
      return await printEach(
        flags.json ? results.map((result) => typedJson(result)) : linesOfScript(results),
        String,
      );
    }
    const pieces = executeInPieces(cluster, name, [text, values], options);
    await writeEach(flags.json ? jsonOf(pieces) : tableOf(pieces), String).catch(explain);
  });
}

/** One result on one line. If the read fails midway, the JSON is incomplete, so no program takes it for all rows. */
async function* jsonOf(pieces: AsyncIterable<SqlResult>): AsyncGenerator<string> {
  let [end, comma] = ['', ''];
  for await (const { columns, rows, changes, lastId } of pieces) {
    if (end === '') yield `{"columns":${typedJson(columns)},"rows":[`;
    end = `],${typedJson({ changes, lastId }).slice(1)}\n`;
    if (rows.length === 0) continue;
    yield comma + typedJson(rows).slice(1, -1);
    comma = ',';
  }
  yield end;
}

/** The first piece decides the widths of the columns. */
async function* tableOf(pieces: AsyncIterable<SqlResult>): AsyncGenerator<string> {
  let widths: number[] | undefined;
  for await (const piece of pieces) {
    const lines = widths === undefined ? linesOf(piece) : linesOf(piece, widths).slice(1);
    widths ??= widthsOf(piece);
    yield lines.map((line) => `${line}\n`).join('');
  }
}

function linesOfScript(results: readonly SqlResult[]): string[] {
  const changes = results.reduce((sum, result) => sum + result.changes, 0);
  return [
    ...results.flatMap((result) => (result.columns.length > 0 ? [...linesOf(result), ''] : [])),
    `${counted(results.length, 'statement')} run, ${counted(changes, 'row')} changed`,
  ];
}

function linesOf(result: SqlResult, widths = widthsOf(result)): string[] {
  const { columns, rows, changes } = result;
  if (columns.length === 0) return [`${counted(changes, 'row')} changed`];
  return [columns, ...rows].map((row) =>
    row.map((value, at) => cellOf(value).padEnd(widths[at] ?? 0)).join('  '),
  );
}

function widthsOf({ columns, rows }: SqlResult): number[] {
  const longest = (at: number) =>
    [columns, ...rows].reduce((most, row) => Math.max(most, cellOf(row[at] ?? null).length), 0);
  return columns.slice(0, -1).map((_, at) => Math.min(paddedLengthMax, longest(at)));
}

function cellOf(value: SqlValue): string {
  return value instanceof Uint8Array
    ? `x'${Buffer.from(value).toString('hex')}'`
    : printable(String(value ?? 'NULL'));
}
