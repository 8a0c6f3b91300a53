/**
 * Moves messages from an outbox of one group to the inbox of another, exactly once. As in `relay.ts`, the receiver skips
 * the numbers that it has seen, so a courier may crash between any two steps, and several may run at once.
 */
import type { CallOptions } from '@quorate/consensus';
import { type Clock, encodableText, hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { repeat } from '../../client/repeat.ts';
import { type ActorGroup, errorLengthMax, actorCommandKind as kind, type OutgoingPage } from '../message.ts';

const fullInboxPauseMs = 100;
/** Deliveries share a confirmation, whose write would otherwise delay the next message of a conversation. */
const confirmAfterMs = 100;

export interface Route {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly from: string;
  readonly to: string;
  readonly source: ActorGroup;
  /** See `Duty.name`. */
  readonly by: string;
  /** Waits for messages that this courier should deliver. */
  pageAfter(delivered: number): Promise<OutgoingPage>;
  /** @returns true if the receiver has all these messages */
  deliver(page: OutgoingPage): Promise<unknown>;
  warn(message: string): void;
}

/** A state does not know the name of its group, so whoever opens it first records the name. */
export async function identify(
  names: { nonce(): string },
  name: string,
  group: ActorGroup,
  options: CallOptions,
): Promise<void> {
  if ((await group.query(['name'], options)) === '')
    await group.propose([kind.identify, name, names.nonce()], options);
}

/** Runs until the signal aborts or the sending group is removed. It never rejects. */
export function keepCarrying(route: Route): Promise<void> {
  const { clock, signal, warn, from, to, source } = route;
  let delivered = 0;
  let isConfirming = false;
  let rows: OutgoingPage[1] = [];
  /** The next page does not wait for these commands. */
  const tellSource = (command: unknown): void =>
    void repeat({ clock, signal, warn }, () => source.propose(command, { signal }).then(() => 'done'));
  const confirmSoon = async (): Promise<void> => {
    isConfirming = true;
    await pause(clock, confirmAfterMs, signal);
    isConfirming = false;
    tellSource([kind.confirm, to, delivered, route.by]);
  };
  const report = (error: unknown): void => {
    if (rows[0] === undefined) return;
    const [number, [fromId, , toId, , handler]] = rows[0];
    const reason = encodableText(messageOf(error), errorLengthMax);
    tellSource([kind.reportFailure, to, number, reason]);
    warn(
      `durable actors "${from}": message ${number} from ${JSON.stringify(fromId)} to ${JSON.stringify(handler)} of ${to} ${JSON.stringify(toId)} ` +
        `cannot be delivered, and is retried. Check that stateMachines lists "${to}" as a durable actor without version: ${reason}`,
    );
  };
  return repeat({ clock, signal, warn, report }, async () => {
    const failed = rows[0]?.[0];
    rows = [];
    const page = await route.pageAfter(delivered);
    // The message that failed is gone, so a further failure deserves a new report.
    if (failed !== undefined && failed !== page[1][0]?.[0]) return;
    rows = page[1];
    if ((await route.deliver(page).catch(unlessRemoved)) !== true)
      return pause(clock, fullInboxPauseMs, signal);
    delivered = rows.at(-1)?.[0] ?? delivered;
    rows = [];
    if (!isConfirming) void confirmSoon();
  });
}

/** The removal of a receiver must not end its courier: the next attempt creates the group again. */
export function unlessRemoved(error: unknown): undefined {
  if (!hasCode(error, 'ERR_NOT_FOUND')) throw error;
}
