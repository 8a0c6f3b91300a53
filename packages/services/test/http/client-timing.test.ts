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
