/** `quorate-bench cost`: the function calls and allocated bytes of each kind of operation, held against a budget. */

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { CodedError, optionInvalid } from '@quorate/core';
import { mapSettled } from '@quorate/core/internal';
import { Option } from 'commander';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { comparedAlgorithmsOption } from '../../conditions/variants/spare-followers.ts';
import { quoteForShell } from '../../measurement/machine.ts';
import { algorithmColumn } from '../../output/terminal/run-tables.ts';
import { type CalledProcess, withProcess } from '../../platform/called-process.ts';
import { isInterrupted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import { showCost, showShare } from '../../platform/numbers.ts';
import { count, list, oneOf, option } from '../../platform/options.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { requireWritable } from '../../platform/result-file.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import {
  allowance,
  type Budget,
  type CostRow,
  codeOverruns,
  growthPercentMax,
  overruns,
  readBudget,
  runtime,
  sameIn,
  units,
  writeBudget,
} from './budget.ts';
import type { Counted } from './counts.ts';
import { type OperationName, operationNames, protocolOperations } from './operations.ts';
import type { StartRequests } from './start-worker.ts';
import type { Requests } from './worker.ts';

interface CostFlags {
  readonly algorithm: string[];
  readonly operation?: OperationName[];
  readonly top: number;
  readonly budget?: string;
  readonly update?: true;
  readonly json?: string;
}

type Row = CostRow & Counted;

/** A stall of the machine can add retries to one count, whereas extra work in the code shows in all of them. */
const attemptsMax = 3;

const notes = `
Each operation runs on a new cluster, in waves of 1 or 256. The cluster has one
node for a workflow, an HTTP call and a query of actors, and otherwise three.
Calls of JavaScript functions and bytes allocated on the heaps are summed over
all threads, minus what the cluster does at rest. Unlike times, they hardly
depend on how busy the machine is. They do not show native work or waiting.

Without --operation, it also counts the code that a shopping cart on durable
actors loads in all its threads until its first write.

An operation that exceeds its budget is counted again, up to ${attemptsMax} times in all.

${diskAndExitNotes(`a count is more than ${growthPercentMax} % above its budget, or has none`)}

Examples:
  quorate-bench cost --algorithm raft --operation put-256 --top 20
  quorate-bench cost --budget budget.json --update
  quorate-bench cost --budget budget.json`;

export const costCommand = defineMeasurement({
  name: 'cost',
  description: 'Count the function calls and allocated bytes of each kind of operation.',
  notes,
  options: [
    comparedAlgorithmsOption(),
    option(
      '--operation <list>',
      `${operationNames.join(', ')} (default: all on the first algorithm, ${protocolOperations.join(', ')} on the others)`,
      list(oneOf(operationNames)),
    ),
    option('--top <count>', 'list this many of the most called functions', count(0, 10_000), '0'),
    new Option('--budget <file>', 'compare the counts with those in this file'),
    new Option('--update', 'write the counts to the file of --budget'),
  ],
  async measure(flags: CostFlags, onProgress) {
    const budget = chosenBudget(flags);
    const isOver = (row: Row): boolean =>
      budget !== undefined && !flags.update && overruns(budget, row).length > 0;
    const rows = await countAll(flags, isOver, onProgress);
    const codeBytes = flags.operation === undefined ? await countCode(budget) : undefined;
    if (flags.update && flags.budget !== undefined)
      writeBudget(flags.budget, {
        codeBytes: codeBytes ?? budget?.codeBytes,
        rows: updated(budget?.rows ?? [], rows),
      });
    return { budget, codeBytes, rows };
  },
  tables: ({ budget, codeBytes, rows }, flags) => [
    renderTable(
      [algorithmColumn, label<Row>('operation', (row) => row.operation)],
      columnsWith(budget),
      rows,
    ),
    ...(codeBytes === undefined ? [] : [codeLine(codeBytes, budget?.codeBytes)]),
    ...(flags.top > 0 ? rows.map(functionLines) : []),
    ...(budget && budget.runtime !== runtime
      ? [`Bytes are not compared, because the budget is for ${budget.runtime}.`]
      : []),
    ...(flags.update ? [`budget written: ${flags.budget}`] : []),
  ],
  failures({ budget, codeBytes = 0, rows }, { budget: file = '', update }) {
    if (budget === undefined || update) return [];
    const lines = [...rows.flatMap((row) => overruns(budget, row)), ...codeOverruns(budget, codeBytes)];
    if (lines.length === 0) return [];
    return [
      ...lines,
      'To find the cause, run this with and without your change:',
      '  quorate-bench cost --operation NAME --top 30',
      'If the cost is intended, raise the budget, and say why in the commit:',
      `  quorate-bench cost --budget ${quoteForShell(file)} --update`,
    ];
  },
});

/** @throws CodedError `ERR_OPTION_INVALID` */
function chosenBudget({ budget: file, update, json }: CostFlags): Budget | undefined {
  if (file === undefined) {
    if (update) throw optionInvalid('--update', true, 'only with --budget');
    return undefined;
  }
  if (json !== undefined) requireWritable('--json', json, [file]);
  if (!update) return readBudget(file);
  requireWritable('--budget', file);
  const budget = existsSync(file) ? readBudget(file) : undefined;
  if (budget === undefined || budget.runtime === runtime) return budget;
  throw optionInvalid('--budget', file, `a new file, or a run on ${budget.runtime}, which wrote this one`);
}

/** The rows of operations that were not counted stay as they are. */
function updated(old: readonly CostRow[], counted: readonly CostRow[]): CostRow[] {
  return [...old.map((row) => sameIn(counted, row) ?? row), ...counted.filter((row) => !sameIn(old, row))];
}

async function countAll(
  { algorithm, operation, top }: CostFlags,
  isOver: (row: Row) => boolean,
  onProgress: OnProgress,
): Promise<Row[]> {
  const plans = algorithm.flatMap((source, at) =>
    (operation ?? (at === 0 ? operationNames : protocolOperations)).map((name) => ({ source, name })),
  );
  // Two run at a time, because each spends half of its time waiting.
  const outcomes = await mapSettled(plans, 2, async ({ source, name }, at) => {
    onProgress(at / plans.length, `${algorithmName(source)}, ${name}`);
    let row = await countOnce(source, name);
    for (let attempts = 1; attempts < attemptsMax && isOver(row); attempts++)
      row = await countOnce(source, name);
    return { ...row, functions: row.functions.slice(0, top) };
  });
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}

async function countOnce(source: string, operation: OperationName): Promise<Row> {
  // A process that started now would be too late for the cleanup.
  if (isInterrupted()) throw new CodedError('ERR_ABORTED', 'interrupted');
  const worker = new URL('./worker.js', import.meta.url);
  const probe = fileURLToPath(new URL('./probe.js', import.meta.url));
  // The optimizing compilers remove allocations, from a moment that differs between runs. Without addons, Node loads
  // the bundles as modules, so no function comes from the code cache, which would hide it from the coverage.
  const nodeFlags = ['--max-optimized-bytecode-size=0', '--no-maglev', '--no-addons', '--require', probe];
  const counted = await withTemporaryDirectory('cost', (directory) =>
    withProcess(
      worker,
      (child: CalledProcess<Requests>) => child.ask('count', source, operation, directory),
      nodeFlags,
    ),
  );
  return { algorithm: algorithmName(source), operation, ...counted };
}

/** After an election on a stalled machine, a second node loads the handlers, so this count is repeated too. */
async function countCode(budget: Budget | undefined): Promise<number> {
  const worker = new URL('./start-worker.js', import.meta.url);
  for (let attempts = 1; ; attempts++) {
    if (isInterrupted()) throw new CodedError('ERR_ABORTED', 'interrupted');
    const bytes = await withTemporaryDirectory('cost', (directory) =>
      withProcess(worker, (child: CalledProcess<StartRequests>) => child.ask('countCode', directory), []),
    );
    if (attempts === attemptsMax || budget === undefined || codeOverruns(budget, bytes).length === 0)
      return bytes;
  }
}

function codeLine(bytes: number, allowed: number | undefined): string {
  const share = allowed ? `, ${showShare(bytes / allowed)} of the budget` : '';
  return `The cart's start loads ${showCost(bytes)} bytes of code in all its threads${share}.`;
}

function columnsWith(budget: Budget | undefined): Column<Row>[] {
  return units.flatMap((unit) => {
    const counted = figure<Row>(unit, (row) => showCost(row[unit]));
    if (budget === undefined) return counted;
    const share = (row: Row): string => {
      const allowed = allowance(budget, row, unit);
      return showShare(allowed === undefined ? null : row[unit] / allowed);
    };
    return [counted, figure('of budget', share)];
  });
}

function functionLines({ algorithm, operation, functions }: Row): string {
  const lines = functions.map(({ name, calls }) => `${showCost(calls).padStart(9)}  ${name}`);
  return [`\n${algorithm}, ${operation}: calls per operation`, ...lines].join('\n');
}
