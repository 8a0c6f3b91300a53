/** Draws durations as groups of horizontal bars. Each bar is labeled, so the chart needs no axis or legend. */

import { groupedBy } from '../../measurement/samples.ts';
import { failed } from '../../platform/numbers.ts';
import { showOutage } from '../figures.ts';
import { type Html, html } from '../report/html.ts';
import { colors } from './line-chart.ts';

export interface Bar {
  readonly group: string;
  readonly name: string;
  /** Null for a wait that lasted as long as its cause, and 0 if there was none. */
  readonly ms: number | null;
  /** Present if null stands for a latency that falls among failed operations, here and in `rangeMs`. */
  readonly isNullFailed?: true;
  /** The shortest and the longest of several samples. */
  readonly rangeMs?: readonly [Bar['ms'], Bar['ms']];
}

export interface BarChart {
  readonly title: string;
  /** The settings that differ from the defaults, in lines of about 80 characters. */
  readonly settings: readonly string[];
  readonly bars: readonly Bar[];
}

const rowHeight = 20;
/** In percent of the width. The rest is for the labels. */
const place = { left: 40, longest: 27, stalled: 36 };

export function showBar({ ms, isNullFailed }: Pick<Bar, 'ms' | 'isNullFailed'>): string {
  if (ms !== null) return showOutage(ms);
  return isNullFailed ? failed : 'stalls';
}

/** `591 ms (480 to 640)`, or only the first figure if all samples look alike. */
export function showBarAndRange(bar: Bar): string {
  const [from, to] = bar.rangeMs?.map((ms) => showBar({ ...bar, ms }).replace(' ms', '')) ?? [];
  return from === to ? showBar(bar) : `${showBar(bar)} (${from} to ${to})`;
}

export function barsOf({ title, bars }: BarChart): { readonly plot: Html; readonly height: number } {
  const names = [...new Set(bars.map(({ name }) => name))];
  const longestMs = Math.max(...bars.map(({ ms }) => ms ?? 0)) || 1;
  const drawn = (bar: Bar): Html => {
    const { name, ms } = bar;
    const end = (place.left + (ms === null ? place.stalled : (place.longest * ms) / longestMs)).toFixed(2);
    return html`<text x="${place.left}%" dx="-8" text-anchor="end">${name}</text><line class="bar line-${names.indexOf(name) % colors}" x1="${place.left}%" x2="${end}%" y1="-4" y2="-4" stroke-dasharray="${ms === null ? '3' : 'none'}"/><text x="${end}%" dx="6">${showBarAndRange(bar)}</text>`;
  };
  const rows = groupedBy(bars, ({ group }) => group).flatMap((alike) => [
    html`<text class="name" y="2">${alike[0].group}</text>`,
    ...alike.map(drawn),
  ]);
  const height = rowHeight * (rows.length + 1);
  const plot = html`<svg width="100%" height="${height}" aria-label="${title}">
${rows.map((row, at) => html`<g transform="translate(0 ${rowHeight * (at + 1)})">${row}</g>\n`)}</svg>`;
  return { plot, height };
}
