// @module-tag slow
/** The recipes for state machines, through a restart and the loss of a leader. */
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { Cluster } from 'quorate';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';
import { keepDrawing } from './keep-drawing.ts';
import type lottery from './lottery.ts';
import { Closed } from './lottery.ts';
import { changesRoute } from './push-changes.ts';
import type seatMap from './seat-map.ts';

/** It is shorter than the minute after which `keepDrawing` ticks anyway. */
const patient = { timeoutMs: 30_000 };
const built = (name: string) => new URL(`../dist/reservations/${name}.js`, import.meta.url);

test('a lottery closes at its date, and is drawn then or at the next start', async () => {
  const storage = { directory: temporaryDirectory() };
  const start = async () => {
    const cluster = await Cluster.start({ nodes: 1, storage });
    onTestFinished(() => cluster.stop());
    const options = { ...patient, stateMachine: built('lottery') };
    return { cluster, group: await cluster.openGroup<typeof lottery>('lottery', options) };
  };
  let { cluster, group } = await start();
  const announce = (show: string, drawAtMs: number) =>
    group.propose({ type: 'announce', show, drawAtMs }, patient);
  const enter = (show: string) => group.propose({ type: 'enter', show, name: 'ada' }, patient);
  const tick = () => group.propose({ type: 'tick' }, patient);
  const winnerOf = (show: string) => group.query({ type: 'winner', show }, { ...patient, wait: true });

  await announce('Aida', Date.now() - 60_000);
  expect(await enter('Aida').catch(Closed.from)).toMatchObject({ code: 'CLOSED' });
  await announce('Carmen', Date.now() - 60_000);
  await cluster.stop();

  ({ cluster, group } = await start());
  const drawing = keepDrawing(group, cluster.stopped);
  expect(await winnerOf('Carmen')).toBeNull();
  await announce('Norma', Date.now() + 365 * 86_400_000);
  const { nowMs } = await tick();
  await Promise.all([announce('Tosca', nowMs + 2_000), enter('Tosca')]);
  expect(await winnerOf('Tosca')).toBe('ada');
  await enter('Norma');
  expect((await tick()).nowMs).toBeGreaterThanOrEqual(nowMs + 2_000);
  await cluster.stop();
  await drawing;
});

test('a browser gets each change once, or the whole state if the history does not reach back', async () => {
  await using cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
  const options = { ...patient, stateMachine: built('seat-map') };
  const group = await cluster.openGroup<typeof seatMap>('seats', options);
  const route = changesRoute(group);
  const routed: Promise<void>[] = [];
  const server = createServer((request, response) => routed.push(route(request, response)));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  /** Connects, runs `meanwhile`, and hangs up after `count` events. */
  async function receive(lastId: string | undefined, count: number, meanwhile?: () => Promise<unknown>) {
    const headers = lastId === undefined ? {} : { 'last-event-id': lastId };
    const request = get({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, headers });
    const [input] = (await once(request, 'response')) as [IncomingMessage];
    expect(input.headers['x-accel-buffering']).toBe('no');
    await meanwhile?.();
    const lines: string[] = [];
    for await (const line of createInterface({ input })) if (lines.push(line) === 4 * count) break;
    input.destroy();
    return lines.join('\n').trim().split('\n\n');
  }
  const set = (isTaken: boolean) => group.propose({ seat: '1A', isTaken }, patient);
  const change = (id: number, isTaken: boolean) =>
    `id: ${id}\nevent: change\ndata: {"seat":"1A","isTaken":${isTaken}}`;

  expect(await receive(undefined, 1)).toEqual(['id: 0\nevent: reset\ndata: []']);
  const throughFailover = await receive('0', 3, async () => {
    await Promise.all([set(true), set(false)]);
    await cluster.faults.kill(group.status().leader ?? 'a');
    await set(true);
  });
  expect(throughFailover).toEqual([change(1, true), change(2, false), change(3, true)]);

  await Promise.all(Array.from({ length: 1_000 }, () => set(true)));
  expect(await receive('3', 1_000)).toEqual(Array.from({ length: 1_000 }, (_, at) => change(4 + at, true)));
  for (const lastId of ['2', '1004', '3.5', 'x'])
    expect(await receive(lastId, 1)).toEqual(['id: 1003\nevent: reset\ndata: ["1A"]']);
  // A route ends only when its waiting query has.
  expect(await Promise.all(routed)).toHaveLength(7);
});
