/** Asks the actor of a node until it answers, because it may not be open yet, and a link with faults loses messages. */

import { nodeActorName } from '@quorate/consensus/format/names';
import { type ActorSystem, hasCode, type NodeId } from '@quorate/core';
import { retry, shortageIn } from '@quorate/core/internal';

export interface Asking {
  readonly system: Pick<ActorSystem, 'local'>;
  readonly retryAfterMs: number;
  readonly stopped: AbortSignal;
}

/** The errors of an ask that say nothing about the module. */
const unansweredCodes = ['ERR_ASK_TIMEOUT', 'ERR_DEAD_LETTER', 'ERR_STOPPED', 'ERR_OVERLOADED'] as const;
const pauseMs = 20;

/** A node whose actor has failed for lack of descriptors is restarted. */
function isUnanswered(error: unknown): boolean {
  if (hasCode(error, 'ERR_ACTOR_FAILED')) return shortageIn(error) !== undefined;
  return unansweredCodes.some((code) => hasCode(error, code));
}

export function askNode(
  { system, retryAfterMs, stopped }: Asking,
  node: NodeId,
  message: unknown,
  isWanted: () => boolean,
): Promise<unknown> {
  const { local } = system;
  return retry(
    { clock: local.clock, backoff: [pauseMs, retryAfterMs], signal: stopped },
    // Longer each time, or no answer would arrive over a link that is slower than the timeout.
    (waitMs) => local.ref(`${node}/${nodeActorName}`).ask(message, { timeoutMs: retryAfterMs + 10 * waitMs }),
    (error) => isUnanswered(error) && !stopped.aborted && isWanted(),
  );
}
