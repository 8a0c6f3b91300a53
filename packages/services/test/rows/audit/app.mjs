/** What each instance of the audit runs. */
import { readFileSync } from 'node:fs';
import { DurableActors, Jobs, Kv, Workflows, workflowActorUrl } from '@quorate/services';
import journal from './journal.mjs';
import * as lists from './lists.mjs';
import order from './order.mjs';
import tally from './tally.mjs';
import trip from './trip.mjs';

export default tally;

export const stateMachines = {
  ...lists.stateMachines,
  journal: new URL('./journal.mjs', import.meta.url),
  order: new URL('./order.mjs', import.meta.url),
  trip: workflowActorUrl,
};

const rangeOf = (generation) => ({ prefix: [generation], countUpTo: 100 });

/** @returns the `Page` of `verdict.ts` */
function summaryOf({ actors, count }) {
  return {
    count,
    tallies: actors.map(({ id, state }) => ({ id, length: state.length, token: state.tokens.at(-1) })),
  };
}

export async function openActions(cluster, patient) {
  const kv = await Kv.open(cluster, patient);
  const jobs = await Jobs.open(cluster, { ...patient, threads: false });
  const journals = await DurableActors.open(cluster, 'journal', journal, patient);
  const orders = await DurableActors.open(cluster, 'order', order, { ...patient, jobs });
  const eager = process.env.EAGER === 'true';
  const trips = await Workflows.open(cluster, 'trip', trip, { ...patient, ttlMs: 3_000, eager });
  const runs = await DurableActors.open(cluster, 'trip', (await import(workflowActorUrl)).default, patient);
  const tallies = await DurableActors.open(cluster, 'account', tally, patient);
  const livePages = [];
  const watch = async () => {
    for await (const page of tallies.watchQuery('byLength', rangeOf('0'))) livePages.push(summaryOf(page));
  };
  watch().catch((error) => livePages.push(error));
  return {
    ...(await lists.openActions(cluster, patient)),
    query: async (generation, options) =>
      summaryOf(await tallies.query('byLength', rangeOf(generation), options)),
    livePages() {
      if (livePages.at(-1) instanceof Error) throw livePages.at(-1);
      return livePages;
    },
    travel: (id, options, lodging) => trips.at(id, options).start(lodging),
    isDirect: async (id, options) => 'direct' in (await runs.get(id, options)),
    place: (id, options, fate) => orders.at(id, options).place(fate),
    /** @returns the `Trails` of `verdict.ts` */
    async trails() {
      const trails = new Map();
      const note = (id, ...marks) => trails.set(id, [...(trails.get(id) ?? []), ...marks]);
      for await (const { id, state } of orders.list('', patient)) note(id, ...state.steps);
      // A step may run again until it is recorded, but never after the next one has begun.
      for (const line of readFileSync(process.env.ATTEMPTS, 'utf8').match(/.+/g) ?? []) {
        const [id, what] = JSON.parse(line);
        if (trails.get(id)?.at(-1) !== what) note(id, what);
      }
      for await (const { id, status } of trips.list('', patient)) note(id, status);
      for (const name of ['tokens', 'stock', 'till'])
        for await (const [, line] of journals.entries(name, 'lines', patient)) note(...line);
      for await (const { value } of kv.list('parcels/', patient)) note(value, 'parcel');
      return trails;
    },
  };
}
