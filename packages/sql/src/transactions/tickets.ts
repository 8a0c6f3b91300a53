/** The replicated queue of a database's writers. While a transaction's ticket is first, only its commit changes pages. */
import type { Ticket } from '@quorate/consensus/state/pages/page-format';

export type TicketCommand =
  /** For a ticket that is already in the queue, this is a renewal. */
  | { readonly op: 'join'; readonly ticket: string; readonly isShared: boolean }
  | { readonly op: 'renew' | 'leave'; readonly ticket: string };

/**
 * A ticket is removed once another has been renewed so often since its own last renewal. Callers await each renewal before
 * the next, so an election or a long command does not count against anyone.
 */
const missedRenewalsMax = 5;
/** The tickets have to fit into the head of a snapshot. Further callers compete for the last place. */
const ticketsMax = 2_000;

export function ticketsAfter(
  tickets: readonly Ticket[],
  command: TicketCommand,
  { position, timeMs }: NonNullable<Ticket['turn']>,
): readonly Ticket[] {
  const queue = changed(tickets, command, position);
  const [first] = queue;
  return first === undefined || first.turn ? queue : queue.with(0, { ...first, turn: { position, timeMs } });
}

function changed(tickets: readonly Ticket[], command: TicketCommand, position: number): readonly Ticket[] {
  const own = tickets.find(({ id }) => id === command.ticket);
  if (command.op === 'leave') return tickets.filter((one) => one !== own);
  if (own === undefined) {
    if (command.op !== 'join') return tickets;
    const added = { id: command.ticket, isShared: command.isShared, renewals: [position] };
    return [...tickets.slice(0, ticketsMax - 1), added];
  }
  const silentSince = own.renewals[missedRenewalsMax - 1] ?? 0;
  const renewals = [position, ...own.renewals].slice(0, missedRenewalsMax);
  return tickets
    .map((one) => (one === own ? { ...own, renewals } : one))
    .filter(({ renewals: [last = 0] }) => last > silentSince);
}

export function isRenewal(command: unknown): boolean {
  return (command as Partial<TicketCommand>).op === 'renew';
}
