/** A chart of recent samples, with a vertical line for each new leader. Its legend has the values as text. */
import type Plot from 'uplot';
import { element, setText, timeOfDay } from './dom.ts';
import { type Sample, silenceMs } from './messages.ts';

/** The page loads the library as a classic script, because a bare import would need an inline import map. */
declare const uPlot: typeof Plot;

export interface Line {
  readonly name: string;
  readonly pick: (sample: Sample) => number | null;
}

const height = 150;
/** The second line is dashed, so that colour is not the only difference. */
const dashes = [[], [5, 3]];
const windowSeconds = { min: 30, max: 300 };
/** The library's own steps jump from one minute to five, which leaves at most one label. */
const tickSeconds = [5, 10, 15, 30, 60, 120];
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

const recent: Plot.Scale = {
  time: false,
  range: (_, first, last) => [
    Math.max(Math.min(first, last - windowSeconds.min), last - windowSeconds.max),
    last,
  ],
};
const linear: Plot.Scale = { range: (_, __, max) => [0, Math.max(1, 1.15 * max)] };
const logarithmic: Plot.Scale = {
  distr: 3,
  range: (_, min, max) => [
    10 ** Math.floor(Math.log10(min || 1)),
    10 ** Math.floor(Math.log10(max || 1) + 1),
  ],
};

function powersOfTen(_: Plot, __: number, min: number, max: number): number[] {
  return Array.from({ length: Math.round(Math.log10(max / min)) + 1 }, (_, at) => min * 10 ** at);
}

/** No line may cross a time in which the console has measured nothing. */
function withGaps(samples: readonly Sample[]): Sample[] {
  return samples.flatMap((sample, at) => {
    const gap: Sample = { atMs: sample.atMs - 1, perSecond: null, latencyMs: [null, null], lag: null };
    return sample.atMs - (samples[at - 1] ?? sample).atMs > silenceMs ? [gap, sample] : [sample];
  });
}

export class Chart {
  readonly #lines: readonly Line[];
  readonly #format: (value: number | null) => string;
  readonly #values: readonly HTMLElement[];
  readonly #plot: Plot;
  #samples: readonly Sample[] = [];
  #marksMs: readonly number[] = [];

  /** @param isLogarithmic keeps ordinary values readable next to those of an outage */
  constructor(
    panel: HTMLElement,
    lines: readonly Line[],
    format: (value: number | null) => string,
    isLogarithmic = false,
  ) {
    this.#lines = lines;
    this.#format = format;
    this.#values = lines.map(() => element('b'));
    const keys = lines.map(({ name }, at) =>
      element('span', `key key-${at}`, `${name} `, this.#values[at] ?? ''),
    );
    const canvas = element('div', 'canvas');
    panel.append(element('p', 'legend', ...keys), canvas);

    // These are functions, so that the chart follows a change between light and dark.
    const colour = (name: string) => () => getComputedStyle(panel).getPropertyValue(name);
    const axis = {
      stroke: colour('--muted'),
      font: `11px ${getComputedStyle(panel).fontFamily}`,
      grid: { stroke: colour('--grid'), width: 1 },
      ticks: { show: false },
    };
    const options: Plot.Options = {
      width: canvas.clientWidth,
      height,
      padding: [8, 26, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false } },
      scales: {
        x: recent,
        y: isLogarithmic ? logarithmic : linear,
      },
      axes: [
        {
          ...axis,
          size: 24,
          space: 64,
          incrs: tickSeconds,
          values: (_, ticks) => ticks.map((tick) => timeOfDay(1_000 * tick)),
        },
        {
          ...axis,
          ...(isLogarithmic && { splits: powersOfTen, filter: (_: Plot, ticks: number[]) => ticks }),
          size: 42,
          values: (_, ticks) => ticks.map((tick) => compact.format(tick)),
        },
      ],
      series: [
        {},
        ...lines.map((_, at) => ({
          stroke: colour(`--line-${at}`),
          ...(lines.length === 1 && { fill: colour('--area') }),
          width: 1.5,
          dash: dashes[at] ?? [],
          points: { show: false },
        })),
      ],
      hooks: {
        draw: [(plot) => this.#drawMarks(plot, colour('--muted')())],
        setCursor: [(plot) => this.#showValues(plot)],
      },
    };
    this.#plot = new uPlot(options, [[], ...lines.map(() => [])], canvas);
    new ResizeObserver(() => {
      if (canvas.clientWidth > 0) this.#plot.setSize({ width: canvas.clientWidth, height });
    }).observe(canvas);
  }

  render(samples: readonly Sample[], marksMs: readonly number[]): void {
    this.#samples = withGaps(samples);
    this.#marksMs = marksMs;
    const times = this.#samples.map(({ atMs }) => atMs / 1_000);
    this.#plot.setData([times, ...this.#lines.map((line) => this.#samples.map(line.pick))]);
    this.#showValues(this.#plot);
  }

  /** Of the sample under the pointer, or else of the latest. */
  #showValues({ cursor }: Plot): void {
    const sample = this.#samples.at(cursor.idx ?? -1);
    for (const [at, line] of this.#lines.entries())
      setText(this.#values[at] as HTMLElement, this.#format(sample === undefined ? null : line.pick(sample)));
  }

  #drawMarks(plot: Plot, colour: string): void {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.strokeStyle = colour;
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([2, 3]);
    ctx.beginPath();
    for (const atMs of this.#marksMs) {
      const x = plot.valToPos(atMs / 1_000, 'x', true);
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
    }
    ctx.stroke();
    ctx.restore();
  }
}
