/** Messages between actors, and a queue of them that knows its size. */
import { flag, integer, list, optional, text, tuple } from '@quorate/core';
import { bytesOf, ownCopyOf, toStored } from '../../format/value.ts';
import { nameSchema, valueSchema } from '../../state/queue/queued-job.ts';
import {
  type Load,
  type Message,
  type MessageRow,
  messageKind,
  type ReplyBody,
  type ReplyTo,
} from '../message.ts';
import { packFields, unpackFields } from './pages/rows.ts';
import type { Followed, Numbered, Shelves, ValueFormat } from './pages/shelves.ts';

/** What may wait for one definition. It decides the results of commands, so it changes only with `newestEffectsVersion`. */
export const loadMax: Readonly<Load> = { count: 100_000, bytes: 256 * 2 ** 20 };

export const noLoad: Readonly<Load> = { count: 0, bytes: 0 };

export function reaches(load: Readonly<Load>, limit: Readonly<Load>): boolean {
  return load.count >= limit.count || load.bytes >= limit.bytes;
}

export const messageFormat = {
  bytesOf: bytesOfMessage,
  pack: (message) => packFields([...rowOf(message), message.from]),
  unpack(row) {
    const fields = unpackFields(row);
    return messageFrom(fields.pop() as string, fields as unknown as MessageRow);
  },
} satisfies ValueFormat<Message>;

export class MessageQueue {
  readonly load: Load;
  readonly #byNumber: Numbered<Message>;

  /** @param name identifies the queue on the shelves */
  constructor(shelves: Shelves, name: string) {
    this.load = shelves.tally(name, { count: 0, bytes: 0 });
    this.#byNumber = shelves.numbered(name, messageFormat);
  }

  get numbered(): Followed<Message> {
    return this.#byNumber;
  }

  has(number: number): boolean {
    return this.#byNumber.has(number);
  }

  get(number: number): Message | undefined {
    return this.#byNumber.get(number);
  }

  get firstNumber(): number | undefined {
    return this.#byNumber.first()?.[0];
  }

  /** See `Numbered`. */
  range(from?: number, to?: number): Iterable<[number, Message]> {
    return this.#byNumber.range(from, to);
  }

  add(number: number, message: Message): void {
    this.#byNumber.set(number, message);
    this.load.count += 1;
    this.load.bytes += bytesOfMessage(message);
  }

  /** The message has to be in the queue. */
  take(number: number): Message {
    const message = this.get(number) as Message;
    this.#byNumber.delete(number);
    this.load.count -= 1;
    this.load.bytes -= bytesOfMessage(message);
    return message;
  }
}

/** An upper bound for its row. A character takes at most three bytes. */
export function bytesOfMessage({ fromId, to, toId, handler, body, reply, context }: Message): number {
  const characters = fromId.length + to.length + toId.length + handler.length + (reply?.length ?? 0);
  return 40 + 3 * characters + bytesOf(body) + bytesOf(context);
}

/** The reply to a message, or none if its sender has not asked for one. */
export function repliesTo(message: Message, [kind, body]: ReplyBody): Message[] {
  const { from: to, fromId: toId, toId: fromId, reply: handler, context, request } = message;
  return handler === null
    ? []
    : [{ from: '', fromId, to, toId, kind, handler, body, reply: null, context, request }];
}

/** The message for the actor that awaits a job. */
export function outcomeOfJob(
  job: number,
  to: string,
  [id, handler, context]: readonly [id: string, ...ReplyTo],
  [kind, body]: ReplyBody,
): Message {
  return messageFrom('', [`${job}`, to, id, kind, handler, body, null, context, 0]);
}

export const droppedText = 'an operator has dropped the message';

export function errorBody(message: string, code: string | number | null, details: unknown = null): ReplyBody {
  const error = { message, ...(code === null ? {} : { code }), ...(details === null ? {} : { details }) };
  return [messageKind.error, ownCopyOf(toStored(error))];
}

export function rowOf({
  fromId,
  to,
  toId,
  kind,
  handler,
  body,
  reply,
  context,
  request,
}: Message): MessageRow {
  return [fromId, to, toId, kind, handler, body, reply, context, request];
}

export function messageFrom(from: string, row: MessageRow): Message {
  const {
    0: fromId,
    1: to,
    2: toId,
    3: kind,
    4: handler,
    5: body,
    6: reply = null,
    7: context,
    8: request,
  } = row;
  return {
    from,
    fromId,
    to,
    toId,
    kind,
    handler,
    body: ownCopyOf(body),
    reply,
    context: ownCopyOf(context),
    request,
  };
}

const idSchema = text(1_024);
const kindSchema = integer(messageKind.call, messageKind.error);
const rowSchema = tuple(
  idSchema,
  nameSchema,
  idSchema,
  kindSchema,
  nameSchema,
  valueSchema,
  optional(nameSchema),
  valueSchema,
  integer(),
);
export const numberedRowsSchema = list(tuple(integer(1), rowSchema), loadMax.count);
export const holdsSchema = list(tuple(idSchema, idSchema, flag), loadMax.count);
export const replyBodySchema = tuple(integer(messageKind.value, messageKind.error), valueSchema);
