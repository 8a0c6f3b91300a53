/** Judges the history of one actor of the audit by its final list, which is the only order that its calls can have had. */

export interface Tally {
  readonly tokens: readonly number[];
  readonly waiting: readonly number[];
  readonly passed: readonly number[];
}

export interface Operation {
  readonly kind: 'add' | 'read';
  readonly outcome: 'acknowledged' | 'refused' | 'unknown';
  /** The token that it has added, or the last one that it has read. */
  readonly token: number | undefined;
  /** Of the list, as its answer has shown it. */
  readonly length?: number;
  readonly beganAtMs: number;
  readonly endedAtMs: number;
}

/** @param final after all timers have run */
export function violationsOf(history: readonly Operation[], { tokens, waiting, passed }: Tally): string[] {
  const violations: string[] = [];
  if (new Set(tokens).size < tokens.length) violations.push('a call has counted twice');
  if (waiting.length > 0 || passed.join() !== tokens.join())
    violations.push('a timer has not run exactly once');
  const placed: [place: number, Operation][] = [];
  for (const one of history) {
    const { kind, outcome, token, length } = one;
    const place = tokens.indexOf(token as number) + 1;
    if (outcome === 'acknowledged' && place !== length)
      violations.push(
        `the ${kind} of ${token} was acknowledged at ${length}, but ${place ? `is at ${place}` : 'is lost'}`,
      );
    else if (outcome === 'refused' && place > 0) violations.push(`the refused call ${token} has counted`);
    else if (outcome === 'acknowledged' || place > 0)
      placed.push([kind === 'add' ? place : place + 0.5, one]);
  }
  let latestBeginMs = 0;
  placed.sort((one, other) => one[0] - other[0] || one[1].beganAtMs - other[1].beganAtMs);
  for (const [, { kind, token, outcome, beganAtMs, endedAtMs }] of placed) {
    if (outcome === 'acknowledged' && endedAtMs < latestBeginMs)
      violations.push(`not linearizable: the ${kind} of ${token} ended before an earlier operation began`);
    latestBeginMs = Math.max(latestBeginMs, beganAtMs);
  }
  return violations;
}
