/** Handler threads whose answers arrive when the time that the handlers have spent has passed. */
import type { Exchange, HandlerThreads } from '@quorate/consensus/handlers/handler-pool';
import {
  type HandlerServer,
  handlerServerKey,
  slowHandlerMs,
} from '@quorate/consensus/handlers/handler-thread';
import type { Clock } from '@quorate/core';

export class ScriptedThreads implements HandlerThreads {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #server: HandlerServer;
  readonly #spentMs: () => number;

  /** @param spentMs the time that all handlers have spent so far */
  constructor(clock: Pick<Clock, 'after'>, definition: object, spentMs: () => number) {
    this.#clock = clock;
    this.#server = (definition as { [handlerServerKey](): HandlerServer })[handlerServerKey]();
    this.#spentMs = spentMs;
  }

  readonly warm = () => undefined;
  readonly loadAhead = () => undefined;
  readonly isLoading = () => false;
  readonly admitsSlow = () => true;

  run(exchange: Exchange): void {
    const beforeMs = this.#spentMs();
    const nowMs = () => this.#spentMs() - beforeMs;
    const marks: { task: number; handler: number; atMs: number }[] = [];
    const send = (piece: unknown, isLast = false) =>
      this.#clock.after(nowMs(), () => exchange.received(structuredClone(piece), isLast));
    const mark = (task: number, handler: number) => marks.push({ task, handler, atMs: nowMs() });
    const ask = (question: unknown) => exchange.answer(question);
    send(this.#server.serve(structuredClone(exchange.request), { nowMs, mark, send, ask }), true);
    const slow = marks.find(({ atMs }, at) => (marks[at + 1]?.atMs ?? 0) - atMs > slowHandlerMs);
    if (slow) this.#clock.after(slow.atMs + slowHandlerMs, () => exchange.slowed(slow.task, slow.handler));
  }
}
