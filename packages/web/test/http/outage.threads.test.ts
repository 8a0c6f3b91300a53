// @module-tag slow
/** The handler without a quorum, and at a shutdown. */
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { exposeApp, patient, problem, soon, startApp } from './app.ts';

test('without a quorum, a call gets 504 or 503, no view is live, and the repeated call counts once', async () => {
  const app = await startApp(3);
  await using cluster = app.cluster;
  const { post, get, watch } = exposeApp(app);
  const attempt = (key: string) => post('room/a/post', key, { 'idempotency-key': key });
  await expect.poll(() => attempt('first'), soon).toEqual([200, 1]);

  const earlier = await watch(['room/idle']);
  expect(await earlier.next()).toMatchObject({ event: 'view' });

  const { leader } = (await cluster.openGroup('room', { stateMachine: 'room' })).status();
  const followers = ['a', 'b', 'c'].filter((node) => node !== leader);
  await Promise.all(followers.map((node) => cluster.faults.pause(node)));
  // Nothing changes for this stream, and it would last for most of a minute.
  const pausedAtMs = performance.now();
  const noticed = earlier.next().then((event) => ({ event, afterMs: performance.now() - pausedAtMs }));
  const unknown = attempt('second');
  const refusal = { event: 'problem', topic: 'room/a', problem: { status: 503, code: 'ERR_NO_QUORUM' } };
  const shortStream = async () => {
    const stream = await watch(['room/a'], {}, { streamMs: 1_000 });
    return [await stream.next(), await stream.next()];
  };
  // The leader serves reads for as long as its lease lasts.
  await expect.poll(shortStream, soon).toMatchObject([refusal, { event: 'renew' }]);
  const [read, long] = [get('room/a'), await watch(['room/a'])];
  expect([await long.next(), await long.next()]).toMatchObject([refusal, undefined]);
  expect(await noticed).toMatchObject({ event: { problem: refusal.problem } });
  expect((await noticed).afterMs).toBeLessThan(20_000);
  expect(await unknown).toMatchObject(problem(504, 'ERR_OUTCOME_UNKNOWN'));
  expect(await read).toMatchObject(problem(503, 'ERR_NO_QUORUM'));

  await Promise.all(followers.map((node) => cluster.faults.resume(node)));
  await expect.poll(() => attempt('second'), { timeout: patient.timeoutMs }).toEqual([200, 2]);
  expect(await get('room/a')).toEqual([200, ['ada: first', 'ada: second']]);
});

test('a shutdown ends streams and waits at once, and later requests get 503', async () => {
  const app = await startApp();
  await using _ = app.cluster;
  const { send, post, get, watch, errors } = exposeApp(app);
  await post('report/a/start', 5);
  const stream = await watch(['room/a', 'report/a']);
  await Promise.all([await stream.next(), await stream.next()]);
  const waiting = get('report/a', { prefer: 'wait=30' });

  await Promise.all([app.rooms.close(), app.reports.close()]);
  const refusal = { problem: { status: 503, code: 'ERR_STOPPED' } };
  await expect.poll(stream.next, soon).toMatchObject(refusal);
  await expect.poll(stream.next, soon).toBeUndefined();
  expect(await waiting).toMatchObject(problem(503, 'ERR_STOPPED'));
  const response = await send('room/a/post', { body: '"a"' });
  expect([response.status, response.headers.get('retry-after')]).toEqual([503, '1']);
  expect(errors).toEqual([]);

  for (const code of ['ERR_OVERLOADED', 'ERR_DISK_FULL', 'ERR_UPGRADE_PENDING'] as const) {
    const failing = () => Promise.reject(new CodedError(code, 'a secret'));
    const room = Object.create(app.rooms, { at: { value: () => ({ post: failing }) } });
    const answer = await exposeApp({ ...app, actors: { room } }).post('room/a/post', 'a');
    expect(answer).toMatchObject(problem(503, code));
    expect(JSON.stringify(answer)).not.toContain('secret');
  }
  // The app's own call says nothing about the outcome of the requested one.
  const identify = () => Promise.reject(new CodedError('ERR_OUTCOME_UNKNOWN', 'a secret'));
  expect(await exposeApp(app, { identify }).post('room/a/post', 'a')).toMatchObject(
    problem(503, 'ERR_NO_QUORUM'),
  );
}, 25_000);
