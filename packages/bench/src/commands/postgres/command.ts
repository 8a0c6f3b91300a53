/** `quorate-bench postgres`: durable actors on PostgreSQL beside a transaction for each call. */

import { clientsColumn } from '../../output/terminal/run-tables.ts';
import { showCount } from '../../platform/numbers.ts';
import { count, list, oneOf, option, time } from '../../platform/options.ts';
import { figure, label, renderTable } from '../../platform/table.ts';
import { clientCount } from '../../workloads/load-options.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import {
  measurePostgres,
  type PostgresOperation,
  type PostgresRow,
  poolSize,
  postgresOperations,
} from './measure-postgres.ts';

interface PostgresFlags {
  readonly operation: PostgresOperation;
  readonly clients: number[];
  readonly instances: number[];
  readonly rounds: number;
  readonly duration: number;
}

const counters = 10_000;

const difference = `Each call raises a random one of ${showCount(counters)} counters: a durable actor in the log,
one in rows, or a plain row in BEGIN, SELECT FOR UPDATE, UPDATE and COMMIT.
A transfer changes two: with transact, or in BEGIN, two UPDATEs and COMMIT.
The ratios are to these transactions. Each instance has the stated number of
clients, and up to ${poolSize} connections. The rates are those of all instances
together, which run in this process and share its CPUs.`;

const notes = `
${difference}

The command starts its own server on a free port of 127.0.0.1. It needs:
  apt install postgresql; npm install pg

${diskAndExitNotes()}

Example:
  quorate-bench postgres --clients 64 --instances 1`;

export const postgresCommand = defineMeasurement({
  name: 'postgres',
  description: 'Compare actors in PostgreSQL, as a log and as rows, with transactions.',
  notes,
  options: [
    option('--operation <name>', 'call, or transfer between two counters', oneOf(postgresOperations), 'call'),
    option('--clients <list>', 'calls in flight at each instance', list(clientCount), '1,64,1024'),
    option('--instances <list>', 'numbers of instances', list(count(1, 16)), '1,3'),
    option('--rounds <count>', 'number of rounds; the median is reported', count(1, 1_000), '5'),
    option('--duration <time>', 'time per measurement in each round', time(10, 600_000), '1s'),
  ],
  async measure({ operation, clients, instances, rounds, duration }: PostgresFlags, onProgress) {
    const conditions = { operation, counters, clients, instances, rounds, durationMs: duration };
    return { conditions, ...(await measurePostgres(conditions, onProgress)) };
  },
  tables: ({ server, rows }, { operation, rounds, duration }) => [
    `${server} · ${operation}s · medians of alternating turns, ${rounds} × ${duration} ms`,
    renderTable<PostgresRow>(
      [label('instances', ({ instances }) => String(instances)), clientsColumn],
      [
        figure('transactions\nper second', ({ baselinePerSecond }) => showCount(baselinePerSecond)),
        figure('log\ncalls/s', ({ perSecond }) => showCount(perSecond)),
        figure('log\nratio', ({ ratio }) => ratio.toFixed(2)),
        figure('rows\ncalls/s', ({ inRows }) => showCount(inRows.perSecond)),
        figure('rows\nratio', ({ inRows }) => inRows.ratio.toFixed(2)),
      ],
      rows,
    ),
    difference,
  ],
});
