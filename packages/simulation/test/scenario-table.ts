/** Generates the table of scenarios in `docs/internals/TRACK-RECORD.md` from the transcripts and the hand-fed tests. */
import { handFedScenarios } from '../../consensus/test/scenarios/hand-fed-guards.ts';
import { readScenario, scenarioNames } from '../src/scenario/catalogue.ts';

/** The output of {@link scenarioTable} goes between these lines. */
export const tableMarks = ['<!-- scenarios: begin -->', '<!-- scenarios: end -->'] as const;

export function scenarioTable(): string {
  const transcripts = scenarioNames().map((name) => {
    const { title, source } = readScenario(name);
    return { title, source, command: `quorate-bench sim --scenario ${name}` };
  });
  const handFed = handFedScenarios.map(({ scenario, title, source }) => ({
    title: `${scenario}. ${title}`,
    source,
    command: 'npx vitest run hand-fed',
  }));
  const rows = [...transcripts, ...handFed]
    .sort((one, other) => Number.parseInt(one.title, 10) - Number.parseInt(other.title, 10))
    .map(({ title, source, command }) =>
      [title, source, `\`${command}\``].map((cell) => cell.replaceAll('|', '\\|')).join(' | '),
    );
  return ['| scenario | source | command |', '|---|---|---|', ...rows.map((row) => `| ${row} |`)].join('\n');
}
