/** The sections of the report that put the algorithms side by side: their charts, and what an operation cost each. */

import type { RunResult } from '../../measurement/result.ts';
import { showCost, showCount } from '../../platform/numbers.ts';
import { runMedians } from '../../runner/run/medians.ts';
import type { Breakdown } from '../breakdowns.ts';
import { chartSets } from '../charts/chart-sets.ts';
import { type LineChart, plotOf, sampleOf } from '../charts/line-chart.ts';
import { sideBySide } from '../figures.ts';
import { type Html, html, wholeWords } from './html.ts';
import { cell, nameOf } from './sections.ts';

type Runs = readonly RunResult[];

/** A single algorithm gets no charts over time here, because the section of each run has them. */
export function comparisonSections(runs: Runs): Html[] {
  const sets = chartSets(runs);
  return sets.map(({ setting, hasRivals, againstLoad, loads }) => {
    const heading = hasRivals ? 'The algorithms compared' : 'Latency';
    return html`<section>
<h2>${wholeWords(sets.length > 1 ? `${heading}: ${setting}` : heading)}</h2>
${loads.length > 1 ? row(`A point for each load: ${loads.map(({ load }) => load).join('; ')}`, againstLoad) : []}
${loads.map(({ load, overTime, distribution }) => row(load, [...(hasRivals ? overTime : []), distribution]))}
</section>`;
  });
}

export function legendOf(lines: LineChart['lines']): Html {
  return html`<ul class="legend">${lines.map(({ name, style }) => html`<li>${sampleOf(style)}${name}</li>`)}</ul>`;
}

function row(about: string, charts: readonly LineChart[]): Html {
  const figure = (chart: LineChart): Html => html`<figure>
<figcaption><span class="caption">${chart.title}</span></figcaption>
${legendOf(chart.lines)}
<div class="plot-frame">${plotOf(chart)}</div>
</figure>`;
  return html`<h3>${wholeWords(about)}</h3><div class="chart-row">${charts.map(figure)}</div>`;
}

/** Empty if no run has a cost. */
export function costSection(runs: Runs): Html {
  const rows = sideBySide(runMedians(runs), (run) => run).filter(({ cost }) => cost !== undefined);
  if (rows.length === 0) return html``;
  const hasSyncs = rows.some(({ cost }) => cost?.syncs !== null);
  const names = hasSyncs ? (['messages', 'bytes', 'syncs'] as const) : (['messages', 'bytes'] as const);
  const about = [
    `What all nodes together sent to each other${hasSyncs ? ', and how often they synced their logs' : ''}, divided by the operations acknowledged.`,
    'Operations travel in batches, so each costs less when more are outstanding.',
    ...(rows.some(({ reads }) => reads > 0) ? ['Reads count as operations.'] : []),
    ...(rows.some(({ faults }) => faults.length > 0) ? ['The count ends before the first fault.'] : []),
  ];
  const costRow = (run: RunResult): Html =>
    html`<tr><th scope="row">${nameOf(run)}</th>${cell('outstanding', showCount(run.clients))}${names.map((name) => cell(name, showCost(run.cost?.[name]), 'main'))}</tr>`;
  return html`<section>
<h2>What an operation cost</h2>
<p class="options">${about.join(' ')}</p>
<table class="figures cards costs">
<thead><tr><th class="name">algorithm</th><th>outstanding</th>${names.map((name) => html`<th>${name}</th>`)}</tr></thead>
<tbody>${rows.map(costRow)}</tbody>
</table>
</section>`;
}

export function breakdownSection({ title, by, heads, rows }: Breakdown): Html {
  const ordered = sideBySide(
    rows,
    ({ run }) => run,
    ({ part }) => part,
  );
  const hasLeaders = rows.some(({ leaders }) => leaders !== '');
  const line = ({ run, part, leaders, cells }: (typeof rows)[number]): Html =>
    html`<tr><th scope="row">${nameOf(run)}</th>${cell(by, part, 'name')}${hasLeaders ? cell('leader at', leaders, 'name leaders') : []}${cell('outstanding', showCount(run.clients))}${cells.map((text, at) => cell(heads[at] ?? '', text))}</tr>`;
  return html`<section>
<h2>${title}</h2>
<div class="scroll"><table class="figures cards">
<thead><tr><th class="name">algorithm</th><th class="name">${by}</th>${hasLeaders ? html`<th class="name">leader at</th>` : []}<th>outstanding</th>${heads.map((head) => html`<th>${head}</th>`)}</tr></thead>
<tbody>${ordered.map(line)}</tbody>
</table></div>
</section>`;
}
