/** The client of the rows in the node's own thread. */

import { Traffic } from '@quorate/consensus/client/traffic';
import type { ActorContext } from '@quorate/core';
import { RowClient, type RowClientParts } from './row-client.ts';

/** It sends to the node's actor like the app, so deadlines and signals work alike. Its calls are in no metrics. */
export function clientOnNode(
  { clock, self }: ActorContext,
  stopped: AbortSignal,
  keys: () => readonly string[],
  openWithinMs: number,
): RowClient {
  return new RowClient({
    clock,
    stopped,
    traffic: new Traffic(clock),
    openWithinMs,
    actor: self as RowClientParts['actor'],
    node: { isOpen: () => true, outageOf: () => undefined },
    modules: { keys, resolve: (key) => (keys().includes(key) ? { supply: () => undefined } : undefined) },
    outages: () => [],
  });
}
