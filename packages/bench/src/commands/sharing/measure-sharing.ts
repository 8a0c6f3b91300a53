/** Measures a guest of a shared directory beside its owner, and a takeover beside a start. */
import { systemClock } from '@quorate/core';
import { median } from '../../measurement/samples.ts';
import { type CalledProcess, withProcess } from '../../platform/called-process.ts';
import { withTemporaryDirectory } from '../../platform/cleanup.ts';
import type { Requests } from './worker.ts';

type Worker = CalledProcess<Requests>;

export interface SharingOptions {
  readonly algorithm: string;
  readonly clients: readonly number[];
  readonly durationMs: number;
  readonly repeat: number;
  /** Called after each run of a load and each takeover. */
  readonly onStep: () => void;
}

/** Writes per second. */
interface Rates {
  readonly owner: number;
  readonly guest: number;
}

/** Medians over the runs, of each rate and of their ratio. */
export interface GuestLoad extends Rates {
  readonly clients: number;
  readonly ratio: number;
}

/** Both times are medians, and end with the first acknowledged write. */
export interface Takeovers {
  /** From the call of `Cluster.start` on a directory whose processes were killed. */
  readonly startMs: number;
  /** From the SIGKILL of the owner. */
  readonly takeoverMs: number;
  /** In how many takeovers the guest kept a lock with the default `ttlMs`. */
  readonly locksKept: number;
  readonly trials: number;
}

export function measureGuest(options: SharingOptions): Promise<GuestLoad[]> {
  const { algorithm, durationMs, repeat, onStep } = options;
  return withTemporaryDirectory('shared', (directory) =>
    withTwoWorkers(async (owner, guest) => {
      for (const worker of [owner, guest]) await worker.ask('start', directory, algorithm);
      const loads: GuestLoad[] = [];
      for (const clients of options.clients) {
        const runs: Rates[] = [];
        for (let run = 0; run < repeat; run++) {
          runs.push(await takeTurns({ owner, guest }, { clients, durationMs, run }));
          onStep();
        }
        loads.push({
          clients,
          owner: median(runs.map((rates) => rates.owner)),
          guest: median(runs.map((rates) => rates.guest)),
          ratio: median(runs.map((rates) => rates.guest / rates.owner)),
        });
      }
      return loads;
    }),
  );
}

/**
 * One run, in which each process is measured for `durationMs` in all. The turns are short, because the speed of a machine
 * and the state of the nodes' JIT change more from one second to the next than a guest differs from its owner.
 */
async function takeTurns(
  workers: Readonly<Record<keyof Rates, Worker>>,
  { clients, durationMs, run }: Readonly<Record<'clients' | 'durationMs' | 'run', number>>,
): Promise<Rates> {
  // More clients wait longer for their answers, and a turn has to span many of those waits.
  const turns = Math.ceil(durationMs / (100 + clients / 10));
  const rates = { owner: 0, guest: 0 };
  const roles = ['owner', 'guest'] as const;
  for (let turn = 0; turn < turns; turn++) {
    // The order alternates, also across runs, so that a machine that slows down favours neither.
    for (const role of (run * turns + turn) % 2 === 0 ? roles : roles.toReversed())
      rates[role] += (await workers[role].ask('writesPerSecond', clients, durationMs / turns)) / turns;
  }
  return rates;
}

export function measureTakeovers({ algorithm, repeat, onStep }: SharingOptions): Promise<Takeovers> {
  return withTemporaryDirectory('shared', async (directory) => {
    // The first start creates the directory and the group of the locks, which no later one has to do.
    await withTwoWorkers(async (first) => {
      await first.ask('start', directory, algorithm);
      await first.ask('acquire', 'first');
    });
    const [starts, takeovers]: [number[], number[]] = [[], []];
    let locksKept = 0;
    for (let trial = 0; trial < repeat; trial++) {
      await withTwoWorkers(async (owner, guest) => {
        starts.push(await owner.ask('start', directory, algorithm));
        await guest.ask('start', directory, algorithm);
        await guest.ask('acquire', `trial ${trial}`);
        const sinceMs = systemClock.nowMs();
        await owner.kill();
        await guest.ask('write');
        takeovers.push(systemClock.nowMs() - sinceMs);
        if (await guest.ask('isHeld')) locksKept += 1;
      });
      onStep();
    }
    return { startMs: median(starts), takeoverMs: median(takeovers), locksKept, trials: repeat };
  });
}

function withTwoWorkers<T>(work: (one: Worker, other: Worker) => Promise<T>): Promise<T> {
  const module = new URL('./worker.js', import.meta.url);
  return withProcess(module, (one: Worker) =>
    withProcess(module, async (other: Worker) => {
      // A process that is still loading its modules would slow down the start of the other.
      await Promise.all([one.ask('loaded'), other.ask('loaded')]);
      return work(one, other);
    }),
  );
}
