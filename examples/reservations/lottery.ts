/** Draws the winner of each show's last ticket at a date. */
import { defineRejection, defineStateMachine, NotYet } from 'quorate';

export const Closed = defineRejection('CLOSED');

type Command =
  | { type: 'announce'; show: string; drawAtMs: number }
  | { type: 'enter'; show: string; name: string }
  | { type: 'tick' };
type Query = { winnerOf: string } | { drawBeforeMs: number };
type Times = { nowMs: number; nextDrawMs: number };

export default defineStateMachine<Command, Query, Times, string | null>({ version: 1 }, () => {
  let open = new Map<string, { drawAtMs: number; names: string[] }>();
  let winners = new Map<string, string | null>();
  const nextDrawMs = () => Math.min(...Array.from(open.values(), ({ drawAtMs }) => drawAtMs));

  return {
    apply(command, context) {
      const { timeMs, notify } = context;
      for (const [show, { drawAtMs, names }] of open) {
        if (drawAtMs > timeMs) continue;
        winners.set(show, names[Math.floor(context.random() * names.length)] ?? null);
        open.delete(show);
        notify('winners');
      }
      if (command.type === 'announce' && !open.has(command.show) && !winners.has(command.show)) {
        open.set(command.show, { drawAtMs: command.drawAtMs, names: [] });
        notify('dates');
      } else if (command.type === 'enter') {
        const draw = open.get(command.show);
        if (draw === undefined) throw new Closed(`The lottery for ${command.show} is not open.`);
        draw.names.push(command.name);
      }
      return { nowMs: timeMs, nextDrawMs: nextDrawMs() };
    },
    query(query) {
      if ('drawBeforeMs' in query) return nextDrawMs() < query.drawBeforeMs ? null : new NotYet('dates');
      const winner = winners.get(query.winnerOf);
      return winner === undefined ? new NotYet('winners') : winner;
    },
    snapshot: () => [open, winners],
    restore(saved) {
      [open, winners] = saved as [typeof open, typeof winners];
    },
  };
});
