/**
 * Draws a line chart as SVG, for the report and as a file of its own. Everything is placed in percent, so that a chart
 * fills any width without a script, and its text keeps its size. Each line has its own dashes and marker.
 */
import { type Html, html } from '../report/html.ts';
import type { Axis } from './axis.ts';

export type Point = readonly [x: number, y: number];

export interface Line {
  readonly name: string;
  /** Chooses the color, the dashes and the marker. */
  readonly style: number;
  readonly points: readonly Point[];
  /** The indexes of the points that are not joined to the one before, because nothing was measured in between. */
  readonly breaks?: readonly number[];
  /** The lowest and the highest sample behind a point. */
  readonly ranges?: readonly { readonly x: number; readonly min: number; readonly max: number }[];
}

export interface LineChart {
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly lines: readonly Line[];
  /** Moments that get a vertical line, and a band if they last `until` a later one. */
  readonly events?: readonly { readonly x: number; readonly until?: number; readonly label: string }[];
}

/** Their numbers have no common factor, so that the combinations stay distinct. */
const dashes = ['none', '7 4', '2 3', '10 3 2 3', '14 5'];
const markers = [
  'M-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0',
  'M-4 -4h8v8h-8z',
  'M0 -5.5l5 9h-10z',
  'M0 -5.5l5.5 5.5l-5.5 5.5l-5.5 -5.5z',
];
export const colors = 6;
const markersMax = 10;

export const dashesOf = (style: number): string => dashes[style % dashes.length] ?? 'none';

const rounded = (value: number): number => Number(value.toFixed(2));

/** The axes and lines. Labels lie outside the element, so it needs margins. */
export function plotOf(chart: LineChart): Html {
  const { title, x, y, lines, events = [] } = chart;
  const left = (value: number): number => rounded(100 * x.placeOf(value));
  const top = (value: number): number => rounded(100 - 100 * y.placeOf(value));
  const drawn = ({ style, points, breaks = [], ranges = [] }: Line, at: number): Html => {
    const every = Math.ceil(points.length / markersMax);
    // Lines that coincide get their markers at different points, or the last would hide the others.
    const marked = points.filter((_, place) => place % every === Math.floor((at * every) / lines.length));
    const pieces = [0, ...breaks].map((from, piece) => {
      const joined = points.slice(from, breaks[piece]).map(([across, up]): Point => [left(across), top(up)]);
      const path = (breaks.length > 0 ? widened(joined) : joined).join(' ');
      return html`<polyline stroke-dasharray="${dashesOf(style)}" points="${path}"/>`;
    });
    const whiskers = ranges.map(
      ({ x: across, min, max }) =>
        html`<polyline class="range" points="${left(across)},${top(min)} ${left(across)},${top(max)}"/>`,
    );
    return html`<g class="line line-${style % colors}"><svg viewBox="0 0 100 100" preserveAspectRatio="none">${whiskers}${pieces}</svg>${marked.map(([across, up]) => html`<svg x="${left(across)}%" y="${top(up)}%">${markerOf(style)}</svg>`)}</g>\n`;
  };
  return html`<svg class="plot" role="img" aria-label="${title}: ${lines.map(({ name }) => name).join('; ')}">
${events.map(({ x: from, until = from }) => html`<rect class="band" x="${left(from)}%" width="${rounded(left(until) - left(from))}%" height="100%"/>`)}
${y.ticks.map(({ value, label }) => html`<line x2="100%" y1="${top(value)}%" y2="${top(value)}%"/><text x="-8" y="${top(value)}%" dy="4" text-anchor="end">${label}</text>`)}
${x.ticks.map(({ value, label }, at) => html`<line y2="100%" x1="${left(value)}%" x2="${left(value)}%"/><text x="${left(value)}%" y="100%" dy="${x.isStaggered && at % 2 === 1 ? 32 : 18}" text-anchor="middle">${label}</text>`)}
<text x="-40" y="-12">${y.title}</text><text x="50%" y="100%" dy="${x.isStaggered ? 48 : 36}" text-anchor="middle">${x.title}</text>
${events.map((event) => html`<line class="event" y1="-6" y2="100%" x1="${left(event.x)}%" x2="${left(event.x)}%"/><text class="event" x="${left(event.x)}%" y="-12" text-anchor="middle">${event.label}</text>`)}
${lines.map(drawn)}</svg>`;
}

/** A single point between two breaks would be invisible. */
function widened(points: readonly Point[]): readonly Point[] {
  if (points.length !== 1) return points;
  return points.flatMap(([across, up]) => [-0.3, 0.3].map((by): Point => [rounded(across + by), up]));
}

function markerOf(style: number): Html {
  return html`<path d="${markers[style % markers.length] ?? ''}"/>`;
}

/** A short piece of a line, for a legend. */
export function sampleOf(style: number): Html {
  return html`<svg class="sample line line-${style % colors}" width="44" height="14" aria-hidden="true"><polyline stroke-dasharray="${dashesOf(style)}" points="0,7 44,7"/><svg x="22" y="7">${markerOf(style)}</svg></svg>`;
}
