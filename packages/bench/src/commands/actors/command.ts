/** `quorate-bench actors`: messages between two threads beside other libraries, or the cost of durable actors. */

import { systemClock } from '@quorate/core';
import { Option } from 'commander';
import { count, option, time } from '../../platform/options.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { clientCount } from '../../workloads/load-options.ts';
import { defineMeasurement } from '../define-measurement.ts';
import { comlink } from './comlink.ts';
import { fewActors, measureDurable } from './durable/measure-durable.ts';
import { measureEffects } from './durable/measure-effects.ts';
import { durableTables, effectsTable } from './durable/result.ts';
import { measureActors } from './measure-actors.ts';
import { measurePools } from './measure-pools.ts';
import { messagePort } from './message-port.ts';
import { piscina } from './piscina.ts';
import { quorate } from './quorate.ts';
import { actorTables } from './result.ts';
import { sizeTable } from './sizes.ts';

interface ActorsFlags {
  readonly clients: number;
  readonly rounds: number;
  readonly duration: number;
  readonly threads: number;
  readonly durable?: true;
  readonly actors: number;
}

const difference = `Quorate passes small messages through shared memory and gives each ask a
deadline. The other libraries post each message to a port. Spawning creates an
actor in Quorate, a proxied function in comlink, and a channel with MessagePort.`;

const notes = `
The main thread sends small numbered messages to one other thread. The receiver
counts them, and every reply is checked against its request. The libraries take
turns in each round, after a warm-up as long as three rounds.

${difference}

Then startPool and piscina run empty tasks, tasks of 1 ms, and real work: gzip,
JSON, SHA-256 and an image. Each pool has --threads threads, and gives each
thread one task at a time. They also copy and move from 16 bytes to 80 MiB:
cold, which is the first --duration of a new pool with a new caller, and warm.
Last, new processes import each library and wait for a default pool's first
answer.

With --durable, it measures bids on auctions on three Raft nodes instead: 1,000
durable actors against a hand-written state machine, and --actors against 1,000.
It also counts the writes to the logs while the actors wait for their timers.
Then it compares the calls and messages of actors without version with their
targets, at fixed loads, and also on etcd if that is on the PATH.
Data is written to the temporary directory. Set TMPDIR to use another disk.

Exit code:
  0  success
  1  a message or reply was lost, duplicated or out of order
  2  invalid usage

Examples:
  quorate-bench actors --durable --rounds 15
  quorate-bench actors --json actors.json`;

const libraries = [quorate, messagePort, comlink, piscina];

export const actorsCommand = defineMeasurement({
  name: 'actors',
  description: "Compare the speed of Quorate's actors with comlink, piscina and MessagePort.",
  notes,
  options: [
    option('--clients <count>', 'tells per burst, and asks in flight', clientCount, '1024'),
    option('--rounds <count>', 'number of rounds; the median is reported', count(1, 1_000), '5'),
    option('--duration <time>', 'time per measurement in each round', time(10, 600_000), '300ms'),
    option('--threads <count>', 'threads of each pool', count(1, 64), '2'),
    new Option('--durable', 'measure durable actors instead'),
    option(
      '--actors <count>',
      'durable actors in the large cluster; implies --durable',
      count(fewActors, 10_000_000),
      '1000000',
    ).implies({ durable: true }),
  ],
  async measure({ durable, actors, clients, rounds, duration, threads }: ActorsFlags, onProgress) {
    const conditions = { clients, rounds, durationMs: duration };
    const firstHalf: OnProgress = (done, note) => onProgress(done / 2, note);
    const secondHalf: OnProgress = (done, note) => onProgress((1 + done) / 2, note);
    if (!durable) {
      const direct = await measureActors(libraries, conditions, systemClock, firstHalf);
      const { rows, sizes } = await measurePools(threads, conditions, systemClock, secondHalf);
      return { conditions: { ...conditions, threads }, rows: [...direct, ...rows], sizes };
    }
    const withActors = { actors, ...conditions };
    return {
      conditions: withActors,
      ...(await measureDurable(withActors, firstHalf)),
      ...(await measureEffects(withActors, secondHalf)),
    };
  },
  tables: (figures, { rounds, duration }) =>
    'overhead' in figures
      ? [
          `raft · 3 nodes · disk · medians of alternating turns, ${rounds} × ${duration} ms`,
          durableTables(figures),
          effectsTable(figures),
        ]
      : [
          `${rounds} ${rounds === 1 ? 'round' : 'rounds'} of ${duration} ms · every reply was checked against its request`,
          `\n${actorTables(figures.rows)}\n\n${sizeTable(figures.sizes)}\n\n${difference}`,
        ],
});
