/** The explorer as a case of the suite, so that a failing protocol also gets a diagram. */
import type { CaseDefinition } from '../conformance-case.ts';
import { explore } from '../explorer/explore.ts';

export const explorerCases: readonly CaseDefinition[] = [
  {
    part: 'safety',
    name: 'short schedules of elections, crashes and old messages are safe',
    check({ protocol, seeds }) {
      const found = explore(protocol, { seeds: 25 * seeds || 1 }).counterexample;
      if (found) throw new Error(`seed ${found.seed}: ${found.violation}\n\n${found.diagram}\n`);
    },
  },
];
