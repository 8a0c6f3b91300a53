/** The way from a tab to an instance and back. It delays, loses and cuts requests and answers, and sends some again. */
import { whenAborted } from '@quorate/core/internal';
import type { Servers } from './servers.ts';
import type { Stage } from './stage.ts';

export class Network {
  /**
   * The bodies of calls that the browser has sent again by itself, and whose repetition was refused without a look at
   * its key, as after a logout. The client cannot know of their first attempt.
   */
  readonly unnoticed = new Set<string>();
  readonly #stage: Stage;
  readonly #servers: Servers;
  /** The signal of a request stops following its source once the request has been collected. */
  readonly #requests: Request[] = [];

  constructor(stage: Stage, servers: Servers) {
    this.#stage = stage;
    this.#servers = servers;
  }

  async fetch(request: Request, cookie: string): Promise<Response> {
    const stage = this.#stage;
    const body = request.method === 'POST' ? await request.text() : null;
    let response = await this.#attempt(request, cookie, body);
    // Chromium does this if a reused connection breaks before the headers of the answer.
    if (body !== null && response.ok && request.url.includes('/room/') && stage.strikes(0.3)) {
      response = await this.#attempt(request, cookie, body);
      if (response.status !== 403) this.unnoticed.add(body);
    }
    if (stage.strikes(0.1)) throw new TypeError('The answer was lost.');
    if (stage.strikes(0.03)) return new Response('', { status: 504 });
    if (stage.strikes(0.02)) await new Promise<void>((resolve) => whenAborted(request.signal, resolve));
    request.signal.throwIfAborted();
    return response;
  }

  /** A request in flight arrives even if its client has left, of which the instance hears later. */
  async #attempt(request: Request, cookie: string, body: string | null): Promise<Response> {
    const stage = this.#stage;
    await stage.cluster.sleep(stage.delayMs());
    if (stage.strikes(0.08)) throw new TypeError('The request was lost.');
    const instance = this.#servers.draw();
    if (instance === undefined) return new Response('', { status: 502 });
    const connection = new AbortController();
    const { signal } = connection;
    instance.connections.add(connection);
    whenAborted(request.signal, () => stage.cluster.clock.after(stage.delayMs(), () => connection.abort()));
    const headers = [...request.headers, ['cookie', cookie]];
    const arrived = new Request(request.url, { method: request.method, headers, body, signal });
    this.#requests.push(request, arrived);
    const response = await new Promise<Response>((resolve, reject) => {
      whenAborted(signal, () => reject(new TypeError('The connection has ended.')));
      instance.api.fetch(arrived).then(resolve, reject);
    });
    await stage.cluster.sleep(stage.delayMs());
    return new Response(response.body && this.#relay(response.body, connection), response);
  }

  #relay(body: ReadableStream<Uint8Array>, connection: AbortController): ReadableStream<Uint8Array> {
    const stage = this.#stage;
    const reader = body.getReader();
    whenAborted(connection.signal, () => void reader.cancel());
    async function pull(output: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
      const { done, value } = await reader.read();
      await stage.cluster.sleep(stage.random.below(10));
      if (stage.strikes(0.01)) connection.abort();
      if (connection.signal.aborted) throw new TypeError('The connection has ended.');
      if (done) output.close();
      else output.enqueue(value);
    }
    return new ReadableStream({ pull }, { highWaterMark: 0 });
  }
}
