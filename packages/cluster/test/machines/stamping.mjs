/** Stores the time and chance, and returns neither. Like many libraries, it keeps the globals when it loads. */
import { randomUUID } from 'node:crypto';
import { defineStateMachine } from '@quorate/consensus';

const [KeptDate, { now }, { random }] = [Date, Date, Math];

export default defineStateMachine({ version: 1 }, () => {
  let stamps = [];
  return {
    apply(command, { timeMs }) {
      if (command === 'id') return randomUUID();
      const date = new KeptDate();
      const isDate = date.constructor === KeptDate && date.constructor === Date;
      stamps.push({
        lagsMs: [now() - Math.floor(timeMs), date - Math.floor(timeMs)],
        isDate,
        drawn: random(),
      });
    },
    query: () => stamps,
    snapshot: () => stamps,
    restore(saved) {
      stamps = saved;
    },
  };
});
