/** CI runs every case, but not every repetition of it. `npm run test:all` and the nightly workflow run them all. */

/** `.ci/run` sets the variable, and so does `--mode=ci`. */
export const isInCi = process.env['QUORATE_TEST_MODE'] === 'ci';

/**
 * For rows that repeat one case: further seeds, or further algorithms and ways to run if its subject lies above those.
 * A seed that has found a fault is a case of its own.
 *
 * @param turn the index of the row that CI runs, modulo their number
 */
export function oneInCi<Row>(rows: readonly Row[], turn = 0): readonly Row[] {
  return isInCi ? rows.filter((_, at) => at === turn % rows.length) : rows;
}
