/** A budget: the counts of each operation as they were last accepted, and how far a new count may exceed them. */

import { amount, list, object, optional, readJsonFile, text } from '../../platform/json-file.ts';
import { showCost } from '../../platform/numbers.ts';
import { writeTextFile } from '../../platform/result-file.ts';
import type { Counts } from './counts.ts';

export interface CostRow extends Counts {
  readonly algorithm: string;
  readonly operation: string;
}

export interface Budget {
  readonly runtime: string;
  /** The code that the cart example loads until its first write, summed over all threads. */
  readonly codeBytes?: number | undefined;
  readonly rows: readonly CostRow[];
}

export const units = ['calls', 'bytes'] as const;
export const growthPercentMax = 10;

/** The sizes of objects depend on the version of V8, so bytes are compared only within one runtime. */
export const runtime = `Node ${Number.parseInt(process.versions.node, 10)}`;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function readBudget(file: string): Budget {
  const row = object({ algorithm: text, operation: text, calls: amount, bytes: amount });
  return readJsonFile(
    file,
    'a budget of cost --update',
    object({ runtime: text, codeBytes: optional(amount), rows: list(row) }),
  ) as Budget;
}

/** Each row takes one line, so that a diff shows which operation has changed. */
export function writeBudget(file: string, { codeBytes, rows }: Omit<Budget, 'runtime'>): void {
  const lines = rows.map(
    (row) => `    ${JSON.stringify(row, ['algorithm', 'operation', ...units], 1).replaceAll(/\n */g, ' ')}`,
  );
  const code = codeBytes === undefined ? '' : `  "codeBytes": ${codeBytes},\n`;
  writeTextFile(file, `{\n  "runtime": "${runtime}",\n${code}  "rows": [\n${lines.join(',\n')}\n  ]\n}\n`);
}

export function sameIn(rows: readonly CostRow[], { algorithm, operation }: CostRow): CostRow | undefined {
  return rows.find((row) => row.algorithm === algorithm && row.operation === operation);
}

/** Undefined if the budget has nothing to compare with. */
export function allowance(budget: Budget, row: CostRow, unit: keyof Counts): number | undefined {
  return unit === 'bytes' && budget.runtime !== runtime ? undefined : sameIn(budget.rows, row)?.[unit];
}

/** A line for each count of the row that has grown too much. An operation without a budget does not pass either. */
export function overruns(budget: Budget, row: CostRow): string[] {
  const name = `${row.algorithm}, ${row.operation}`;
  if (sameIn(budget.rows, row) === undefined) return [`${name}: not in the budget`];
  return units.flatMap((unit) => overrun(name, row[unit], unit, allowance(budget, row, unit)));
}

/** A budget without the count of code passes, because earlier releases did not write it. */
export function codeOverruns(budget: Budget, codeBytes: number): string[] {
  return overrun("the cart's start", codeBytes, 'bytes of code', budget.codeBytes ?? undefined);
}

function overrun(name: string, count: number, unit: string, allowed: number | undefined): string[] {
  if (allowed === undefined || 100 * count <= (100 + growthPercentMax) * allowed) return [];
  const percent = (100 * (count / allowed - 1)).toFixed(1);
  return [`${name}: ${showCost(count)} ${unit}, ${percent} % above the budget of ${showCost(allowed)}`];
}
