/** An actor needs its own module, because it is loaded inside a node's thread. */
import { defineActor } from 'quorate/core';

export default defineActor<{ greet: string }, string>(() => ({
  receive: (message) => `hello ${message.greet}`, // the return value is the reply to an ask
}));
