/** Tests list it as `left` and `right`. Each payment leaves a trace in every part of the data, and each has to count once. */
import { collection, defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { paid: 0, received: [], confirmed: [], reported: [], untimed: 0, timed: 0 },
  collections: { ledger: collection(), papers: collection() },
  tasks: { report: new URL('../../actors/job-id.mjs', import.meta.url) },
  timers: {
    tally({ state }) {
      state.timed += state.untimed;
      state.untimed = 0;
    },
  },
  methods: {
    pay({ id, state, collections, nowMs, send, enqueue, setTimer }) {
      const number = ++state.paid;
      collections.ledger.set(number, `payment ${number}`);
      send('right', id, { reply: 'confirm', context: number }).receive(number);
      enqueue('report', number, { reply: 'report', context: number });
      state.untimed += 1;
      setTimer('tally', nowMs + 1_500);
      return number;
    },
    receive: ({ state }, number) => void state.received.push(number),
    file({ collections }, count, text) {
      for (let at = 0; at < count; at++) collections.papers.set(at, text);
    },
    shred: ({ collections }) => collections.papers.clear(),
    papers: ({ collections }) => collections.papers.size,
  },
  replies: {
    confirm: ({ state }, { ok, context }) => void state.confirmed.push(ok && context),
    report: ({ state }, { ok, context }) => void state.reported.push(ok && context),
  },
});
