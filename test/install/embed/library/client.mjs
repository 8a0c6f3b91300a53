/** Requests to the app, as a page would send them. */
import assert from 'node:assert/strict';
import { api } from './app.mjs';

export const dayMs = 86_400_000;

/** Repeats the request under its key while the cluster is unavailable. */
export async function request(path, input) {
  const headers = { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() };
  const init = input === undefined ? {} : { method: 'POST', headers, body: JSON.stringify(input) };
  for (;;) {
    const response = await api.fetch(new Request(`http://localhost/api/${path}`, init));
    if (response.status > 500) continue;
    if (response.status !== 200) assert.fail(await response.text());
    return path === 'watch' ? response : response.json();
  }
}

/** Follows the books of a reader. @returns a function that waits until the list is as expected */
export function followBooks(reader) {
  const views = viewsOf(`books/${encodeURIComponent(JSON.stringify(reader))}`);
  const until = async (expected) => {
    while (JSON.stringify((await views.next()).value) !== JSON.stringify(expected));
  };
  return Object.assign(until, { stop: () => views.return() });
}

async function* viewsOf(topic) {
  for (;;) {
    const { body } = await request('watch', { topics: [topic] });
    for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
      assert.doesNotMatch(chunk, /"status":(4..|500)/);
      for (const [, view] of chunk.matchAll(/"view":(.*)}\n/g)) yield JSON.parse(view);
    }
  }
}
