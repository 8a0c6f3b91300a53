/**
 * Several views in one stream of server-sent events. Each event holds a whole view, so nothing is replayed after a
 * reconnection. The stream ends by itself, and the next request is authorized again.
 */
import { hash } from 'node:crypto';
import { systemClock, type Timer } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import { toJson } from './output.ts';
import { Problem, unavailable } from './problems.ts';
import type { Explain } from './source.ts';

/** A function that computes the caller's view, or the problem that ends the topic. */
export type Update = (() => unknown) | Problem;
/** It never calls `deliver` before it has returned, or after the topic was left. @returns a function that leaves it */
export type Subscribe = (topic: string, deliver: (update: Update) => void) => () => void;

const heartbeatMs = 10_000;
const afterOutageMs = 2_000;
const comment = ':\n\n';
const eventOf = (name: string, data: object): string => `event: ${name}\ndata: ${toJson(data)}\n\n`;

export class ViewStream {
  readonly #explain: Explain;
  readonly #following = new Map<string, () => void>();
  /** Only the latest update of each topic waits, so a slow reader skips views. */
  readonly #due = new Map<string, Update>();
  /** The digest of each topic's last event. */
  readonly #sent = new Map<string, string>();
  readonly #expiry: Timer;
  #heartbeat: Timer | undefined;
  #outage: Timer | undefined;
  /** It is undefined after the end. */
  #output: ReadableStreamDefaultController<Uint8Array> | undefined;
  #isWanted = false;
  readonly response: Response;

  constructor(
    topics: Set<string>,
    subscribe: Subscribe,
    lifeMs: number,
    left: AbortSignal,
    explain: Explain,
  ) {
    this.#explain = explain;
    const body = new ReadableStream<Uint8Array>(
      {
        start: (output) => {
          this.#output = output;
        },
        pull: () => {
          this.#isWanted = true;
          this.#flush();
        },
        cancel: () => this.#release(),
      },
      { highWaterMark: 0 },
    );
    const headers = {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store, no-transform',
      'x-accel-buffering': 'no',
    };
    this.response = new Response(body, { headers });
    // Some servers send the headers only with the first bytes.
    this.#write(comment);
    for (const topic of topics) {
      const leave = subscribe(topic, (update) => {
        this.#due.set(topic, update);
        this.#flush();
      });
      this.#following.set(topic, leave);
    }
    // The times differ, so that the clients which a deploy has disconnected together do not stay in step.
    this.#expiry = systemClock.after(lifeMs * (1 - Math.random() / 4), () => this.#renew());
    this.#beatLater();
    whenAborted(left, () => this.#end());
  }

  #beatLater(): void {
    this.#heartbeat = systemClock.after(heartbeatMs, () => {
      if (this.#isWanted) this.#write(comment);
      this.#beatLater();
    });
  }

  #write(text: string): void {
    this.#isWanted = false;
    this.#output?.enqueue(Buffer.from(text));
  }

  #flush(): void {
    for (const [topic, update] of this.#due) {
      if (!this.#isWanted) return;
      this.#due.delete(topic);
      if (update instanceof Problem) this.#refuse(topic, update);
      else this.#show(topic, update);
    }
  }

  /** A change that this caller cannot see sends nothing. */
  #show(topic: string, view: () => unknown): void {
    try {
      const event = eventOf('view', { topic, view: view() });
      const digest = hash('sha256', event, 'base64');
      if (digest === this.#sent.get(topic)) return;
      this.#sent.set(topic, digest);
      this.#write(event);
    } catch (error) {
      this.#refuse(topic, this.#explain(error));
    }
  }

  #refuse(topic: string, problem: Problem): void {
    this.#following.get(topic)?.();
    this.#following.delete(topic);
    if (problem.status === 503) this.#outage ??= systemClock.after(afterOutageMs, () => this.#renew());
    this.#write(eventOf('problem', { topic, problem }));
    if (this.#following.size === 0) this.#end();
  }

  #renew(): void {
    // A short stream ends before a read gives up, and its client must not take the former view for a live one.
    for (const topic of this.#following.keys())
      if (!this.#sent.has(topic) && !this.#due.has(topic))
        this.#write(eventOf('problem', { topic, problem: unavailable() }));
    this.#write(eventOf('renew', {}));
    this.#end();
  }

  #end(): void {
    this.#output?.close();
    this.#release();
  }

  #release(): void {
    this.#output = undefined;
    for (const timer of [this.#expiry, this.#heartbeat, this.#outage]) timer?.cancel();
    for (const leave of this.#following.values()) leave();
    this.#following.clear();
    this.#due.clear();
  }
}
