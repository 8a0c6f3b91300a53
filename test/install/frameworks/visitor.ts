/** What a visitor does with the API of the guide's app. */
import { connect } from 'quorate/browser';
import { expect, onTestFinished } from 'vitest';
import type { Server } from './server.ts';

interface Room {
  readonly count: number;
  readonly last: string;
}

export interface RoomEvent {
  readonly topic?: string;
  readonly view?: Room | null;
  readonly problem?: { readonly status: number };
}

interface RoomApi {
  readonly types?: { room: { view: Room; methods: Record<never, never> } };
}

/** For `expect.poll`. A stream that nothing ends lasts at least 45 s, so its renewal cannot satisfy such a wait. */
export const beforeRenewal = { timeout: 20_000, interval: 200 };

const visitor = { 'x-visitor': 'ada' };

/** Unlike the client, it does not retry. */
export async function say(server: Server, id: string, text: string): Promise<number> {
  return JSON.parse(await server.request('POST', `/api/room/${id}/say`, JSON.stringify(text), visitor));
}

export async function stateOf(server: Server, id: string): Promise<Room> {
  return JSON.parse(await server.request('GET', `/api/room/${id}`, undefined, visitor));
}

/** Follows a room with the real client, until the test ends. @returns a function that tells what a page would show */
export function follow(server: Server, id: string) {
  const store = connect<RoomApi>(`${server.url}/api`, { headers: () => visitor }).room.watch(id);
  onTestFinished(store.subscribe(() => undefined));
  return store.getSnapshot;
}

/** Yields the data of each event of one stream. It reads only while the caller asks for more, and `return` hangs up. */
export async function* watch(server: Server, ids: readonly string[]): AsyncGenerator<RoomEvent, void> {
  const headers = { ...visitor, 'content-type': 'application/json' };
  const body = JSON.stringify({ topics: ids.map((id) => `room/${id}`) });
  const response = await fetch(`${server.url}/api/watch`, { method: 'POST', headers, body });
  expect(response.headers.get('content-type')).toContain('text/event-stream');
  expect(response.headers.get('x-accel-buffering')).toBe('no');
  let rest = '';
  for await (const text of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line.startsWith('data: ')) yield JSON.parse(line.slice('data: '.length));
  }
}
