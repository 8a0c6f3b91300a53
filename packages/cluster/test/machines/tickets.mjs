/** Gives out numbers of its own, and keeps the bytes of each command. It saves itself from its live state. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 3 }, () => {
  let state = { ticket: 0, kept: [] };
  return {
    apply(command, { position }) {
      state.kept.push(command);
      return { ticket: ++state.ticket, position };
    },
    query: () => state.kept.map((text) => text.slice(0, 10)),
    digest: () => state.ticket,
    countFrom(floor) {
      state.ticket = Math.max(state.ticket, floor);
    },
    *snapshot() {
      yield Buffer.from(JSON.stringify(state));
    },
    async restore(saved) {
      const parts = [];
      for await (const part of saved) parts.push(part);
      state = JSON.parse(Buffer.concat(parts).toString());
    },
  };
});
