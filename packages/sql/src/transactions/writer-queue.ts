/** The replica's half of transactions: decides who may write, and passes the holder's statements to its draft. */

import type { Ticket } from '@quorate/consensus/state/pages/page-format';
import { type CommandContext, NotYet } from '@quorate/consensus/state-machine';
import { invariant } from '@quorate/core';
import { checkWriterQuery } from '../database-shapes.ts';
import type { Write } from '../database-statements.ts';
import { checkedValue, digestWith } from '../engine/values.ts';
import { Cursor } from '../side/cursor.ts';
import { errorOf } from '../side/failure.ts';
import type { SqlState } from '../sql-state.ts';
import type { StepQuery } from './draft.ts';
import { Drafts } from './drafts.ts';
import { type TicketCommand, ticketsAfter } from './tickets.ts';

export type WriterQuery = StepQuery | { readonly op: 'turn'; readonly ticket: string };

type Change = (write: Write, context: CommandContext) => unknown;

export class WriterQueue {
  readonly #state: SqlState;
  readonly #change: Change;
  readonly #drafts: Drafts;

  constructor(state: SqlState, change: Change) {
    this.#state = state;
    this.#change = change;
    this.#drafts = new Drafts(state);
  }

  digest(): number {
    const { marks, tickets } = this.#state.pages;
    return tickets.length === 0 ? marks.digest : digestWith(marks.digest, JSON.stringify(tickets));
  }

  apply(command: Write | TicketCommand, context: CommandContext): unknown {
    const holder = this.#state.pages.tickets[0];
    if (!('op' in command)) {
      // A caller of version 1 cannot wait, so the open transaction fails. The next one has not read anything yet.
      if (holder?.isShared === false) this.#update({ op: 'leave', ticket: holder.id }, context);
      return this.#change(command, context);
    }
    if (command.op === 'write') return holder?.isShared === false ? 'busy' : this.#change(command, context);
    if (command.op !== 'commit') return this.#update(command, context);
    const turn = this.requireTurn(command);
    this.#update({ op: 'leave', ticket: command.ticket }, context);
    return this.#change(command, { ...context, ...turn });
  }

  query(query: WriterQuery): unknown {
    checkWriterQuery(query);
    const { pages, home } = this.#state;
    const [holder] = pages.tickets;
    if (query.op === 'turn')
      return holder?.id === query.ticket ? holder.turn?.position : new NotYet(query.ticket);
    invariant(home.side !== undefined, 'a replica that answers queries has side threads');
    const [{ position, timeMs }, { digest, level }] = [this.requireTurn(query), pages.marks];
    if (query.op === 'step') return this.#drafts.step(home.side, query, { position, timeMs, digest, level });
    const [text, ...values] = query.statement;
    const read = {
      text,
      values: values.map(checkedValue),
      writes: query.writes,
      timeMs,
      level,
      seed: [timeMs, position, digest],
    };
    return new Cursor(home.side, 'stream', read, pages.image()).name;
  }

  requireTurn({ ticket, turn }: Pick<StepQuery, 'ticket' | 'turn'>): NonNullable<Ticket['turn']> {
    const holder = this.#state.pages.tickets[0];
    if (holder?.id === ticket && holder.turn?.position === turn) return holder.turn;
    const line =
      'the transaction has lost its turn, and was rolled back: its process was silent while others waited, or one with an earlier release has written';
    throw errorOf({ code: 'SQLITE_BUSY', message: line });
  }

  #update(command: TicketCommand, context: CommandContext): number {
    const { pages } = this.#state;
    const [former] = pages.tickets;
    pages.tickets = ticketsAfter(pages.tickets, command, context);
    const [holder] = pages.tickets;
    if (holder?.id !== former?.id) {
      this.#drafts.endTurn();
      if (holder !== undefined) context.notify(holder.id);
    }
    return holder?.id === command.ticket ? (holder.turn?.position ?? 0) : 0;
  }
}
