/** `quorate-bench inbox`: calls from the app's own transactions, beside `send` of pg-boss. */

import { clientsColumn } from '../../output/terminal/run-tables.ts';
import { showCount } from '../../platform/numbers.ts';
import { count, list, option, time } from '../../platform/options.ts';
import { figure, label, renderTable } from '../../platform/table.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { type InboxRow, measureInbox } from './measure-inbox.ts';

interface InboxFlags {
  readonly clients: number[];
  readonly calls: number[];
  readonly rounds: number;
  readonly duration: number;
}

const difference = `Each transaction inserts a row, sends its calls and commits. For "stored",
nothing takes the calls. For "handled", the time runs until the last one has
raised a counter in rows, or has completed as an empty job. pg-boss fetches and
completes its jobs in batches, without a pause. The ratios are to pg-boss.`;

const notes = `
${difference}

The command starts its own server on a free port of 127.0.0.1. It needs:
  apt install postgresql; npm install pg pg-boss

${diskAndExitNotes()}

Example:
  quorate-bench inbox --clients 16 --calls 1`;

export const inboxCommand = defineMeasurement({
  name: 'inbox',
  description: "Compare calls from the app's SQL transactions with pg-boss.",
  notes,
  options: [
    option('--clients <list>', 'transactions in flight', list(count(1, 64)), '1,16'),
    option('--calls <list>', 'calls in each transaction', list(count(1, 1_000)), '1,10'),
    option('--rounds <count>', 'number of rounds; the median is reported', count(1, 1_000), '3'),
    option('--duration <time>', 'time per measurement in each round', time(10, 600_000), '1s'),
  ],
  async measure({ clients, calls, rounds, duration }: InboxFlags, onProgress) {
    const conditions = { clients, calls, rounds, durationMs: duration };
    return { conditions, ...(await measureInbox(conditions, onProgress)) };
  },
  tables: ({ peer, rows }, { rounds, duration }) => [
    `${peer} · calls per second · medians of ${rounds} × ${duration} ms`,
    renderTable<InboxRow>(
      [clientsColumn, label('calls', ({ calls }) => String(calls))],
      [
        figure('stored\npg-boss', ({ stored }) => showCount(stored.baselinePerSecond)),
        figure('stored\nratio', ({ stored }) => stored.ratio.toFixed(2)),
        figure('handled\npg-boss', ({ byActors }) => showCount(byActors.baselinePerSecond)),
        figure('actors\nratio', ({ byActors }) => byActors.ratio.toFixed(2)),
        figure('jobs\nratio', ({ asJobs }) => asJobs.ratio.toFixed(2)),
      ],
      rows,
    ),
    difference,
  ],
});
