/** One definition in rows, for a tool that lacks its code. Its commands are `dropMessage`, `changeIndexes` and `repair`. */
import type { RowBatch, RowChange, RowHost, RowKind } from '@quorate/cluster/store/format/actor-rows';
import { optionInvalid } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { checkedIndexChange } from '../../indexes/index-change.ts';
import { type ActorQuery, actorCommandKind, type Repair, turnMs } from '../../message.ts';
import { droppedText, errorBody, repliesTo } from '../../replicated/message-queue.ts';
import { bytesFrom, textKey } from '../../replicated/pages/bytes.ts';
import { checkedRepair } from '../../replicated/repair.ts';
import { Request } from '../request.ts';
import { postOf } from '../row-format.ts';
import { RowQueries } from './row-queries.ts';

const commitAgainMs = 20;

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
    const isDone = await this.#perform(command as readonly unknown[], deadlineMs);
    return () => isDone;
  }

  #perform(command: readonly unknown[], deadlineMs: number): Promise<boolean> {
    switch (command[0]) {
      case actorCommandKind.changeIndexes:
        return this.#queries.changeIndexes(checkedIndexChange(command[1]), { deadlineMs });
      case actorCommandKind.dropMessage:
        return this.#drop(command[1] as number, deadlineMs);
      case actorCommandKind.repair:
        return this.#repair(checkedRepair(command), deadlineMs);
      default:
        throw optionInvalid('command', command[0], 'a command that needs no code of the app');
    }
  }

  /** It changes the receiver's version, which voids a round that has loaded the message. */
  async #drop(number: number, deadlineMs: number): Promise<boolean> {
    for (; ; await pause(this.#host.clock, commitAgainMs, this.#host.ended)) {
      const [message] = await this.#queries.messagesAfter(number - 1, {}, { deadlineMs });
      if (message?.number !== number) return false;
      const id = textKey(message.toId);
      const receiver = await this.#queries.reads.stored.add({ id }, { deadlineMs });
      const { version: base = 0, tag = 0, migrations = 0 } = receiver?.row ?? {};
      const change = {
        id,
        base,
        tag,
        migrations,
        timers: undefined,
        state: undefined,
        isRemoved: receiver === null,
      };
      const replies = repliesTo(message, errorBody(droppedText, 'ERR_ABORTED'));
      const sent = replies.map((reply) => ({ id, ...postOf({ ...reply, from: message.to }) }));
      if (await this.#commit(change, { taken: [{ id, number }], sent }, deadlineMs)) return true;
    }
  }

  async #repair([name, revision, bytes, migrations, tag]: Repair, deadlineMs: number): Promise<boolean> {
    const id = textKey(name);
    const state = bytes === null ? undefined : bytesFrom(bytes);
    const isRemoved = state === undefined;
    const contents = isRemoved ? { dropped: [{ id }], wakes: [{ id, due: null }] } : {};
    for (; ; await pause(this.#host.clock, commitAgainMs, this.#host.ended)) {
      const row = (await this.#queries.reads.stored.add({ id }, { deadlineMs }))?.row;
      if ((row?.revision ?? 0) !== revision) return false;
      const change = { id, base: row?.version ?? 0, tag, migrations, timers: undefined, state, isRemoved };
      if (await this.#commit(change, contents, deadlineMs)) return true;
    }
  }

  /** @returns whether it has counted */
  #commit(change: RowChange, contents: Partial<RowBatch>, deadlineMs: number): Promise<boolean> {
    const request = new Request<boolean>(this.#host, deadlineMs, () => undefined);
    request.awaits = 'commit';
    const batch = {
      kind: this.#kind,
      turnMs,
      agreedMs: 0,
      nowMs: this.#host.stamp().ms,
      defaults: [],
      changes: [change],
      keys: [],
      wakes: [],
      // A lost attempt has taken a place in the actor's queue, so a busy actor makes way for the next.
      passed: [change.id],
      held: [],
      ...contents,
    };
    this.#host.rows
      .commit(batch)
      .then((lost) => request.resolve(lost.length === 0), request.reject.bind(request));
    return request.promise;
  }
}
