/** Decides whether a handler may send its messages. Only the proposer asks, so these rules may change in any release. */
import { CodedError } from '@quorate/core';
import type { Hold, Load, Message } from '../message.ts';
import type { Inbox } from './inbox.ts';
import { stuckLaneMax } from './lanes.ts';
import { bytesOfMessage, loadMax } from './message-queue.ts';

export type InboxLoad = Pick<Inbox, 'busyLoadOf' | 'isReceiverStuck' | 'isLaneFull'>;

/** What a sending definition knows of the messages that wait. */
export interface MailLoad {
  readonly name: string;
  readonly inbox: InboxLoad;
  /** Those of other definitions. Where they are not known, the holds of the outboxes stand for them. */
  readonly inboxes?: ReadonlyMap<string, InboxLoad>;
  readonly outboxes?: ReadonlyMap<string, { readonly holds: readonly Hold[] }>;
  loadFor(to: string): Readonly<Load> | undefined;
}

/**
 * @param outputs what the entries in flight send, by the name of the receiving definition
 * @param factor multiplies the limit. It is 1 for calls and timers, and more for the handler of a message.
 * @throws CodedError ERR_OVERLOADED
 */
export function requireRoomForMessages(
  mail: MailLoad,
  messages: readonly Message[],
  outputs: readonly { readonly messages: ReadonlyMap<string, Load> }[],
  factor: number,
): void {
  for (const message of messages) requireNotHeld(mail, message, factor > 1);
  for (const [to, total] of addLoads(new Map(), messages)) {
    const loads = [mail.loadFor(to), ...outputs.map((output) => output.messages.get(to))];
    const target = to === mail.name ? mail.inbox : mail.inboxes?.get(to);
    if (target !== undefined)
      for (const id of new Set(messages.filter((one) => one.to === to).map(({ toId }) => toId)))
        loads.push(target.busyLoadOf(id));
    for (const load of loads) {
      total.count += load?.count ?? 0;
      total.bytes += load?.bytes ?? 0;
    }
    if (total.count <= factor * loadMax.count && total.bytes <= factor * loadMax.bytes) continue;
    const allowed = `${factor * loadMax.count} messages and ${factor * loadMax.bytes} bytes`;
    throw new CodedError(
      'ERR_OVERLOADED',
      `too many messages are waiting for the actors "${to}"; allowed: ${allowed}`,
      { to },
    );
  }
}

/**
 * Rejecting the handler of a message makes its own lane stuck, so only the higher limit applies to it. Not even that
 * applies if its own actor is full, because two full actors would wait for each other.
 */
function requireNotHeld(mail: MailLoad, { fromId, to, toId, reply }: Message, isForwarded: boolean): void {
  const { inbox, name } = mail;
  if (isForwarded && inbox.isReceiverStuck(fromId)) return;
  const target = to === name ? inbox : mail.inboxes?.get(to);
  const holds = mail.outboxes?.get(to)?.holds ?? [];
  const isHeld = (sender: string): boolean =>
    holds.some(([id, from, isBusy]) => id === toId && from === sender && !(isBusy && isForwarded));
  if (target ? target.isReceiverStuck(toId) : isHeld('')) throw tooManyStuck(to, toId, loadMax);
  if (isForwarded) return;
  if (target ? target.isLaneFull({ from: name, fromId, toId }) : isHeld(fromId))
    throw tooManyStuck(to, toId, stuckLaneMax);
  // A reply is never rejected, so the request for it has to be.
  if (reply === null) return;
  if (inbox.isReceiverStuck(fromId)) throw tooManyStuck(name, fromId, loadMax);
  if (inbox.isLaneFull({ from: to, fromId: toId, toId: fromId }))
    throw tooManyStuck(name, fromId, stuckLaneMax);
}

function tooManyStuck(to: string, id: string, limit: Readonly<Load>): CodedError {
  const senders = limit === loadMax ? 'all senders, or twice that if the actor is only busy' : 'one sender';
  const line =
    `too many messages to ${to} ${JSON.stringify(id)} are stuck; allowed: ${limit.count} messages and ${limit.bytes} bytes ` +
    `from ${senders}. \`quorate actors ${to}\` and the health show why`;
  return new CodedError('ERR_OVERLOADED', line, { to });
}

export function addLoads(loads: Map<string, Load>, messages: readonly Message[]): Map<string, Load> {
  for (const message of messages) {
    const { count = 0, bytes = 0 } = loads.get(message.to) ?? {};
    loads.set(message.to, { count: count + 1, bytes: bytes + bytesOfMessage(message) });
  }
  return loads;
}
