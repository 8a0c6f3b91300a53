/**
 * Sends and handles what passes between an ask and its answer: the items of a stream, and the notices of callers and of the
 * members of pools. These stay within a standalone system.
 */
import { type Attachment, closePorts } from '../attachments.ts';
import type { NodeId } from '../brand.ts';
import { type Envelope, threadKinds } from '../wire/envelope.ts';
import { closePortsIn } from '../wire/parcel.ts';
import { nobody } from './address.ts';
import type { AskTable } from './ask-table.ts';
import type { AskOf } from './callers.ts';
import type { Party } from './death-watch.ts';
import type { Router } from './router.ts';

/** What the exchange needs of an actor. */
interface Callee {
  readonly dispatcher: { memberReady(node: NodeId): void } | undefined;
  abandoned(ask: AskOf, timeoutMs?: number): void;
  itemsRead(ask: AskOf, count: number): void;
}

interface AskExchangeParts {
  readonly node: NodeId;
  readonly asks: AskTable;
  readonly router: Router;
  readonly cells: { working(name: string): readonly Callee[] };
}

export class AskExchange {
  readonly #parts: AskExchangeParts;

  constructor(parts: AskExchangeParts) {
    this.#parts = parts;
  }

  /** Tells `to` that nobody waits for the answer to `ask`. `timeoutMs` is given if that has expired. */
  abandon(to: Party, ask: number, timeoutMs?: number): void {
    this.#send(to.node, [threadKinds.abandoned, to.name, nobody, ask, timeoutMs ?? null]);
  }

  /**
   * @param attachments those with which the item has arrived at a pool
   * @throws CodedError `ERR_VALUE_INVALID`
   */
  sendItem(
    { fromNode, ask }: AskOf,
    from: string,
    number: number,
    item: unknown,
    attachments?: readonly Attachment[],
  ): void {
    this.#send(fromNode, [threadKinds.item, String(number), from, ask, item], attachments);
  }

  reportRead(to: Party, ask: number, count: number): void {
    this.#send(to.node, [threadKinds.itemsRead, to.name, nobody, ask, count]);
  }

  /** A member has the name of its pool. */
  reportReady(pool: Party): void {
    this.#send(pool.node, [threadKinds.memberReady, pool.name, pool.name, 0, null]);
  }

  receive(fromNode: NodeId, envelope: Envelope, attachments?: readonly Attachment[]): void {
    const { 0: kind, 1: to, 2: from, 3: ask, 4: body } = envelope;
    if (kind === threadKinds.item) {
      const onItem = this.#parts.asks.listenerOf(ask, fromNode);
      if (onItem !== undefined) return onItem(Number(to), body, attachments);
      closePorts(attachments);
      // A faulty link may have lost the first notice, or repeated the ask.
      this.abandon({ node: fromNode, name: from }, ask);
      return;
    }
    for (const cell of this.#parts.cells.working(to)) {
      if (kind === threadKinds.abandoned)
        cell.abandoned({ fromNode, ask }, (body as number | null) ?? undefined);
      else if (kind === threadKinds.itemsRead) cell.itemsRead({ fromNode, ask }, body as number);
      else cell.dispatcher?.memberReady(fromNode);
    }
  }

  #send(to: NodeId, envelope: Envelope, attachments?: readonly Attachment[]): void {
    const { node, router } = this.#parts;
    if (to === node) this.receive(node, envelope, attachments);
    else if (router.isThread(to)) router.post(to, envelope);
    else closePortsIn(envelope[4]);
  }
}
