/** The sections of the HTML report that show results: the verdict, the table of all runs, each run, and the limit. */

import { latencyOf } from '../../measurement/latencies.ts';
import type { FaultRecord, LimitRow, RunResult } from '../../measurement/result.ts';
import { migrationFault } from '../../measurement/shard-copies.ts';
import { absent, showCount, showMicroseconds, showMs, showNoise, showShare } from '../../platform/numbers.ts';
import { limitMedians, type Medians, runMedians } from '../../runner/run/medians.ts';
import { showSwept } from '../../runner/run/sweep.ts';
import { dashesOf } from '../charts/line-chart.ts';
import {
  beforeFaultsName,
  findingsOf,
  isMixed,
  isSplitOverTime,
  notesOfRun,
  showConditions,
  showLongestOutage,
  showProperty,
  showRepeats,
  showRunName,
  showUsualPause,
  showVerdict,
  sideBySide,
  splitLatencies,
} from '../figures.ts';
import { type Html, html, together, wholeWords } from './html.ts';

/** The CSS class that colours a verdict. */
function verdictClass(verified: boolean | null): string {
  if (verified === null) return 'unchecked';
  return verified ? 'good' : 'bad';
}

/** What the banner says when all, some or none of the runs were checked, and no check failed. */
const ofHistories = {
  all: 'Every history is linearizable',
  some: 'Linearizable',
  none: 'Not checked for linearizability',
};
const ofAnyCheck = { all: 'Every run passed its check', some: 'Correct', none: 'Not checked' };

export function verdictBanner(runs: readonly RunResult[]): Html {
  const bad = runs.filter(({ verified }) => verified === false);
  const unchecked = runs.filter(({ verified }) => verified === null);
  const faults = runs.reduce((sum, run) => sum + run.faults.length, 0);
  const scope = `${showCount(runs.length)} ${runs.length === 1 ? 'run' : 'runs'}, ${showCount(faults)} ${faults === 1 ? 'fault' : 'faults'}`;
  if (bad.length > 0) {
    const names = bad.map(showRunName).join(', ');
    return html`<p class="verdict bad"><strong>Not ${showProperty(bad)}: ${wholeWords(names)}.</strong> ${scope}.</p>`;
  }
  const [fault] = runs.flatMap((run) => {
    const how = migrationFault(run.migration, { wasStruck: run.faults.length > 0 });
    return how === undefined ? [] : `${showRunName(run)}: ${how}`;
  });
  if (fault !== undefined)
    return html`<p class="verdict bad"><strong>${wholeWords(fault)}.</strong> ${scope}.</p>`;
  const words = showProperty(runs) === 'linearizable' ? ofHistories : ofAnyCheck;
  if (unchecked.length === runs.length) {
    return html`<p class="verdict unchecked"><strong>${words.none}.</strong> ${scope}.</p>`;
  }
  if (unchecked.length > 0) {
    return html`<p class="verdict unchecked"><strong>${words.some} where it was checked; ${showCount(unchecked.length)} not checked.</strong> ${scope}.</p>`;
  }
  return html`<p class="verdict good"><strong>${words.all}.</strong> ${scope}.</p>`;
}

/** Broken only at its commas, so that `8 shards` and `span 2` stay together. */
export function nameOf(run: RunResult): Html[] {
  return showRunName(run)
    .split(/(?<=,) /)
    .map((part) => html`${together(wholeWords(part))} `);
}

/** On a narrow screen a row is a card without the table's head, so each cell carries its own label. */
export function cell(label: string, text: string, kind = ''): Html {
  return html`<td class="${kind}" data-label="${label}">${text}</td>`;
}

/** The cells that a run and a row of the limit have in common. */
function figureCells(row: Medians<RunResult | LimitRow>): Html[] {
  const noise = row.noise === undefined ? '' : ` ±${showNoise(row.noise)}\u00a0%`;
  const latencies = Object.entries({
    p50: 'p50',
    p90: 'p90',
    p99: 'p99',
    'p99.9': 'p999',
    max: 'max',
  } as const);
  return [
    cell('outstanding', showCount(row.clients)),
    cell('ok per second', `${showCount(Math.round(row.throughputPerSecond))}${noise}`, 'main'),
    ...latencies.map(([name, field]) => cell(`${name} ms`, showMs(latencyOf(row.latencyMs, field)))),
    cell('CPU µs per op', showMicroseconds(row.cpuMicrosecondsPerOperation)),
  ];
}

const figureGroups = html`<th rowspan="2">outstanding</th><th rowspan="2">ok per<br>second</th>
<th colspan="5" class="group">latency, ms</th><th rowspan="2">CPU µs<br>per op</th>`;

const latencyHeads = html`<th>p50</th><th>p90</th><th>p99</th><th>p99.9</th><th>max</th>`;

export function summaryTable(runs: readonly RunResult[]): Html {
  const hasLimit = runs.some(({ limitRatio }) => limitRatio !== null);
  const rows = sideBySide(runMedians(runs), (run) => run);
  const limitHead = hasLimit ? html`<th rowspan="2">of the<br>limit</th>` : html``;
  const limitCell = (ratio: number | null): Html =>
    hasLimit ? cell('of the limit', showShare(ratio)) : html``;
  const row = (run: RunResult): Html => html`<tr>
<th scope="row">${nameOf(run)}</th>
<td class="verdict-cell" data-label="${showProperty([run])}"><span class="badge ${verdictClass(run.verified)}">${showVerdict(run.verified)}</span></td>
${figureCells(run)}
${limitCell(run.limitRatio)}
${(['ok', 'failed', 'unknown'] as const).map((end) => cell(end, showCount(run.operations[end])))}
</tr>`;
  return html`<div class="scroll"><table class="figures cards">
<thead>
<tr><th rowspan="2" class="name">algorithm</th><th rowspan="2" class="verdict-cell">${showProperty(runs)}</th>${figureGroups}${limitHead}<th colspan="3" class="group">operations</th></tr>
<tr>${latencyHeads}<th>ok</th><th>failed</th><th>unknown</th></tr>
</thead>
<tbody>${rows.map(row)}</tbody>
</table></div>${splitLatencyTable(rows)}${showRepeats(runs).map((note) => html`<p class="options">${wholeWords(note)}</p>`)}`;
}

function splitLatencyTable(rows: readonly RunResult[]): Html {
  if (!rows.some(isMixed)) return html``;
  const row = (
    run: RunResult,
  ): Html => html`<tr><th scope="row">${nameOf(run)}</th>${cell('outstanding', showCount(run.clients))}
${splitLatencies.map(({ name, of }) => cell(`${name} ms`, showMs(of(run))))}</tr>`;
  return html`<h2>Latency of writes and reads</h2><div class="scroll"><table class="figures cards">
<thead><tr><th class="name">algorithm</th><th>outstanding</th>${splitLatencies.map(({ name }) => html`<th>${name}, ms</th>`)}</tr></thead>
<tbody>${rows.map(row)}</tbody>
</table></div>`;
}

/** Empty if the limit was not measured. */
export function limitSection(rows: readonly LimitRow[]): Html {
  if (rows.length === 0) return html``;
  const row = (limit: LimitRow): Html =>
    html`<tr><th scope="row">${[limit.mode, ...showSwept(limit)].join(', ')}</th>${figureCells(limit)}</tr>`;
  return html`<section>
<h2>The limit of this machine</h2>
<p>The same bytes through the same threads and the same disk, with no protocol at all: commands as opaque bytes, and
decoded at each replica. Runs are compared with the decoded row of the same load.</p>
<div class="scroll"><table class="figures cards">
<thead>
<tr><th rowspan="2" class="name">commands</th>${figureGroups}</tr>
<tr>${latencyHeads}</tr>
</thead>
<tbody>${limitMedians(rows).map(row)}</tbody>
</table></div>
</section>`;
}

/** One run with its charts, which `assets/charts.js` draws where it finds `data-chart` and `data-run`. */
export function runSection(run: RunResult, at: number): Html {
  const { verified } = run;
  const name = showRunName(run);
  return html`<section class="run">
<h2>${nameOf(run)}<span class="badge ${verdictClass(verified)}">${showProperty([run])}: ${showVerdict(verified)}</span></h2>
<p class="options">${wholeWords(showConditions(run))}</p>
${findingsOf(run).map((finding) => html`<p class="options">${wholeWords(finding)}</p>`)}
${notices(run)}
${delayTable(run)}
<figure>
<figcaption><span class="caption">Throughput, operations acknowledged per second</span><span class="readout" data-readout="throughput" data-run="${at}"></span></figcaption>
<div class="chart" data-chart="throughput" data-run="${at}" role="img" aria-label="Throughput of ${name} over time"></div>
</figure>
<figure>
<figcaption><span class="caption">${latencyCaption(run)}</span><span class="readout" data-readout="latency" data-run="${at}"></span></figcaption>
<div class="chart" data-chart="latency" data-run="${at}" data-split="${String(isSplitOverTime(run))}" role="img" aria-label="Latency of ${name} over time"></div>
</figure>
${migrationFigure(run, at)}
${faultTable(run)}
</section>`;
}

function latencyCaption(run: RunResult): Html {
  if (!isSplitOverTime(run))
    return html`Latency, <span class="key p50">p50</span> and <span class="key p99">p99</span>`;
  const keys = splitLatencies.map(({ name }) => html` <span class="key ${name}">${name}</span>`);
  return html`Latency:${keys}`;
}

/** The style sheet has so many colours for the nodes that were there before. */
const nodeColours = 5;

/** The keys of each node over time. The table is also the legend, from which the chart takes its nodes and colours. */
function migrationFigure({ migration }: RunResult, at: number): Html {
  if (migration === undefined) return html``;
  const { samples, newNode } = migration;
  const holders = new Set(samples.flatMap(({ keysByNode }) => Object.keys(keysByNode)));
  const nodes = [...[...holders].filter((node) => node !== newNode).sort(), newNode];
  const row = (node: string, place: number): Html => {
    const colour = node === newNode ? 'node-new' : `node-${place % nodeColours}`;
    const dashes = dashesOf(node === newNode ? 0 : place + 1);
    const keys = [0, -1].map(
      (sample) => html`<td>${showCount(samples.at(sample)?.keysByNode[node] ?? 0)}</td>`,
    );
    return html`<tr><th scope="row"><span class="line" data-run="${at}" data-node="${node}" data-colour="${colour}" data-dashes="${dashes}" style="color: var(--${colour})"><svg class="sample" width="44" height="14" aria-hidden="true"><polyline stroke-dasharray="${dashes}" points="0,7 44,7"/></svg>${node}</span></th>${keys}</tr>`;
  };
  return html`<figure>
<figcaption><span class="caption">Keys on each node; the blue band is the move</span><span class="readout" data-readout="keys" data-run="${at}"></span></figcaption>
<div class="chart" data-chart="keys" data-run="${at}" role="img" aria-label="Keys on each node over time"></div>
</figure>
<table class="figures nodes">
<thead><tr><th class="name">keys on node</th><th>before</th><th>after</th></tr></thead>
<tbody>${nodes.map(row)}</tbody>
</table>`;
}

/** Empty unless the links had a matrix of delays. */
function delayTable({ linkDelayMs: matrix }: RunResult): Html {
  if (typeof matrix !== 'object') return html``;
  const node = (at: number): string => String.fromCharCode(97 + at);
  return html`<div class="scroll"><table class="figures nodes">
<thead><tr><th class="name">delay, ms</th>${matrix.map((_, to) => html`<th>to ${node(to)}</th>`)}</tr></thead>
<tbody>${matrix.map((row, from) => html`<tr><th scope="row">from ${node(from)}</th>${row.map((ms) => html`<td>${ms}</td>`)}</tr>`)}</tbody>
</table></div>`;
}

function notices(run: RunResult): Html[] {
  return notesOfRun(run).map((note) => html`<p class="notice">${wholeWords(note)}</p>`);
}

function faultTable({ beforeFaults, faults }: RunResult): Html {
  if (faults.length === 0) return html`<p class="options">No faults were injected.</p>`;
  const row = (fault: FaultRecord, at: number): Html => html`<tr>
<th scope="row"><span class="mark">${at + 1}</span> ${wholeWords(fault.kind)}</th>
<td class="name" data-label="target">${wholeWords(fault.target)}</td>
${cell('at', showSeconds(fault.atMs))}${cell('healed at', showSeconds(fault.healedAtMs))}
${cell('longest outage', showLongestOutage([fault]), 'main')}
</tr>`;
  const before =
    beforeFaults &&
    html`<tr>
<th scope="row">${beforeFaultsName}</th>
${cell('target', absent, 'name')}${cell('at', showSeconds(0))}${cell('healed at', absent)}
${cell('longest outage', showUsualPause(beforeFaults.usualPauseMs))}
</tr>`;
  return html`<table class="figures faults cards">
<thead><tr><th class="name">fault</th><th class="name">target</th><th>at</th><th>healed at</th><th>longest outage</th></tr></thead>
<tbody>${before ?? []}${faults.map(row)}</tbody>
</table>`;
}

function showSeconds(milliseconds: number | null): string {
  return milliseconds === null ? absent : `${(milliseconds / 1_000).toFixed(2)} s`;
}
