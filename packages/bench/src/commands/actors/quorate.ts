/** Quorate's actors: a system of one node, to which the app's thread sends. */
import { ActorSystem } from '@quorate/core';
import type { Numbered } from './counter.ts';
import { answerMsMax, type Library } from './library.ts';

const actorUrl = new URL('./quorate-actor.js', import.meta.url);
const inTime = { timeoutMs: answerMsMax };

export const quorate: Library = {
  name: 'Quorate',
  async start(outstanding) {
    const system = await ActorSystem.start({ nodes: ['a'] });
    let spawned = 0;
    const spawn = () =>
      system.spawn<Numbered | 'stop', number>(`a/counter${spawned++}`, actorUrl, {
        mailbox: { capacity: outstanding },
      });
    const first = await spawn().catch(async (error: unknown) => {
      await system.stop();
      throw error;
    });
    return {
      ask: (message) => first.ask(message, inTime),
      tell: (message) => first.tell(message),
      async spawn() {
        const actor = await spawn();
        return { ask: (message) => actor.ask(message, inTime), stop: () => actor.tell('stop') };
      },
      stop: () => system.stop(),
    };
  },
};
