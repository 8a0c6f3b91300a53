/**
 * Several views in one stream of server-sent events. Each event holds a whole view, so nothing is replayed after a
 * reconnection. The stream ends by itself, and the next request is authorized again.
 */
import { hash } from 'node:crypto';
import { systemClock, type Timer } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import { toJson } from './output.ts';
import { type Explain, Problem, unavailable } from './problems.ts';

/** Follows a topic until `left` aborts. `show` gets a function, so that a view which is skipped is never computed. */
export type Subscribe = (
  topic: string,
  show: (view: () => unknown) => void,
  fail: (error: unknown) => void,
  left: AbortSignal,
) => Promise<void>;

const heartbeatMs = 10_000;
const afterOutageMs = 2_000;
const headers = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store, no-transform',
  'x-accel-buffering': 'no',
};
const eventOf = (name: string, data: object): string => `event: ${name}\ndata: ${toJson(data)}\n\n`;
const refusalOf = (topic: string, problem: Problem): string => eventOf('problem', { topic, problem });

export function streamOf(
  topics: Iterable<string>,
  subscribe: Subscribe,
  lifeMs: number,
  left: AbortSignal,
  explain: Explain,
): Response {
  const following = new Map<string, AbortController>();
  /** Only the latest view or problem of each topic waits, so a slow reader skips views. */
  const due = new Map<string, (() => unknown) | Problem>();
  /** The digest of each topic's last event. */
  const sent = new Map<string, string>();
  let output: ReadableStreamDefaultController<Uint8Array> | undefined;
  let isWanted = false;
  let outage: Timer | undefined;
  // The times differ, so that the clients which a deploy has disconnected together do not stay in step.
  const expiry = systemClock.after(lifeMs * (1 - Math.random() / 4), renew);
  let heartbeat = systemClock.after(heartbeatMs, function beat() {
    if (isWanted) write(':\n\n');
    heartbeat = systemClock.after(heartbeatMs, beat);
  });

  function write(text: string): void {
    isWanted = false;
    output?.enqueue(Buffer.from(text));
  }

  function begin(controller: ReadableStreamDefaultController<Uint8Array>): void {
    output = controller;
    // Some servers send the headers only with the first bytes.
    write(':\n\n');
    for (const topic of topics) {
      const leaving = new AbortController();
      following.set(topic, leaving);
      const fail = (error: unknown): void => update(topic, () => refuse(topic, error));
      const show = (view: () => unknown): void => update(topic, () => due.set(topic, view));
      subscribe(topic, show, fail, leaving.signal).catch(fail);
    }
    whenAborted(left, end);
  }

  function update(topic: string, change: () => void): void {
    if (following.has(topic)) change();
    flush();
  }

  function refuse(topic: string, error: unknown): void {
    following.get(topic)?.abort();
    following.delete(topic);
    const problem = explain(error);
    if (problem.status === 503) outage ??= systemClock.after(afterOutageMs, renew);
    due.set(topic, problem);
  }

  function flush(): void {
    for (const [topic, next] of due) {
      if (!isWanted) return;
      due.delete(topic);
      try {
        const event =
          next instanceof Problem ? refusalOf(topic, next) : eventOf('view', { topic, view: next() });
        // A change that this caller cannot see sends nothing.
        const digest = hash('sha256', event, 'base64');
        if (digest !== sent.get(topic)) write(event);
        sent.set(topic, digest);
      } catch (error) {
        refuse(topic, error);
      }
    }
    if (following.size === 0) end();
  }

  function renew(): void {
    // A short stream ends before a read gives up, and its client must not take the former view for a live one.
    for (const topic of following.keys()) if (!sent.has(topic)) write(refusalOf(topic, unavailable()));
    // A slow reader misses views, but no refusal.
    for (const [topic, next] of due) if (next instanceof Problem) write(refusalOf(topic, next));
    write(eventOf('renew', {}));
    end();
  }

  function end(): void {
    output?.close();
    release();
  }

  function release(): void {
    output = undefined;
    for (const timer of [expiry, heartbeat, outage]) timer?.cancel();
    for (const leaving of following.values()) leaving.abort();
    for (const map of [following, due]) map.clear();
  }

  function pull(): void {
    isWanted = true;
    flush();
  }

  const body = new ReadableStream({ start: begin, pull, cancel: release }, { highWaterMark: 0 });
  return new Response(body, { headers });
}
