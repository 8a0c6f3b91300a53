/** Shows the actors of one definition as they are stored, and drops messages. It needs no code of the app. */
import type { CallOptions } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { entryOf } from '../actors/caller/entries.ts';
import {
  type ActorCounts,
  type ActorGroup,
  type ActorQuery,
  actorCommandKind,
  decoded,
  type EntryPage,
  type InspectedActor,
  type ListedActor,
  type MessageFilter,
  messageKind,
  type WaitingMessage,
} from '../actors/message.ts';
import { boundsOf, type CollectionKey } from '../actors/replicated/pages/collection-keys.ts';
import { restAfter } from '../actors/writes.ts';
import { checkName } from '../limits.ts';

export interface ShownActor extends Omit<InspectedActor, 'state'> {
  readonly state: unknown;
}

export interface ShownMessage extends Omit<WaitingMessage, 'kind' | 'body' | 'context' | 'request'> {
  readonly kind: 'call' | 'reply';
  /** What the handler gets after its first parameter. */
  readonly args: readonly unknown[];
}

export interface FirstItems<Item> {
  readonly items: readonly Item[];
  readonly hasMore: boolean;
}

export class ActorInspector {
  readonly #name: string;
  readonly #group: ActorGroup;
  readonly #limits: CallOptions;

  /** @param limits apply to each call */
  constructor(name: string, group: ActorGroup, limits: CallOptions) {
    this.#name = name;
    this.#group = group;
    this.#limits = limits;
  }

  counts(): Promise<ActorCounts> {
    return this.#query(['counts']);
  }

  async actor(id: string): Promise<ShownActor | undefined> {
    checkName('id', id);
    const actor = await this.#query<InspectedActor | null>(['inspect', id]);
    return actor === null ? undefined : { ...actor, state: decoded(actor.state) };
  }

  /** @param after an id with that prefix */
  async actors(
    prefix: string,
    limit: number,
    after?: string,
  ): Promise<FirstItems<{ id: string; state: unknown }>> {
    checkName('prefix', prefix, 0);
    const { items, hasMore } = await this.#first<ListedActor>(limit, (last) => {
      const id = last?.[0] ?? after;
      return this.#query(['list', prefix, id === undefined ? prefix : `${id}\0`]);
    });
    return { items: items.map(([id, state]) => ({ id, state: decoded(state) })), hasMore };
  }

  async entries(
    id: string,
    name: string,
    limit: number,
    isReverse: boolean,
  ): Promise<FirstItems<{ key: CollectionKey; value: unknown }>> {
    const all = boundsOf(undefined, undefined);
    const { items, hasMore } = await this.#first<EntryPage[0][number]>(limit, async (last) => {
      const rest = last === undefined ? all : restAfter(last[0], ...all, isReverse);
      return (await this.#query<EntryPage>(['entries', id, name, ...rest, isReverse, limit + 1]))[0];
    });
    return { items: items.map(entryOf).map(([key, value]) => ({ key, value })), hasMore };
  }

  /** The stuck ones come first, because any number of others may wait behind them. */
  async messages(limit: number, id?: string): Promise<FirstItems<ShownMessage>> {
    const read = (filter: MessageFilter) =>
      this.#first<WaitingMessage>(limit, (last) =>
        this.#query(['messages', last?.number ?? 0, { ...filter, ...(id && { id }) }]),
      );
    const [stuck, all] = await Promise.all([read({ isStuck: true }), read({})]);
    const byNumber = new Map([...stuck.items, ...all.items].map((message) => [message.number, message]));
    return { items: [...byNumber.values()].slice(0, limit).map(shown), hasMore: all.hasMore };
  }

  /** @returns the message that was dropped. @throws CodedError ERR_NOT_FOUND */
  async drop(number: number): Promise<ShownMessage> {
    // Looking first also keeps the command out of the log of a definition with `version`, which has no messages.
    const [message] = await this.#query<WaitingMessage[]>(['messages', number - 1]);
    if (
      message?.number === number &&
      (await this.#group.propose([actorCommandKind.dropMessage, number], this.#limits))
    )
      return shown(message);
    const line = `no message ${number} is waiting in ${this.#name}: it may have been delivered or dropped already`;
    throw new CodedError('ERR_NOT_FOUND', line, { name: this.#name, number });
  }

  async #first<Item>(
    limit: number,
    pageAfter: (last: Item | undefined) => Promise<readonly Item[]>,
  ): Promise<FirstItems<Item>> {
    const items: Item[] = [];
    while (items.length <= limit) {
      const page = await pageAfter(items.at(-1));
      if (page.length === 0) break;
      items.push(...page);
    }
    return { items: items.slice(0, limit), hasMore: items.length > limit };
  }

  #query<Answer>(query: ActorQuery): Promise<Answer> {
    return this.#group.query(query, this.#limits) as Promise<Answer>;
  }
}

function shown({ kind, body, context, request: _, ...rest }: WaitingMessage): ShownMessage {
  if (kind === messageKind.call) return { ...rest, kind: 'call', args: decoded<unknown[]>(body) ?? [] };
  const outcome =
    kind === messageKind.value ? { ok: true, value: decoded(body) } : { ok: false, error: decoded(body) };
  return {
    ...rest,
    kind: 'reply',
    args: [{ ...outcome, ...(context !== null && { context: decoded(context) }) }],
  };
}
