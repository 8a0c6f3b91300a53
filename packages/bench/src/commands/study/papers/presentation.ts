/** Repeated experiments as text for the terminal, and as an HTML page. */

import { groupedBy } from '../../../measurement/samples.ts';
import { simulatedNote } from '../../../measurement/settings-text.ts';
import { type Bar, barsOf, showBarAndRange } from '../../../output/charts/bar-chart.ts';
import { ownAsset } from '../../../output/report/assets.ts';
import { type Html, html, trustedMarkup, wholeWords } from '../../../output/report/html.ts';
import { wrappedCommand } from '../../../platform/lines.ts';
import { absent } from '../../../platform/numbers.ts';
import { figure, label, renderTable } from '../../../platform/table.ts';
import type { Claim } from './paper.ts';
import type { RepeatedPaper } from './repeat-papers.ts';

const verdictOf = ({ agrees }: Claim): string => (agrees ? 'agrees' : 'DIFFERS');

function summaryOf(papers: readonly RepeatedPaper[]): string {
  const counts = groupedBy(papers, ({ basis }) => basis).map((alike) => {
    const claims = alike.flatMap((paper) => paper.claims);
    const what =
      alike[0].basis === 'published' ? 'published results' : "expectations from a paper's argument";
    return `${claims.filter(({ agrees }) => agrees).length} of ${claims.length} ${what} agree with our results.`;
  });
  return [...counts, `Measured in ${simulatedNote}.`].join(' ');
}

export function papersText(papers: readonly RepeatedPaper[]): string {
  const blocks = papers.flatMap(({ name, source, url, basis, setup, chart, claims, commands }) => [
    `== ${name} ==\n${source}\n${url}\n${setup}`,
    `${chart.title}:\n${tableOf(chart.bars)}`,
    ...claims.map((claim) => `${basis}: ${claim.published}\nours ${verdictOf(claim)}: ${claim.measured}`),
    commands.map((line) => wrappedCommand(line.split(/ (?=--|')/), '  ')).join('\n'),
  ]);
  return [...blocks, summaryOf(papers)].join('\n\n');
}

function tableOf(bars: readonly Bar[]): string {
  type Row = readonly [Bar, ...Bar[]];
  const columns = [...new Set(bars.map(({ name }) => name))].map((name) =>
    figure<Row>(name.replaceAll(':', '\n:'), (row) => {
      const bar = row.find((one) => one.name === name);
      return bar === undefined ? absent : showBarAndRange(bar).replace(' (', '\n(');
    }),
  );
  return renderTable(
    [label<Row>('', ([{ group }]) => group.replaceAll(', ', '\n  '))],
    columns,
    groupedBy(bars, ({ group }) => group),
  );
}

export function papersPage(papers: readonly RepeatedPaper[], failures: readonly string[]): string {
  return html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Quorate bench: claims from papers</title>
<style>${trustedMarkup(ownAsset('chart.css') + ownAsset('report.css'))}</style>
<main>
<header><h1>Claims from papers, tested</h1></header>
<p class="notice">${summaryOf(papers)}</p>
${failures.map((failure) => html`<p class="verdict bad">${failure}</p>`)}
${papers.map(sectionOf)}
</main>
</html>
`.text;
}

function sectionOf({ name, source, url, basis, setup, chart, claims, commands }: RepeatedPaper): Html {
  const item = (
    claim: Claim,
  ): Html => html`<h3>${basis === 'published' ? 'Published' : 'Expected'}: ${claim.published}</h3>
<p><span class="badge ${claim.agrees ? 'good' : 'unchecked'}">ours ${verdictOf(claim)}</span> ${wholeWords(claim.measured)}</p>`;
  return html`<section id="${name}">
<h2>${chart.title}</h2>
<p><a href="${url}">${source}</a></p>
<p class="options">${wholeWords(setup)}</p>
<div class="chart-row"><figure class="bars scroll">${barsOf(chart).plot}<p class="options">${chart.settings.map((line) => html`${line}<br>`)}</p></figure><div>${claims.map(item)}</div></div>
<h3>Commands</h3>
${commands.map((line) => html`<p><code>${wholeWords(line)}</code></p>`)}
</section>`;
}
