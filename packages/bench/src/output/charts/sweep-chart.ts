/** The chart of a sweep: a panel for each figure against the swept option, with the range of the repeats. */

import { endless } from '../spread.ts';
import { type SweepAnswer, type SweptFigure, spreadIn } from '../sweep-answer.ts';
import { type Axis, categoryAxis, latencyAxis, linearAxis, withLevelForInfinity } from './axis.ts';
import type { Line, LineChart } from './line-chart.ts';

/** The share of the distance between two values over which the lines are set apart, so that their ranges do not overlap. */
const dodge = 0.2;

export function sweepPanels(answer: SweepAnswer): LineChart[] {
  const { option, values, figures, rows } = answer;
  const names = [...new Set(rows.map(({ name }) => name))];
  const x = categoryAxis(option, values);
  return figures.map((figure) => {
    const lines = names.map((name, style): Line => {
      const offset = dodge * ((style + 0.5) / names.length - 0.5);
      const spreads = rows.flatMap((row) => {
        const spread = row.name === name && spreadIn(row, figure);
        return spread ? { at: values.indexOf(row.value) + offset, ...spread } : [];
      });
      return {
        name,
        style,
        points: spreads.map(({ at, median }) => [at, median]),
        ranges: spreads.flatMap(({ at, min, max }) => (min < max ? { x: at, min, max } : [])),
      };
    });
    const all = rows.flatMap((row) => row.repeats.flatMap((run) => figure.of(run) ?? []));
    const title = `${figure.name.charAt(0).toUpperCase()}${figure.name.slice(1)}`;
    return { title, x, y: axisOf(figure, all), lines };
  });
}

function axisOf({ scale, unit }: SweptFigure, values: readonly number[]): Axis {
  // A count that is 0 everywhere still gets whole ticks.
  if (scale === 'count') return linearAxis(unit || 'in a run', [...values, 3]);
  if (scale === 'outage') return withLevelForInfinity(values, endless, (finite) => linearAxis(unit, finite));
  return latencyAxis(`${unit}, logarithmic`, values);
}
