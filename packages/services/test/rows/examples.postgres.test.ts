// @module-tag long
/** The examples run on rows, through pgbouncer, with only `storage` changed and `nodes` removed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { commentedOutput, prepareExample, temporaryDirectory } from '../../../../examples/run-example.ts';
import { onRows, RealPostgres } from './site.ts';

let server: RealPostgres;
let pooler: { readonly port: number };
beforeAll(async () => {
  server = await RealPostgres.start();
  pooler = await server.startPooler();
});
afterAll(() => server?.stop());

function launch(name: string) {
  const preload = new URL('./modules/on-rows.mjs', import.meta.url);
  preload.searchParams.set('postgres', JSON.stringify(onRows(pooler, { prefix: `/${name}` })));
  const { program, cwd } = prepareExample(name);
  // The saga causes a warning on purpose.
  const flags = ['--disable-warning=QuorateWarning', '--import', preload.href];
  const child = spawn(process.execPath, [...flags, program, temporaryDirectory(), '0'], {
    cwd,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exitCode = once(child, 'exit').then(([code]) => code);
  const end = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return exitCode;
  };
  onTestFinished(async () => void (await end('SIGKILL')));
  return { output: child.stdout, exitCode, end };
}

async function linesOf(name: string): Promise<string[]> {
  const { output, exitCode } = launch(name);
  const printed = await text(output);
  expect(await exitCode).toBe(0);
  return printed.trim().split('\n');
}

async function serve(name: string) {
  const { output, end } = launch(name);
  for await (const line of createInterface(output)) {
    const [url = ''] = /http:\/\/[\d.:]+/.exec(line) ?? [];
    const put = (path: string, headers = {}) => fetch(url + path, { method: 'PUT', headers });
    return { url, put, end };
  }
  throw new Error(`${name} ended before it printed its URL`);
}

/** @returns the data of the events, up to the one that contains `last` */
async function eventsUntil({ body }: Response, last: string): Promise<unknown[]> {
  let received = '';
  for await (const chunk of body ?? []) {
    received += Buffer.from(chunk);
    if (received.includes(last) && received.endsWith('\n\n')) break;
  }
  return (received.match(/(?<=^data: ).*/gm) ?? []).map((data) => JSON.parse(data));
}

/** It shows that the program has not used its directory after all. */
async function rowsOf(definition: string): Promise<number> {
  const rows = 'quorate.actor_states JOIN quorate.actor_kinds USING (kind)';
  return Number(await server.sql(`SELECT count(*) FROM ${rows} WHERE name = '${definition}'`));
}

test('the library prints what its comments say', async () => {
  for (const name of ['library/fees', 'library/main'])
    expect(await linesOf(name)).toEqual(commentedOutput(name));
  expect([await rowsOf('account'), await rowsOf('book')]).toEqual([2, 1]);
});

test('the saga undoes the orders that fail', async () => {
  expect(await linesOf('saga/main')).toEqual([
    '1000 to 12 Mill Lane: sold out',
    '40 to 12 Mill Lane: declined',
    '2 to Atlantis: undeliverable',
    '2 to 12 Mill Lane: shipped',
    '{ available: 48, price: 4 } { balance: 12 }',
  ]);
  expect(await rowsOf('order')).toBe(4);
});

test('the chat streams the posts of another instance, each once', async () => {
  const [one, other] = await Promise.all([serve('chat/main'), serve('chat/main')]);
  const send = ({ url }: typeof one, path: string, body: object, more = {}) => {
    const headers = { 'content-type': 'application/json', 'x-visitor': 'ada', ...more };
    return fetch(`${url}/api/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  };
  const stream = await send(one, 'watch', { topics: ['room/tea'] });
  const post = async (at: typeof one, key: string, text: string): Promise<number> =>
    (await send(at, 'room/tea/post', { author: 'ada', text }, { 'idempotency-key': key })).status;
  expect([await post(other, '1', 'hello'), await post(one, '1', 'hello')]).toEqual([200, 200]);
  expect([await post(one, '1', 'other'), await post(other, '2', 'bye')]).toEqual([422, 200]);
  expect((await eventsUntil(stream, 'bye')).at(-1)).toMatchObject({
    view: [
      [2, { text: 'bye' }],
      [1, { text: 'hello' }],
    ],
  });
  expect([await one.end('SIGTERM'), await rowsOf('room')]).toEqual([0, 1]);
});

test('the auction closes by its timer, and mails the winner', async () => {
  const { url, put, end } = await serve('auction/main');
  const stream = await fetch(`${url}/events`);
  const bid = async (amount: number): Promise<number> =>
    (await put(`/bids/vase?bidder=Ada&amount=${amount}`)).status;
  await put('/auctions/vase?title=Vase&seconds=3');
  expect([await bid(40), await bid(30)]).toEqual([204, 409]);
  const events = await eventsUntil(stream, 'you won');
  expect(events).toContainEqual(expect.objectContaining({ id: 'vase', price: 40 }));
  expect(events).toContainEqual({ id: 'vase', text: 'To Ada: you won for $40.' });
  expect([await bid(50), await end('SIGTERM'), await rowsOf('auction')]).toEqual([409, 0, 4]);
});

test('the agent streams its answer, repeats it for the same key, and can be cancelled', async () => {
  const { url, put, end } = await serve('agent/main');
  const ask = (key: string) => put('/ada?question=Why', { 'idempotency-key': key });
  const answer = await (await ask('1')).text();
  expect(answer).toMatch(/^\n1\. .*up\.\n2\. .*sources\.\n3\. .*Done\.\n$/s);
  expect(await (await ask('1')).text()).toBe(answer);
  const cancelled = await ask('2');
  expect((await fetch(`${url}/ada`, { method: 'DELETE' })).status).toBe(204);
  expect(await cancelled.text()).toMatch(/Cancelled\.\n$/);
  expect([await end('SIGTERM'), await rowsOf('agent')]).toEqual([0, 1]);
});
