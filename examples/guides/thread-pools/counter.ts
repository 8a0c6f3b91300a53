/**
 * An actor that counts words. Its state is created by the factory, so a restart resets it. State that
 * must survive belongs in a replicated state machine.
 */
import { defineActor } from 'quorate/core';

export type CounterMessage = { readonly type: 'count'; readonly line: string } | { readonly type: 'total' };

export default defineActor<CounterMessage, number>((context) => {
  let total = 0;
  context.log.info(`${context.self.address} counts`);
  return {
    receive(message) {
      if (message.type === 'count') {
        // A deliberate bug: empty lines are not handled. Supervision restarts the actor.
        const words = message.line.match(/\S+/g) as RegExpMatchArray;
        total += words.length;
      }
      return total;
    },
  };
});
