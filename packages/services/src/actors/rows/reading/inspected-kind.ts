/** One definition in rows, for a tool that lacks its code. The only command is `dropMessage`. */
import type { RowHost, RowKind, ShownRow } from '@quorate/consensus/internal';
import { pause } from '@quorate/core/internal';
import { type ActorQuery, turnMs, type WaitingMessage } from '../../message.ts';
import { droppedText, errorBody, repliesTo } from '../../replicated/message-queue.ts';
import { textKey } from '../../replicated/pages/bytes.ts';
import { Request } from '../request.ts';
import { postOf } from '../row-format.ts';
import { RowQueries } from './row-queries.ts';

const dropAgainMs = 20;

export class InspectedKind implements Pick<RowKind, 'propose' | 'query'> {
  readonly #host: RowHost;
  readonly #kind: number;
  readonly #queries: RowQueries;

  constructor(host: RowHost, kind: number) {
    this.#host = host;
    this.#kind = kind;
    this.#queries = new RowQueries({ host, kind });
  }

  query(query: unknown, deadlineMs: number, signal?: AbortSignal): Promise<unknown> {
    return this.#queries.answer(query as ActorQuery, { deadlineMs, signal });
  }

  async propose(command: unknown, _bytes: number, deadlineMs: number): Promise<() => boolean> {
    const [, number] = command as readonly [unknown, number];
    for (; ; await pause(this.#host.clock, dropAgainMs, this.#host.ended)) {
      const [message] = await this.#queries.messagesAfter(number - 1, {}, { deadlineMs });
      if (message?.number !== number) return () => false;
      const receiver = await this.#queries.reads.stored.add({ id: textKey(message.toId) }, { deadlineMs });
      const request = new Request<boolean>(this.#host, deadlineMs, () => undefined);
      request.awaits = 'commit';
      this.#drop(message, receiver).then(request.resolve.bind(request), request.reject.bind(request));
      if (await request.promise) return () => true;
    }
  }

  /** It changes the receiver's version, which voids a round that has loaded the message. @returns whether it has counted */
  async #drop(message: WaitingMessage, receiver: ShownRow | null): Promise<boolean> {
    const { version: base = 0, tag = 0, migrations = 0 } = receiver?.row ?? {};
    const id = textKey(message.toId);
    const replies = repliesTo(message, errorBody(droppedText, 'ERR_ABORTED'));
    const lost = await this.#host.rows.commit({
      kind: this.#kind,
      turnMs,
      agreedMs: 0,
      nowMs: this.#host.stamp().ms,
      defaults: [],
      changes: [
        { id, base, tag, migrations, timers: undefined, state: undefined, isRemoved: receiver === null },
      ],
      keys: [],
      wakes: [],
      taken: [{ id, number: message.number }],
      sent: replies.map((reply) => ({ id, ...postOf({ ...reply, from: message.to }) })),
      // A lost attempt has taken a place in the actor's queue, so a busy receiver makes way for the next.
      passed: [id],
      held: [],
    });
    return lost.length === 0;
  }
}
