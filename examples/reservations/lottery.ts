/** Draws the winner of each show's last ticket at a date. */
import { byType, type CommandContext, defineRejection, defineStateMachine, NotYet } from 'quorate';

export const Closed = defineRejection('CLOSED');

export default defineStateMachine({ version: 1 }, () => {
  let open = new Map<string, { drawAtMs: number; names: string[] }>();
  let winners = new Map<string, string | null>();
  const nextDrawMs = () => Math.min(...Array.from(open.values(), ({ drawAtMs }) => drawAtMs));

  function drawWhatIsDue(context: CommandContext): void {
    for (const [show, { drawAtMs, names }] of open) {
      if (drawAtMs > context.timeMs) continue;
      winners.set(show, names[Math.floor(context.random() * names.length)] ?? null);
      open.delete(show);
      context.notify('winners');
    }
  }

  return {
    apply: byType({
      announce({ show, drawAtMs }: { show: string; drawAtMs: number }, context) {
        drawWhatIsDue(context);
        if (open.has(show) || winners.has(show)) return;
        open.set(show, { drawAtMs, names: [] });
        context.notify('dates');
      },
      enter({ show, name }: { show: string; name: string }, context) {
        drawWhatIsDue(context);
        const draw = open.get(show);
        if (draw === undefined) throw new Closed(`The lottery for ${show} is not open.`);
        draw.names.push(name);
      },
      tick(_, context) {
        drawWhatIsDue(context);
        return { nowMs: context.timeMs, nextDrawMs: nextDrawMs() };
      },
    }),
    query: byType({
      winner: ({ show }: { show: string }) => (winners.has(show) ? winners.get(show) : new NotYet('winners')),
      drawBefore: ({ timeMs }: { timeMs: number }) => (nextDrawMs() < timeMs ? null : new NotYet('dates')),
    }),
    snapshot: () => [open, winners],
    restore(saved) {
      [open, winners] = saved as [typeof open, typeof winners];
    },
  };
});
