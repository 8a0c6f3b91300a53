/** A durable actor without `version` that takes calls, plays ping-pong and fans out messages. */
import { defineDurableActor } from '@quorate/services';

/** The two keys under which this module is listed. */
export type Team = 'home' | 'away';

export const fanOutWidth = 10_000;

const player = defineDurableActor({
  state: { count: 0 },
  methods: {
    add: ({ state }): number => ++state.count,
    /** At the end, the actor `score` gets the number of hops. */
    hit({ state, send }, own: Team, other: Team, hops: number, untilMs: number, score: string): void {
      state.count += 1;
      if (Date.now() >= untilMs) send<typeof player>('home', score).finish(hops + 1);
      else
        send<typeof player>(other, hops % 2 === 0 ? 'pong' : 'ping').hit(
          other,
          own,
          hops + 1,
          untilMs,
          score,
        );
    },
    /** After the last reply, the actor `score` gets the number of messages and replies. */
    fanOut({ state, send }, to: Team, score: string): void {
      state.count = 0;
      for (let at = 0; at < fanOutWidth; at++)
        send<typeof player>(to, `fan/${at}`, { reply: 'added', context: score }).add();
    },
    finish({ state }, count: number): void {
      state.count = count;
    },
  },
  replies: {
    added({ state, send }, { ok, context }): void {
      if (ok && ++state.count === fanOutWidth)
        send<typeof player>('home', String(context)).finish(2 * fanOutWidth);
    },
  },
});

export default player;
