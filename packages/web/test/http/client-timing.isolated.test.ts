/** The default times of the client, on a fake clock. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { connect } from '../../src/browser/index.ts';

type Api = { types?: { room: { view: number; methods: { post(): number } } } };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a call is repeated with one key for a minute, and leaves no timer', async () => {
  const keys: unknown[] = [];
  const fetch = async ({ headers }: Request) => {
    keys.push(headers.get('idempotency-key'));
    return new Response('', { status: 502 });
  };
  const failed = vi.fn();
  connect<Api>('http://app.test', { fetch }).room.at('a').post().catch(failed);
  await vi.advanceTimersByTimeAsync(59_999);
  expect(failed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(failed.mock.calls).toMatchObject([[{ status: 502, mayHaveTakenEffect: true }]]);
  expect([keys.length > 8, new Set(keys).size, vi.getTimerCount()]).toEqual([true, 1, 0]);
});

test('after 25 s of silence, the client asks again, for a stream of two seconds', async () => {
  const requests: Request[] = [];
  const fetch = (request: Request) => new Promise<Response>(() => requests.push(request));
  const leave = connect<Api>('http://app.test', { fetch }).room.watch('a').subscribe(vi.fn());
  await vi.advanceTimersByTimeAsync(25_000);
  expect(requests).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1_000);
  const bodies = await Promise.all(requests.map((request) => request.json()));
  expect(bodies).toEqual([{ topics: ['room/a'] }, { topics: ['room/a'], streamMs: 2_000 }]);
  leave();
  await vi.advanceTimersByTimeAsync(100);
  expect(vi.getTimerCount()).toBe(0);
});

/** Each stream gets the next of these texts at once, and then stays open. */
function streamsWith(...texts: string[]) {
  const bodies: unknown[] = [];
  const fetch = async (request: Request) => {
    bodies.push(await request.json());
    const start = (body: ReadableStreamDefaultController) =>
      body.enqueue(Buffer.from(texts.shift() ?? ':\n\n'));
    return new Response(new ReadableStream({ start }), { headers: { 'content-type': 'text/event-stream' } });
  };
  return { bodies, client: connect<Api>('http://app.test', { fetch }) };
}
const viewOf = (id: string) => `event: view\ndata: {"topic":"room/${id}","view":1}\n\n`;

test('a view that no new stream confirms within 5 s is not live, however often the page reconnects', async () => {
  const { client, bodies } = streamsWith(viewOf('a') + viewOf('b'), viewOf('a'), viewOf('a'));
  const stores = ['a', 'b'].map((id) => client.room.watch(id));
  const leaves = stores.map((store) => store.subscribe(vi.fn()));
  const statusesAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    const statuses = stores.map((store) => store.getSnapshot().status);
    client.$reconnect();
    return statuses;
  };
  expect(await statusesAfter(1_000)).toEqual(['live', 'live']);
  expect(await statusesAfter(4_000)).toEqual(['live', 'live']);
  expect(await statusesAfter(1_100)).toEqual(['live', 'connecting']);
  await vi.advanceTimersByTimeAsync(100);
  expect(bodies.at(-1)).toEqual({ topics: ['room/b', 'room/a'] });
  for (const leave of leaves) leave();
  await vi.advanceTimersByTimeAsync(100);
  expect(vi.getTimerCount()).toBe(0);
});

test('behind a proxy that passes on only a part of a view, the client keeps to short streams', async () => {
  const part = `:\n\n${viewOf('a').slice(0, 20)}`;
  const { client, bodies } = streamsWith(part, part);
  const leave = client.room.watch('a').subscribe(vi.fn());
  await vi.advanceTimersByTimeAsync(27_000);
  client.$reconnect();
  await vi.advanceTimersByTimeAsync(100);
  expect(bodies).toMatchObject([{ topics: ['room/a'] }, { streamMs: 2_000 }, { streamMs: 2_000 }]);
  leave();
});

test.each([
  ['is only slow to answer', 1_500, undefined],
  ['is behind a proxy that buffers', 0, 2_000],
])(
  'after a broken connection to a server that %s, the next stream has the right length',
  async (_, gapMs, streamMs) => {
    const bodies: { streamMs?: number }[] = [];
    async function fetch(request: Request) {
      if (bodies.push(Object(await request.json())) === 1) throw new TypeError('reset');
      await new Promise((resolve) => setTimeout(resolve, 3_000));
      function start(body: ReadableStreamDefaultController) {
        body.enqueue(Buffer.from(viewOf('a')));
        setTimeout(() => body.enqueue(Buffer.from('event: renew\ndata: {}\n\n')), gapMs);
      }
      return new Response(new ReadableStream({ start }), {
        headers: { 'content-type': 'text/event-stream' },
      });
    }
    const leave = connect<Api>('http://app.test', { fetch }).room.watch('a').subscribe(vi.fn());
    await vi.advanceTimersByTimeAsync(6_000);
    expect(bodies.map((body) => body.streamMs)).toEqual([undefined, 2_000, streamMs]);
    leave();
  },
);
