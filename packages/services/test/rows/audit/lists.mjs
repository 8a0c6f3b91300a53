/** Lists that calls, transactions, timers and messages append to. `list-load.ts` is the other side. */
import { defineRejection } from '@quorate/core';
import { DurableActors, defineDurableActor } from '@quorate/services';

/** Processes of 0.9.0 run this too. */
const hasTransactions = 'transact' in DurableActors.prototype;
const Declined = defineRejection('DECLINED');

function append({ id, state }, value) {
  [state.round] = id.split('/');
  state.list.push(value);
}

const lists = defineDurableActor({
  state: { round: '', list: [], delayed: [] },
  indexes: { byRound: ['round'] },
  timers: {
    flush(actor) {
      for (const value of actor.state.delayed.splice(0)) append(actor, value);
    },
  },
  methods: {
    append,
    take(actor, { does, value, to }) {
      const before = [...actor.state.list];
      if (does === 'append') append(actor, value);
      if (does === 'send') actor.send('lists', to).append(value);
      if (does === 'delay' && actor.state.delayed.push(value) === 1)
        actor.setTimer('flush', actor.nowMs + 20);
      return before;
    },
  },
  ...(hasTransactions && {
    transactions: {
      take(all, steps, declines) {
        const seen = all.map((one, at) =>
          steps[at].does === 'read' ? one.state.list : this.take(one, steps[at]),
        );
        if (declines) throw new Declined('declined');
        return seen;
      },
    },
  }),
});

export default lists;
export const stateMachines = { lists: new URL(import.meta.url) };

export async function openActions(cluster, patient) {
  const actors = await DurableActors.open(cluster, 'lists', lists, patient);
  return {
    /** @returns for each step, the list that it has found */
    async perform({ kind, steps, declines }, options) {
      const ids = steps.map(({ id }) => id);
      if (kind === 'transaction') return await actors.transact(ids, options).take(steps, declines);
      if (kind === 'call') return [await actors.at(ids[0], options).take(steps[0])];
      if (kind === 'get') return [(await actors.get(ids[0], options))?.list ?? []];
      const page = await actors.query('byRound', { prefix: [ids[0].split('/')[0]] }, options);
      return ids.map((id) => page.actors.find((one) => one.id === id)?.state.list ?? []);
    },
  };
}
