/** A chart as an SVG file. It has its own background, so that it stays legible on a page of the other color scheme. */
import { filled } from '../../platform/lines.ts';
import { wordsOf } from '../../platform/words.ts';
import { ownAsset } from '../report/assets.ts';
import { type Html, html, trustedMarkup } from '../report/html.ts';
import { type BarChart, barsOf } from './bar-chart.ts';
import { type LineChart, plotOf, sampleOf } from './line-chart.ts';

const width = 560;
const plotHeight = 220;
const legendRow = 20;
const noteRow = 16;
const noteCharactersMax = 80;

export function chartFile(chart: LineChart, notes: readonly string[] = []): string {
  return panelsFile(chart.title, [chart], notes);
}

/** Charts with the same lines, one below the other. */
export function panelsFile(title: string, panels: readonly LineChart[], notes: readonly string[]): string {
  const { lines = [], x } = panels[0] ?? {};
  const noteLines = [...notes, ...(x?.key ? [x.key] : [])].flatMap((note) =>
    filled(wordsOf(note), '', noteCharactersMax),
  );
  const legendTop = 40 + noteRow * noteLines.length;
  const captionHeight = panels.length > 1 ? 26 : 0;
  const panelHeight = captionHeight + 32 + plotHeight + (x?.isStaggered ? 62 : 50);
  const topOf = (panel: number): number => legendTop + legendRow * lines.length + panelHeight * panel;
  const legend = lines.map(
    ({ name, style }, at) =>
      html`<g transform="translate(16 ${legendTop + legendRow * at})">${sampleOf(style)}<text class="name" x="52" y="11">${name}</text></g>\n`,
  );
  const plots = panels.map(
    (panel, at) =>
      html`${captionHeight > 0 ? html`<text class="title" x="16" y="${topOf(at) + 22}">${panel.title}</text>` : []}<svg x="56" y="${topOf(at) + captionHeight + 32}" width="${width - 80}" height="${plotHeight}">${plotOf(panel)}</svg>`,
  );
  return framed(title, topOf(panels.length), html`${noteLines.map(noteLine)}${legend}${plots}`);
}

export function barChartFile(chart: BarChart, note: string): string {
  const { plot, height } = barsOf(chart);
  const notes = [...chart.settings, note].map(noteLine);
  const plotTop = 38 + noteRow * notes.length;
  const content = html`${notes}<svg x="16" y="${plotTop}" width="${width - 32}">${plot}</svg>`;
  return framed(chart.title, plotTop + height, content);
}

function noteLine(line: string, at: number): Html {
  return html`<text x="16" y="${44 + noteRow * at}">${line}</text>\n`;
}

function framed(title: string, height: number, content: Html): string {
  return html`<svg xmlns="http://www.w3.org/2000/svg" class="chart-file" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">
<title>${title}</title>
<style>${trustedMarkup(ownAsset('chart.css').replaceAll(/\/\*.*?\*\/|\n */gs, ''))}</style>
<rect width="100%" height="100%" rx="6"/>
<text class="title" x="16" y="26">${title}</text>
${content}
</svg>
`.text;
}
