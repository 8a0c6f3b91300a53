/** CI runs every case that guards data, and the commit chooses which repetition of it. `npm run test:all` runs them all. */

/** `.ci/run` sets the variable, and so does `--mode=ci`. */
export const isInCi = process.env['QUORATE_TEST_MODE'] === 'ci';

const turns = 12;

/** `.ci/run` derives it from the commit. */
export const turn = Number(process.env['QUORATE_CI_TURN'] ?? 0);

// Any other value could select no row, and the run would pass without its tests.
if (!Number.isInteger(turn) || turn < 0 || turn >= turns)
  throw new RangeError(`QUORATE_CI_TURN must be a whole number from 0 to ${turns - 1}`);

/**
 * For rows that repeat one case: further seeds, or further algorithms and ways to run if its subject lies above those.
 * A seed that has found a fault is a case of its own.
 *
 * All calls advance together, so two nested calls with two rows each would reach only two of their four combinations.
 * Pass the combinations to one call instead.
 *
 * @param first the index of the row that turn 0 runs, modulo their number
 */
export function oneInCi<Row>(rows: readonly Row[], first = 0): readonly Row[] {
  if (rows.length > turns) throw new RangeError(`${turns} turns cannot cover ${rows.length} rows`);
  return isInCi ? rows.filter((_, at) => at === (first + turn) % rows.length) : rows;
}

/**
 * Whether this run has the case with that number. CI runs it in every third turn, so this is for a case that guards no data
 * itself, such as a bug that is planted to test a checker. The tag `rotating` does the same for a whole file.
 */
export function isTurnOf(number: number): boolean {
  return !isInCi || number % 3 === turn % 3;
}

export function thirdInCi<Row>(rows: readonly Row[]): readonly Row[] {
  return rows.filter((_, at) => isTurnOf(at));
}
