/** Compares what the tabs were told about their calls with what has happened in the cluster. */
import type { Effect } from './app.ts';
import type { Stage } from './stage.ts';
import type { Submission } from './tab.ts';

export function judgeCalls(
  stage: Stage,
  submissions: readonly Submission[],
  allEffects: readonly (Effect & { readonly position?: number })[],
  unnoticed: ReadonlySet<string>,
): void {
  /** For each tab and topic, the position of the last call that was done at its first submission. */
  const lastPositions = new Map<string, number>();
  for (const submission of submissions) {
    const { token, tab, topic, users, outcomes, position } = submission;
    const effects = allEffects.filter((effect) => effect.token === token);
    const require = (isSo: boolean, rule: string) => stage.require(isSo, rule, { ...submission, effects });
    const countedAs = effects.map(({ user }) => user);

    require(countedAs.every((user) => users.includes(user)), 'a call counts only as its author');
    require(new Set(countedAs).size === countedAs.length, 'a call counts at most once');
    if (outcomes.includes('not sent') && !unnoticed.has(String(token)))
      require(effects.length === 0, 'a call that is reported as not sent has no effect');

    const positions = effects.flatMap((effect) => effect.position ?? []);
    const last = lastPositions.get(`${tab} ${topic}`) ?? -1;
    require(positions.every((at) => at > last), "a tab's calls of one actor take effect in order");
    if (typeof position !== 'number') continue;
    require(positions.includes(position), 'a call that is reported as done has had that result');
    // After an unknown outcome, the next call does not wait for this one.
    if (outcomes.length === 1) lastPositions.set(`${tab} ${topic}`, position);
  }
}
