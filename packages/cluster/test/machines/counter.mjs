/** Counts commands. `?snapshot=` in its URL says how it saves its state: `generator`, `nothing` or `hole`. */
import { defineStateMachine } from '@quorate/consensus';

const way = new URL(import.meta.url).searchParams.get('snapshot');

export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  const snapshots = {
    async *generator() {
      yield Buffer.from(`${count}`);
      yield Buffer.from(` ${count}`);
    },
    nothing() {},
    hole() {
      const counts = [count, 0, count];
      delete counts[1];
      return { counts };
    },
  };
  return {
    apply: () => ++count,
    query: () => count,
    snapshot: snapshots[way],
    async restore(saved) {
      const parts = [];
      for await (const part of saved) parts.push(part);
      const [one, other] = Buffer.concat(parts).toString().split(' ');
      if (one !== other) throw new Error(`of two moments: ${one} and ${other}`);
      count = Number(one);
    },
  };
});
