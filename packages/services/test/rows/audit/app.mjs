/** What each instance of the audit runs. */
import { DurableActors, Jobs, Kv } from '@quorate/services';
import journal from './journal.mjs';
import order from './order.mjs';

export { default } from './tally.mjs';

export const stateMachines = {
  journal: new URL('./journal.mjs', import.meta.url),
  order: new URL('./order.mjs', import.meta.url),
};

export async function openActions(cluster, patient) {
  const kv = await Kv.open(cluster, patient);
  const jobs = await Jobs.open(cluster, { ...patient, threads: false });
  const journals = await DurableActors.open(cluster, 'journal', journal, patient);
  const orders = await DurableActors.open(cluster, 'order', order, { ...patient, jobs });
  return {
    place: (id, options, fate) => orders.at(id, options).place(fate),
    /** @returns the `Trails` of `verdict.ts` */
    async trails() {
      const trails = new Map();
      const note = (id, ...marks) => trails.set(id, [...(trails.get(id) ?? []), ...marks]);
      for await (const { id, state } of orders.list('', patient)) note(id, ...state.steps);
      for (const name of ['tokens', 'stock', 'till'])
        for await (const [, line] of journals.entries(name, 'lines', patient)) note(...line);
      for await (const { value } of kv.list('parcels/', patient)) note(value, 'parcel');
      return trails;
    },
  };
}
