/** The sections that answer a reader's first question: what a sweep has found, and how long each outage was. */

import type { RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { showCount } from '../../platform/numbers.ts';
import { plotOf } from '../charts/line-chart.ts';
import { sweepPanels } from '../charts/sweep-chart.ts';
import { runNoise, verdictsOfRuns } from '../compare/noise.ts';
import { settingsOf, showAlgorithm } from '../figures.ts';
import { outageMsOf, type ShownSpread, showOutageMs, showSpread, spreadOf } from '../spread.ts';
import { errorsIn, type SweepAnswer, type SweepRow, showSweepMethod, spreadIn } from '../sweep-answer.ts';
import { legendOf } from './comparison-sections.ts';
import { type Html, html, wholeWords } from './html.ts';
import { cell } from './sections.ts';

function spreadCell(label: string, { median, range }: ShownSpread): Html {
  return html`<td class="main" data-label="${label}">${median}${range ? html` <small>${range}</small>` : []}</td>`;
}

/** @param setup the lines that name the nodes, links, timeouts and seeds */
export function sweepSection(answer: SweepAnswer, setup: readonly string[]): Html {
  const { option, figures, rows } = answer;
  const heads = figures.map(({ name, unit }) => (unit ? `${name}, ${unit}` : name));
  const hasErrors = rows.some((row) => errorsIn(row) > 0);
  const runs = rows.flatMap(({ repeats }) => repeats);
  const verdicts = verdictsOfRuns(runs);
  const verdictRow = ({ repeats: [run] }: SweepRow): Html => {
    const verdict = verdicts.get(run);
    if (verdict === undefined) return html``;
    const columns = 1 + heads.length + Number(hasErrors);
    return html`<tr class="noise"><td class="off-card"></td><td colspan="${columns}">${wholeWords(verdict)}</td></tr>`;
  };
  const line = (row: SweepRow): Html =>
    html`<tr><th scope="row"><span class="on-card">${option} </span>${wholeWords(row.value)}<span class="on-card">, ${wholeWords(row.name)}</span></th><td class="name off-card" data-label="algorithm">${wholeWords(row.name)}</td>
${figures.map((one, at) => spreadCell(heads[at] ?? '', showSpread(spreadIn(row, one), one.show)))}
${hasErrors ? cell('errors in all', showCount(errorsIn(row))) : []}</tr>${verdictRow(row)}`;
  const panels = sweepPanels(answer);
  const { lines = [], x } = panels[0] ?? {};
  return html`<section class="sweep">
<h2>The sweep of ${option}</h2>
<p class="options">${wholeWords(showSweepMethod(answer))}</p>
${verdicts.size > 0 ? [] : runNoise(runs).map((statement) => html`<p>${wholeWords(statement)}</p>`)}
<div class="scroll"><table class="figures cards">
<thead><tr><th class="name">${option}</th><th class="name">algorithm</th>${heads.map((head) => html`<th>${head}</th>`)}${hasErrors ? html`<th>errors in all</th>` : []}</tr></thead>
<tbody>${rows.map(line)}</tbody>
</table></div>
<figure>
${legendOf(lines)}
<div class="chart-row">${panels.map((panel) => html`<div><span class="caption">${panel.title}</span><div class="plot-frame">${plotOf(panel)}</div></div>`)}</div>
<figcaption class="options"><span>${wholeWords([...(x?.key ? [x.key] : []), ...setup].join(' · '))}</span></figcaption>
</figure>
</section>`;
}

/** A row for each fault and a column for each algorithm. Empty without a fault. */
export function outageSection(runs: readonly RunResult[]): Html {
  const struck = runs.filter(({ faults }) => faults.length > 0);
  if (struck.length === 0) return html``;
  const algorithms = [...new Set(struck.map(showAlgorithm))];
  const groups = groupedBy(struck, (run) => JSON.stringify(settingsOf(run)));
  const isShared = (setting: string): boolean => groups.every(([run]) => settingsOf(run).includes(setting));
  const rows = groups.flatMap((alike) => {
    const settings = settingsOf(alike[0]).filter((setting) => !isShared(setting));
    // A run that recovers too late leaves out its last faults.
    const faults = alike.reduce(
      (most, run) => (run.faults.length > most.length ? run.faults : most),
      alike[0].faults,
    );
    return faults.map(({ kind }, at) => {
      const cells = algorithms.map((name) => {
        const own = alike.filter((run) => showAlgorithm(run) === name);
        const outages = own.map((run) => outageMsOf(run.faults.slice(at, at + 1)));
        return spreadCell(name, showSpread(spreadOf(outages), showOutageMs));
      });
      return html`<tr><th scope="row">${wholeWords([kind, ...settings].join(', '))}</th>${cells}</tr>`;
    });
  });
  const isRepeated = struck.some(({ repeat = 1 }) => repeat > 1);
  return html`<section>
<h2>The longest outage after each fault, in ms</h2>
${isRepeated ? html`<p class="options">The median of the repeats, with the lowest and the highest value.</p>` : []}
<div class="scroll"><table class="figures outages cards">
<thead><tr><th class="name">fault</th>${algorithms.map((name) => html`<th>${name}</th>`)}</tr></thead>
<tbody>${rows}</tbody>
</table></div>
</section>`;
}
