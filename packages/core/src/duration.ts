/** Durations as users type them, such as `500ms`, `1.5s`, `2m`, `1h` or `7d`. */

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** Returns NaN if the text is not a duration. The result may have a fraction. */
export function millisecondsIn(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text) ?? [];
  return Number(amount) * (unitsMs[unit] ?? Number.NaN);
}
