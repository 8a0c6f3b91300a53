/** The sections of the report that put the algorithms side by side: their charts, and what an operation cost each. */

import type { RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { showLayout } from '../../measurement/settings-text.ts';
import { showCost, showCount } from '../../platform/numbers.ts';
import { runMedians } from '../../runner/run/medians.ts';
import { showSwept } from '../../runner/run/sweep.ts';
import { workloadDefault } from '../../workloads/kinds.ts';
import { type LineChart, plotOf, sampleOf } from '../charts/line-chart.ts';
import { RunCharts } from '../charts/run-charts.ts';
import { showAlgorithm, showLoad } from '../figures.ts';
import { type Html, html, wholeWords } from './html.ts';
import { cell, nameOf } from './sections.ts';

type Runs = readonly RunResult[];

/** Runs share axes only if nothing but the algorithm and the load tells them apart. */
export function comparisonSections(runs: Runs): Html[] {
  const charts = new RunCharts(runs);
  const settings = groupedBy(runs, settingOf);
  return settings.map((alike) => {
    const loads = groupedBy(alike, (run) => showLoad(run));
    const hasRivals = new Set(alike.map(showAlgorithm)).size > 1;
    const heading = hasRivals ? 'The algorithms compared' : 'Latency';
    const againstLoad = (['p50', 'p99'] as const).map((at) => charts.latencyAgainstLoad(alike, at));
    const underLoad = (ofLoad: readonly [RunResult, ...RunResult[]]): Html =>
      row(showLoad(ofLoad[0]), [
        ...(hasRivals ? [charts.throughputOverTime(ofLoad)] : []),
        charts.latencyDistribution(ofLoad),
      ]);
    return html`<section>
<h2>${wholeWords(settings.length > 1 ? `${heading}: ${settingOf(alike[0])}` : heading)}</h2>
${loads.length > 1 ? row(`A point for each load: ${loads.map(([run]) => showLoad(run)).join('; ')}`, againstLoad) : []}
${loads.map(underLoad)}
</section>`;
  });
}

function settingOf({ workload = workloadDefault, shards, span, swept = {} }: RunResult): string {
  const { rate: _rate, ...others } = swept;
  return [workload, ...showLayout({ shards, span }), ...showSwept({ swept: others })].join(', ');
}

function row(about: string, charts: readonly LineChart[]): Html {
  const figure = (chart: LineChart): Html => html`<figure>
<figcaption><span class="caption">${chart.title}</span></figcaption>
<ul class="legend">${chart.lines.map(({ name, style }) => html`<li>${sampleOf(style)}${name}</li>`)}</ul>
<div class="plot-frame">${plotOf(chart)}</div>
</figure>`;
  return html`<h3>${wholeWords(about)}</h3><div class="chart-row">${charts.map(figure)}</div>`;
}

/** Empty if no run has a cost. */
export function costSection(runs: Runs): Html {
  const rows = runMedians(runs).filter(({ cost }) => cost !== undefined);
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
