/**
 * Checks that the `nowMs` of an actor never goes back. All processes bid in one auction and look at it at about the same
 * time. A look changes nothing, but the bid that follows it in the log must still not have an earlier time.
 */
import { CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { type DurableActorDefinition, type DurableActors, defineDurableActor } from '@quorate/services';
import { oneOf, type Process } from '@quorate/simulation/internal';
import type { Write } from './ledger.ts';
import type { Run } from './run.ts';

interface Auction {
  bids: number;
}

/** What a run that has counted saw. Bids have the odd places, and the looks between two bids share an even one. */
interface Reading {
  readonly place: number;
  readonly nowMs: number;
}

const methods = ['bid', 'look', 'refuse'] as const;
type Methods = Record<(typeof methods)[number], (actor: never) => Reading>;
type AuctionActors = DurableActors<Auction, Methods>;

const rounds = 4;
/** The calls of a round begin within this time, and a bid can take as long. */
const spreadMs = 40;
/** No fault moves a clock by less. */
const wrongClockMs = 4_000;

export function auctionsOf({ noise, world }: Run): DurableActorDefinition<Auction, Methods> {
  return defineDurableActor({
    state: { bids: 0 },
    methods: {
      bid({ state, nowMs }) {
        world.spend(oneOf(noise, [0, spreadMs, spreadMs]));
        return { place: 2 * state.bids++ + 1, nowMs };
      },
      look: ({ state, nowMs }) => ({ place: 2 * state.bids, nowMs }),
      refuse({ state, nowMs }): Reading {
        throw Object.assign(new Error('refused'), {
          code: 'REFUSED',
          details: { place: 2 * state.bids, nowMs },
        });
      },
    },
  });
}

/** The processes of each run that have opened the auctions. */
const biddersByRun = new WeakMap<Run, Map<Process, AuctionActors>>();

export class Auctions {
  readonly #run: Run;
  readonly #actors: AuctionActors;
  readonly #bidders: Map<Process, AuctionActors>;

  constructor(run: Run, process: Process, actors: AuctionActors) {
    this.#run = run;
    this.#actors = actors;
    this.#bidders = biddersByRun.get(run) ?? new Map();
    biddersByRun.set(run, this.#bidders.set(process, actors));
  }

  async hold(write: Write): Promise<void> {
    const run = this.#run;
    const bidders = [...this.#bidders].filter(([process]) => process.isRunning);
    const areClocksRight = (): boolean =>
      bidders.every(([{ clock }]) => Math.abs(clock.wallMs() - run.clock.wallMs()) < wrongClockMs);
    let wereClocksRight = areClocksRight();
    // The rule holds only for an actor that exists.
    const readings = [await this.#actors.at(write.id).bid()];
    for (let round = 0; round < rounds; round++) {
      wereClocksRight &&= areClocksRight();
      const calls = bidders.map(async ([process, actors]) => {
        const method = actors.at(write.id)[oneOf(run.noise, methods)];
        const answer = pause(process.clock, run.noise.below(spreadMs)).then(() => method().catch(readingIn));
        readings.push(await run.within(process, answer));
      });
      await Promise.allSettled(calls);
      readings.push(await this.#actors.at(write.id).look());
    }
    if (wereClocksRight && areClocksRight()) write.result = readings;
  }

  async has({ id }: Write): Promise<boolean> {
    return (await this.#actors.get(id)) !== undefined;
  }
}

/** Only for an auction whose loss was not announced, since the places of lost bids are given out again. */
export function requireTimesInOrder({ id, result = [] }: Write): void {
  const readings = result as readonly Reading[];
  for (const earlier of readings) {
    const later = readings.find(({ place, nowMs }) => place > earlier.place && nowMs < earlier.nowMs);
    if (later) throw new Error(`the time of ${id} has gone back by ${earlier.nowMs - later.nowMs} ms`);
  }
}

function readingIn(error: unknown): Reading {
  if (error instanceof CodedError && error.details['code'] === 'REFUSED')
    return error.details['details'] as Reading;
  throw error;
}
