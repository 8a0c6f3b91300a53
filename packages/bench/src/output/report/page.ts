/**
 * The HTML report: one page with its styles, scripts and data inside, so that it opens anywhere, offline.
 *
 * A content security policy lets the browser run these scripts only, and load nothing. Text that slipped through the
 * escaping would still not be executed.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import {
  countsOnlySurvivors,
  survivorsNote,
  withFailedPercentiles,
} from '../../measurement/earlier-results.ts';
import type { BenchResult, RunResult } from '../../measurement/result.ts';
import { showElection, simulatedNote } from '../../measurement/settings-text.ts';
import { showBytes, showCount, showMs } from '../../platform/numbers.ts';
import { writeTextFile } from '../../platform/result-file.ts';
import { costBreakdowns, latencyBreakdowns } from '../breakdowns.ts';
import { runNoise } from '../compare/noise.ts';
import { showMachine } from '../figures.ts';
import { runsWithTimeouts, setupLines } from '../setup.ts';
import { sweepAnswer } from '../sweep-answer.ts';
import { outageSection, sweepSection } from './answer-sections.ts';
import { ownAsset } from './assets.ts';
import { breakdownSection, comparisonSections, costSection } from './comparison-sections.ts';
import { headlineOf } from './headline.ts';
import { type Html, html, jsonForScript, trustedMarkup, wholeWords } from './html.ts';
import { readingNotes } from './reading-notes.ts';
import { limitSection, nameOf, runSection, summaryTable, verdictBanner } from './sections.ts';

/** The paths are literal, so that file tracers find them. */
const chartLibrary = {
  script: () => readFileSync(new URL(import.meta.resolve('uplot/dist/uPlot.iife.min.js')), 'utf8'),
  style: () => readFileSync(new URL(import.meta.resolve('uplot/dist/uPlot.min.css')), 'utf8'),
};

/** The only text that a script element may not hold is its own end. */
function inlineScript(source: string): Html {
  return trustedMarkup(`<script>${source.replaceAll('</script', '<\\/script')}</script>`);
}

function policyFor(scripts: readonly Html[]): string {
  const hashes = scripts.map(({ text }) => {
    const source = text.slice('<script>'.length, -'</script>'.length);
    return `'sha256-${createHash('sha256').update(source).digest('base64')}'`;
  });
  return `default-src 'none'; style-src 'unsafe-inline'; script-src ${hashes.join(' ')}`;
}

/** Renders a result as an HTML page. The output is deterministic. */
export function renderReport(result: BenchResult): string {
  const runs = runsWithTimeouts(result).map(withFailedPercentiles);
  const scripts = [inlineScript(chartLibrary.script()), inlineScript(ownAsset('charts.js'))];
  const styles = trustedMarkup(
    `${chartLibrary.style()}\n${ownAsset('chart.css')}\n${ownAsset('report.css')}`,
  );
  const title = `Quorate bench: ${[...new Set(runs.map(({ algorithm }) => algorithm))].join(', ')}`;
  const headline = headlineOf(runs);
  const page = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policyFor(scripts)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${styles}</style>
</head>
<body>
<main>
<header>
<h1>Quorate bench</h1>
<p class="when">${showMoment(result.startedAt)}</p>
</header>
<p class="headline ${headline.tone}">${wholeWords(headline.text)}</p>
${runs.some(({ simulated }) => simulated) ? html`<p class="notice">Measured in ${simulatedNote}.</p>` : []}
${result.runs.some(countsOnlySurvivors) ? html`<p class="notice">In this result, ${survivorsNote}.</p>` : []}
${verdictBanner(runs)}
${figureSections(runs, result)}
<noscript><p class="notice">The charts of single runs need JavaScript; every figure also stands in the tables.</p></noscript>
${readingNotes(runs)}
${provenance(result)}
</main>
<script type="application/json" id="result">${jsonForScript(result)}</script>
${scripts}
</body>
</html>
`;
  return page.text;
}

/** A sweep shows only its answer, and folds the rest. Repeats fold the sections of the single runs. */
function figureSections(runs: readonly RunResult[], { limits, seed }: BenchResult): Html {
  const answer = sweepAnswer(runs);
  const summary = html`${outageSection(runs)}
<h2>Throughput and latency</h2>
${summaryTable(runs)}
${runNoise(runs).map((statement) => html`<p>${wholeWords(statement)}</p>`)}
${latencyBreakdowns(runs).map(breakdownSection)}`;
  const charts = html`${comparisonSections(runs)}`;
  const costsByPart = html`${costBreakdowns(runs).map(breakdownSection)}`;
  const isFolded = answer !== undefined || runs.some(({ repeat }) => repeat !== undefined);
  const eachRun = isFolded
    ? folded('Each run', html`${runs.map((run, at) => folded(nameOf(run), runSection(run, at)))}`)
    : runs.map(runSection);
  if (answer === undefined)
    return html`${summary}${charts}${costSection(runs)}${eachRun}${costsByPart}${limitSection(limits)}`;
  return html`${sweepSection(answer, setupLines(runs, seed))}
<h2>Details</h2>
${folded('All figures', summary)}
${folded('Charts for each value', charts)}
${runs.some(({ cost }) => cost) ? folded('What an operation cost', html`${costSection(runs)}${costsByPart}`) : []}
${eachRun}
${limitSection(limits)}`;
}

function folded(title: string | readonly Html[], content: Html): Html {
  return html`<details><summary>${title}</summary>${content}</details>\n`;
}

/** Makes `2026-11-20 22:42 UTC` of a moment in ISO 8601. */
function showMoment(iso: string): string {
  return `${iso.slice(0, 10)} ${iso.slice(11, 16)} UTC`;
}

function provenance(result: BenchResult): Html {
  const { machine, version, commit, seed, commandLine } = result;
  return html`<section>
<h2>Where these figures come from</h2>
<dl class="facts">
<dt>Command</dt><dd><code>${wholeWords(commandLine)}</code></dd>
<dt>Seed</dt><dd><code>${sweptValues(result, 'seed') ?? seed}</code></dd>
<dt>Machine</dt><dd>${wholeWords(showMachine(machine))}</dd>
<dt>Commit</dt><dd><code>${commit ?? notKnown}</code></dd>
<dt>Version</dt><dd>${version === undefined ? notKnown : `Quorate ${version}`}</dd>
<dt>Timeouts</dt><dd>${wholeWords(showTimeouts(result))}</dd>
<dt>Disk sync</dt><dd>${wholeWords(showDiskSync(result))}</dd>
</dl>
</section>`;
}

const notKnown = 'not known';

/** Undefined if the option was not swept. */
function sweptValues({ runs }: BenchResult, option: string): string | undefined {
  return [...new Set(runs.flatMap(({ swept }) => swept?.[option] ?? []))].join(', ') || undefined;
}

function showTimeouts(result: BenchResult): string {
  const { timeouts } = result;
  if (timeouts === undefined) return notKnown;
  const { operationTimeoutMs } = timeouts;
  const elections = new Set(result.runs.map((run) => showElection(run.timeouts ?? timeouts)));
  const operation = sweptValues(result, 'timeout') ?? `${showCount(operationTimeoutMs)} ms`;
  return `${[...elections].join(' or ')}, operation ${operation}`;
}

function showDiskSync({ diskSync, runs }: BenchResult): string {
  if (!diskSync && runs.some(({ simulated, storage }) => simulated && storage === 'disk')) return 'simulated';
  if (diskSync === undefined) return notKnown;
  if (diskSync === null) return 'none: the nodes kept their data in memory';
  const { p50Ms, maxMs, syncs, writeBytes } = diskSync;
  return `median ${showMs(p50Ms)} ms, max ${showMs(maxMs)} ms for a write of ${showBytes(writeBytes)} and its fdatasync (${syncs} timed before the runs)`;
}

/**
 * Writes the HTML report to `path`, replacing any existing file. The directory must exist.
 * @throws CodedError `ERR_DISK_FULL` or `ERR_DISK_FAILED`.
 * @example
 * ```ts
 * import { readFileSync } from 'node:fs';
 * import { writeReport } from 'quorate/bench';
 *
 * // result.json was written by `quorate-bench run --json result.json`.
 * writeReport(JSON.parse(readFileSync('result.json', 'utf8')), 'report.html');
 * ```
 */
export function writeReport(result: BenchResult, path: string): void {
  writeTextFile(path, renderReport(result));
}
