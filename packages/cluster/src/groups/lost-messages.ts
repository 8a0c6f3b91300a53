/** A sender forgets a message once the receiver's group has it, so only the remover of that group can report the loss. */

import type { Client } from '@quorate/consensus/client/client';
import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import { effectsVersion } from '@quorate/consensus/format/effects-version';
import type { AdminOperation } from './admin-operation.ts';

/** A removal needs no quorum of the group, so it waits only briefly for the count. */
const countMsMax = 1_000;

/** Queries a group of actors without `version`, which this process need not have opened. */
export function queryActors(client: Client, query: unknown, options: CallOptions): Promise<unknown> {
  if (client.version === undefined) client.callUnder(effectsVersion);
  return client.lastingSession().query(query, options);
}

/** The warning for the removal of a group of actors without `version`, or undefined if no message waits there. */
export async function describeLostMessages(
  name: string,
  client: Client,
  { clock, deadlineMs, signal }: AdminOperation,
): Promise<string | undefined> {
  const timeoutMs = Math.max(1, Math.min(countMsMax, Math.floor((deadlineMs - clock.nowMs()) / 4)));
  const counts = await queryActors(client, ['counts'], { timeoutMs, signal }).catch(() => undefined);
  return describeLoss(name, Object(counts).waitingMessages);
}

/** @param count of the waiting messages, if it is known */
export function describeLoss(name: string, count: number | undefined): string | undefined {
  if (count === 0) return undefined;
  const lost =
    count === undefined ? 'any waiting messages, which could not be counted' : `${count} waiting message(s)`;
  return `durable actors "${name}": removing the group deletes ${lost}. Actors that wait for a reply from it may never get one`;
}
