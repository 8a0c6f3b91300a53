/** The functions of the smallest pool. */
export function sum(numbers: Float64Array): number {
  return numbers.reduce((a, b) => a + b, 0);
}
