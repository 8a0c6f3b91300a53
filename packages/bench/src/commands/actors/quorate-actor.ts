/** The counter as an actor. */
import { defineActor } from '@quorate/core';
import { type Numbered, newCounter } from './counter.ts';

export default defineActor<Numbered | 'stop', unknown>((context) => {
  const count = newCounter();
  return { receive: (message) => (message === 'stop' ? context.stop() : count(message)) };
});
