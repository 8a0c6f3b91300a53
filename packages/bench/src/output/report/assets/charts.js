/**
 * Draws the charts of a report in the reader's browser, from the result that is embedded in the page.
 *
 * Runs as a plain script after uPlot; it is inlined as it stands. Colours come from the style sheet, so
 * that the charts follow the reader's light or dark scheme and print on white.
 */
(() => {
  const { runs } = JSON.parse(document.getElementById('result').textContent);
  const axisWidth = 58;
  const chartHeight = { throughput: 196, latency: 190, keys: 220 };
  const labelBand = 22;
  const font = '12px system-ui, "Segoe UI", "Helvetica Neue", Arial, sans-serif';
  const boldFont = `600 ${font}`;

  const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

  const showCount = (value) => {
    if (value >= 1e6) return `${+(value / 1e6).toFixed(2)}M`;
    return value >= 1e3 ? `${+(value / 1e3).toFixed(1)}k` : String(value);
  };
  const showMs = (value) => {
    if (value === Infinity) return 'failed';
    if (value >= 1000) return `${+(value / 1000).toPrecision(3)} s`;
    return `${+value.toPrecision(3)} ms`;
  };
  const showTime = (seconds) => `${+seconds.toFixed(2)} s`;

  /** A percentile that falls among failed operations ranks above all others. */
  const latencyOf = (part, name) => (part?.amongFailed?.includes(name) ? Infinity : (part?.[name] ?? null));

  /** A slice ends where the next begins, the last one with the run; one too short to tell a rate is left out. */
  const columnsOf = (run, place) => {
    const isSplit = document.querySelector(`[data-run="${place}"][data-split="true"]`) !== null;
    const endMs = run.durationSeconds * 1000;
    const slices = run.slices
      .map((slice, at) => ({ ...slice, untilMs: Math.min(run.slices[at + 1]?.atMs ?? endMs, endMs) }))
      .filter(({ atMs, untilMs }) => untilMs - atMs >= 50);
    return {
      slices,
      throughput: slices.map(({ ok, atMs, untilMs }) => (ok * 1000) / (untilMs - atMs)),
      latencies: (isSplit ? ['write', 'read'] : [undefined]).flatMap((kind) =>
        ['p50', 'p99'].map((percentile) => ({
          name: kind ? `${kind} ${percentile}` : percentile,
          stroke: kind ?? percentile,
          dashes: percentile === 'p99' ? '5 3' : '',
          values: slices.map((slice) => latencyOf(kind ? slice[`${kind}s`] : slice, `${percentile}Ms`)),
        })),
      ),
    };
  };

  const columns = runs.map(columnsOf);
  const highest = (values) => values.reduce((most, value) => Math.max(most, value ?? 0), 0);
  const lowest = (values) => values.reduce((least, value) => Math.min(least, value ?? least), Infinity);

  /** Runs under the same load share their scales, so that their charts can be compared by eye. */
  const scalesOf = (at) => {
    const alike = runs.flatMap((run, other) =>
      run.clients === runs[at].clients && run.workload === runs[at].workload ? [other] : [],
    );
    const latencies = alike.flatMap((other) => columns[other].latencies.flatMap(({ values }) => values));
    const measured = latencies.filter((value) => value > 0 && value < Infinity);
    const [low, high] =
      measured.length === 0 ? [1, 10] : [lowest(measured) / 1.6, Math.max(highest(measured) * 1.5, 10)];
    // Failed operations are drawn at a level of their own, above the measured latencies.
    const above = (share) => high * (high / low) ** share;
    const failedAt = latencies.includes(Infinity) ? above(0.14) : undefined;
    return {
      seconds: [0, highest(alike.map((other) => runs[other].durationSeconds))],
      throughput: [0, (highest(alike.flatMap((other) => columns[other].throughput)) || 1) * 1.06],
      latency: [low, failedAt === undefined ? high : above(0.2)],
      latencyTicks: [...latencySplits([low, high]), ...(failedAt === undefined ? [] : [failedAt])],
      failedAt,
    };
  };

  /** Decades; with few of them in sight also their doubles and fives. */
  const latencySplits = ([low, high]) => {
    const splits = (steps) => {
      const all = [];
      for (let power = Math.floor(Math.log10(low)); power <= Math.log10(high); power += 1) {
        all.push(...steps.map((step) => step * 10 ** power));
      }
      return all.filter((value) => value >= low && value <= high);
    };
    const decades = splits([1]);
    return decades.length >= 3 ? decades : splits([1, 2, 5]);
  };

  /** Results of earlier versions have only the outage that begins with the fault. */
  const outagesOf = ({ outages, atMs, firstAckAfterMs }) =>
    outages ?? [{ atMs, durationMs: firstAckAfterMs }];

  const spanOf = (fault, run) => {
    const endMs = run.durationSeconds * 1000;
    return {
      from: fault.atMs / 1000,
      healed: fault.healedAtMs === null ? undefined : fault.healedAtMs / 1000,
      until: (fault.healedAtMs ?? endMs) / 1000,
    };
  };

  /** Bands lie under the lines, edges over them, and labels in a band of their own above the plot. */
  const faultLayer = (run, { withLabels }) => {
    const line = (chart, x, dash) => {
      const { ctx, bbox } = chart;
      ctx.setLineDash(dash.map((length) => length * uPlot.pxRatio));
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
    };
    const drawBands = (chart) => {
      const { ctx, bbox } = chart;
      const band = (from, until, fill) => {
        const left = chart.valToPos(from, 'x', true);
        const right = Math.min(chart.valToPos(until, 'x', true), bbox.left + bbox.width);
        const width = Math.max(right - left, 0);
        ctx.fillStyle = fill;
        ctx.fillRect(left, bbox.top, width, bbox.height);
      };
      ctx.save();
      if (run.migration !== undefined) {
        const { atMs, tookMs } = run.migration;
        band(atMs / 1000, (atMs + tookMs) / 1000, colour('move-band'));
      }
      for (const fault of run.faults) {
        const { from, until } = spanOf(fault, run);
        band(from, until, colour('fault-band'));
        for (const { atMs, durationMs } of outagesOf(fault)) {
          const end = durationMs === null ? run.durationSeconds : (atMs + durationMs) / 1000;
          band(atMs / 1000, end, colour('fault-outage'));
        }
      }
      ctx.restore();
    };
    const drawEdges = (chart) => {
      const { ctx } = chart;
      ctx.save();
      ctx.strokeStyle = colour('fault');
      ctx.lineWidth = 1.25 * uPlot.pxRatio;
      for (const fault of run.faults) {
        const { from, healed } = spanOf(fault, run);
        line(chart, chart.valToPos(from, 'x', true), []);
        if (healed !== undefined) line(chart, chart.valToPos(healed, 'x', true), [3, 3]);
      }
      if (withLabels) drawLabels(chart);
      ctx.restore();
    };
    const drawLabels = (chart) => {
      const { ctx, bbox } = chart;
      const ratio = uPlot.pxRatio;
      const radius = 8 * ratio;
      const y = bbox.top - radius - 4 * ratio;
      const right = bbox.left + bbox.width;
      const marks = run.faults.map((fault) => chart.valToPos(fault.atMs / 1000, 'x', true));
      ctx.textBaseline = 'middle';
      run.faults.forEach((fault, at) => {
        const x = marks[at];
        ctx.fillStyle = colour('fault');
        ctx.beginPath();
        ctx.arc(x, y, radius, 0, 2 * Math.PI);
        ctx.fill();
        ctx.fillStyle = colour('paper');
        ctx.textAlign = 'center';
        ctx.font = boldFont.replace('12px', `${11 * ratio}px`);
        ctx.fillText(String(at + 1), x, y + 0.5 * ratio);
        // The words stand beside the mark as far as they end before the next one; the table has them all.
        ctx.font = font.replace('12px', `${12 * ratio}px`);
        const start = x + radius + 5 * ratio;
        const room = Math.min(...marks.filter((other) => other > x), right + radius) - radius - start;
        const name = `${fault.kind} ${fault.target}`;
        const words = [`${name}${outageWords(fault)}`, name, fault.kind].find(
          (candidate) => ctx.measureText(candidate).width <= room,
        );
        if (words === undefined) return;
        ctx.fillStyle = colour('fault');
        ctx.textAlign = 'left';
        ctx.fillText(words, start, y + 0.5 * ratio);
      });
    };
    return { hooks: { drawClear: drawBands, draw: drawEdges } };
  };

  const outageWords = (fault) => {
    const durations = outagesOf(fault).map(({ durationMs }) => durationMs);
    if (durations.includes(null)) return ', outage never ended';
    const longestMs = Math.max(0, ...durations);
    const isDisk = outagesOf(fault).some((one) => one.durationMs === longestMs && 'diskPauseMs' in one);
    return longestMs === 0 ? ', no gap' : `, longest outage ${showMs(longestMs)}${isDisk ? ' (disk)' : ''}`;
  };

  const axes = (kind, scales, showValue) => {
    const look = { stroke: colour('muted'), font, grid: { stroke: colour('grid'), width: 1 } };
    const ticks = { stroke: colour('grid'), width: 1, size: 4 };
    const hasTimes = kind !== 'throughput';
    return [
      {
        ...look,
        ticks,
        size: hasTimes ? 28 : 8,
        space: 60,
        gap: 4,
        values: (_, splits) => splits.map((seconds) => (hasTimes ? showTime(seconds) : '')),
      },
      {
        ...look,
        ticks,
        scale: 'y',
        size: axisWidth,
        gap: 4,
        space: 28,
        ...(kind === 'latency' ? { splits: () => scales.latencyTicks, filter: (_, splits) => splits } : {}),
        values: (_, splits) => splits.map((value) => (value === null ? '' : showValue(value))),
      },
    ];
  };

  /**
   * A step from the start to the end of every slice; the pen is up where there is no value. uPlot's own
   * steps run from point to point, so they leave out the slice before a gap.
   */
  const stepsOver = (slices) => (chart, seriesAt) => {
    const stroke = new Path2D();
    const fill = new Path2D();
    const baseline = chart.bbox.top + chart.bbox.height;
    let isPenUp = true;
    slices.forEach(({ atMs, untilMs }, at) => {
      const value = chart.data[seriesAt][at];
      if (value === null) {
        isPenUp = true;
        return;
      }
      const left = chart.valToPos(atMs / 1000, 'x', true);
      const right = chart.valToPos(untilMs / 1000, 'x', true);
      const y = chart.valToPos(value, 'y', true);
      if (isPenUp) stroke.moveTo(left, y);
      else stroke.lineTo(left, y);
      stroke.lineTo(right, y);
      fill.rect(left, y, right - left, baseline - y);
      isPenUp = false;
    });
    return { stroke, fill, clip: null, band: null, gaps: null };
  };

  const series = (label, stroke, slices, more = {}) => ({
    label,
    stroke: colour(stroke),
    width: 1.75,
    paths: stepsOver(slices),
    points: { show: false },
    ...more,
  });

  const dashOf = (lengths) => (lengths.match(/\d+/g) ?? []).map((length) => length * uPlot.pxRatio);

  const readoutOf = (kind, at) => document.querySelector(`[data-readout="${kind}"][data-run="${at}"]`);

  const showReadout = (kind, at, slices, words) => (chart) => {
    const { idx } = chart.cursor;
    const slice = idx === null || idx === undefined ? undefined : slices[idx];
    readoutOf(kind, at).textContent =
      slice === undefined
        ? ''
        : `${(slice.atMs / 1000).toFixed(1)} to ${(slice.untilMs / 1000).toFixed(1)} s: ${words(idx)}`;
  };

  /** What each kind of chart draws: its slices of time, a line over them for each series, and the readout. */
  const contents = {
    throughput(at, scales) {
      const { slices, throughput } = columns[at];
      return {
        slices,
        y: { range: scales.throughput },
        values: [throughput],
        lines: [series('ok per second', 'throughput', slices, { fill: colour('throughput-fill') })],
        words: (idx) => `${showCount(Math.round(throughput[idx]))}/s`,
      };
    },
    latency(at, scales) {
      const { slices, latencies } = columns[at];
      const ms = (value) => (value === null ? 'none ended' : showMs(value));
      return {
        slices,
        y: { distr: 3, log: 10, range: scales.latency },
        values: latencies.map(({ values }) =>
          values.map((value) => (value === Infinity ? scales.failedAt : value)),
        ),
        lines: latencies.map(({ name, stroke, dashes }) =>
          series(name, stroke, slices, { dash: dashOf(dashes) }),
        ),
        words: (idx) => latencies.map(({ name, values }) => `${name} ${ms(values[idx])}`).join(', '),
      };
    },
    keys(at) {
      const { samples, newNode } = runs[at].migration;
      const legend = [...document.querySelectorAll(`[data-node][data-run="${at}"]`)].map(
        (key) => key.dataset,
      );
      const slices = samples.map(({ atMs }, idx) => ({ atMs, untilMs: samples[idx + 1]?.atMs ?? atMs }));
      const values = legend.map(({ node }) => samples.map(({ keysByNode }) => keysByNode[node] ?? 0));
      return {
        slices,
        y: { range: [0, (highest(values.flat()) || 1) * 1.06] },
        values,
        lines: legend.map((key) =>
          series(
            key.node,
            key.colour,
            slices,
            key.node === newNode ? { width: 3 } : { dash: dashOf(key.dashes) },
          ),
        ),
        words: (idx) => legend.map(({ node }, line) => `${node} ${showCount(values[line][idx])}`).join(', '),
      };
    },
  };

  const chartOf = (place) => {
    const { chart: kind, run: index } = place.dataset;
    const at = Number(index);
    const run = runs[at];
    const scales = scalesOf(at);
    const { slices, y, values, lines, words } = contents[kind](at, scales);
    const isThroughput = kind === 'throughput';
    const options = {
      width: place.clientWidth,
      height: chartHeight[kind],
      padding: [isThroughput && run.faults.length > 0 ? labelBand : 8, 18, 0, 0],
      legend: { show: false },
      cursor: { y: false, sync: { key: `run-${at}` }, drag: { x: false, y: false }, points: { size: 7 } },
      scales: {
        x: { time: false, range: scales.seconds },
        y,
      },
      axes: axes(
        kind,
        scales,
        kind === 'latency' ? (ms) => showMs(ms === scales.failedAt ? Infinity : ms) : showCount,
      ),
      series: [{}, ...lines],
      plugins: [faultLayer(run, { withLabels: isThroughput })],
      hooks: { setCursor: [showReadout(kind, at, slices, words)] },
    };
    const seconds = slices.map(({ atMs, untilMs }) => (atMs + untilMs) / 2000);
    return new uPlot(options, [seconds, ...values], place);
  };

  const places = [...document.querySelectorAll('[data-chart]')];
  let charts = [];
  const drawAll = () => {
    for (const chart of charts) chart.destroy();
    // A chart in a folded section has no width yet.
    charts = places.filter((place) => place.closest('details:not([open])') === null).map(chartOf);
  };

  drawAll();
  window.addEventListener('resize', drawAll);
  document.addEventListener('toggle', drawAll, { capture: true });
  window.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawAll);
  window.addEventListener('beforeprint', () => {
    document.documentElement.dataset.theme = 'light';
    drawAll();
  });
  window.addEventListener('afterprint', () => {
    delete document.documentElement.dataset.theme;
    drawAll();
  });
})();
