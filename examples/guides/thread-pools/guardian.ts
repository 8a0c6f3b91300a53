/** An actor that watches actors on any node, and records which of them have ended and why. */
import { defineActor, type Signal } from 'quorate/core';

export type GuardianMessage =
  /** Starts watching the actor at this address. */
  | { readonly type: 'guard'; readonly address: string }
  /** Answered when the next watched actor ends. */
  | { readonly type: 'await-end' };

export interface End {
  readonly address: string;
  readonly reason: string;
  /** With `node-down`: the incarnation of the node. */
  readonly incarnation?: number;
}

export default defineActor<GuardianMessage, End | undefined>((context) => {
  const unheard: End[] = [];
  const waiting: ((end: End) => void)[] = [];
  return {
    receive(message) {
      if (message.type === 'guard') {
        context.watch(context.actor(message.address));
        return undefined;
      }
      // Returning a promise defers the answer, while the actor keeps handling other messages.
      return unheard.shift() ?? new Promise<End>((resolve) => waiting.push(resolve));
    },
    signal(signal: Signal) {
      if (signal.type !== 'terminated') return;
      const { address, reason, incarnation } = signal;
      const end = incarnation === undefined ? { address, reason } : { address, reason, incarnation };
      const tell = waiting.shift();
      if (tell === undefined) unheard.push(end);
      else tell(end);
    },
  };
});
