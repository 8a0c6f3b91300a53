/** Prints figures with their goals. A miss makes the process exit with 1. */

export const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((one, other) => one - other)[Math.round(share * (values.length - 1))] as number;

export function verdict(isMet: boolean, line: string): void {
  console.log(`${isMet ? 'ok    ' : 'MISSED'} ${line}`);
  if (!isMet) process.exitCode = 1;
}

type Goal = { readonly min: number } | { readonly max: number };

/** Compares the medians. */
export function report(what: string, values: number[], baseline: number[], goal?: Goal): void {
  const shown = (all: number[]): string =>
    `${quantile(all, 0.5).toFixed(0)} (${all.map(Math.round).join(', ')})`;
  const ratio = quantile(values, 0.5) / quantile(baseline, 0.5);
  const line = `${what}: ${shown(values)} over ${shown(baseline)} = ${ratio.toFixed(2)}`;
  if (goal === undefined) console.log(line);
  else if ('min' in goal) verdict(ratio >= goal.min, `${line}; the goal is at least ${goal.min}`);
  else verdict(ratio <= goal.max, `${line}; the goal is at most ${goal.max}`);
}
