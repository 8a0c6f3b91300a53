// @module-tag slow
// @module-tag rotating
/** The code of the guide on browsers. Needs curl and Python. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { Cluster } from 'quorate';
import { connect, RequestError } from 'quorate/browser';
import { expose, withArgs } from 'quorate/http';
import { defineWorkflow, Workflows, workflowActorUrl } from 'quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { blockIn } from '../../test/install/page-files.ts';
import { serveExample } from '../browse-example.ts';
import { temporaryDirectory } from '../run-example.ts';
import type { api } from './api.ts';
import { userOf } from './users.ts';

const patiently = { timeout: 30_000 };
const as = (user: string) => ({ headers: () => ({ authorization: `Bearer token-of-${user}` }) });

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`;
}

test('curl, Python and the client use the room, each with the rights of its user', async () => {
  const server = await serveExample('http', temporaryDirectory());
  const url = `${server.url}/api`;
  async function run(program: string, language: string, TOKEN = 'token-of-ada'): Promise<string> {
    const env = { ...process.env, API: url, TOKEN, no_proxy: '127.0.0.1' };
    const code = blockIn('docs/guides/http.md', language);
    return (await promisify(execFile)(program, ['-c', code], { env })).stdout;
  }

  const view = JSON.stringify([[1, { author: 'ada', text: 'Hello' }]]);
  for (const printed of await Promise.all([run('sh', 'sh'), run('sh', 'sh')])) {
    expect(printed.slice(0, 1 + view.length)).toBe(`1${view}`);
    expect(printed).toContain(`event: view\ndata: {"topic":"room/lobby","view":${view}}\n\n`);
  }
  expect(await run('python3', 'python')).toBe('2\n');
  await expect(run('python3', 'python', 'unknown')).rejects.toThrow('HTTP Error 401');

  const client = connect<typeof api>(url, as('alan'));
  const moderator = connect<typeof api>(url, as('grace'));
  await expect(client.room.at('lobby').ban('ada')).rejects.toMatchObject({ status: 403 });
  await expect(client.room.get('staff')).rejects.toMatchObject({ status: 403 });
  const store = client.room.watch('lobby');
  onTestFinished(store.subscribe(() => undefined));
  await store.until((lines) => lines?.length === 2);
  await moderator.room.at('lobby').ban('alan');
  await store.until((lines) => lines === null);

  const show = vi.fn();
  async function submit(idempotencyKey: string, text: string): Promise<void> {
    try {
      await client.room.at('lobby', { idempotencyKey }).post(text);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (error.code === 'BANNED') show(error.message);
      else show(error.mayHaveTakenEffect ? 'Your message may have been sent.' : 'Your message was not sent.');
    }
  }
  await submit('1', 'Hello?');
  await submit('2', '');
  expect(show.mock.calls).toEqual([['You are banned from this room.'], ['Your message was not sent.']]);
  expect(await server.end('SIGTERM')).toBe(0);
});

test('only its reporter and the moderators see a report, and only a moderator decides it', async () => {
  const report = defineWorkflow({
    steps: {},
    async run({ waitFor }, { line }: { reporter: string; line: number }) {
      return { line, isUpheld: await waitFor<boolean>('decide') };
    },
  });
  const stateMachines = { report: workflowActorUrl };
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
  await using reports = await Workflows.open(cluster, 'report', report);
  const quorate = { workflows: { report: reports } };
  const api = expose(quorate, {
    path: '/api',
    identify: userOf,
    workflows: {
      report: {
        allow: ({ caller, method, run }) =>
          caller.isModerator ||
          (run ? run.input.reporter === caller.id && method !== 'decide' : method === 'start'),
        start: withArgs(z.int(), (line, { caller }) => [{ reporter: caller.id, line }]),
        notices: { decide: z.boolean() },
        view: ({ input, status, result }) => ({ line: input.line, status, isUpheld: result?.isUpheld }),
      },
    },
  });
  const url = await serve(api.listener);
  const clientOf = (user: string) => connect<typeof api>(url, as(user));
  const client = clientOf('ada');

  async function reportLine() {
    const id = crypto.randomUUID();
    await client.report.at(id).start(17);
    const run = await client.report.watch(id).until((view) => view?.status === 'completed');
    return run;
  }
  const uuids = vi.spyOn(crypto, 'randomUUID');
  onTestFinished(() => uuids.mockRestore());
  const ended = reportLine();
  const id = uuids.mock.results[0]?.value;
  await expect.poll(() => client.report.get(id), patiently).toEqual({ line: 17, status: 'waiting' });
  // A client repeats a start whose answer was lost.
  await client.report.at(id).start(17);
  await expect(clientOf('alan').report.get(id)).rejects.toMatchObject({ status: 403 });
  await expect(client.report.at(id).decide(true)).rejects.toMatchObject({ status: 403 });
  await clientOf('grace').report.at(id).decide(false);
  expect(await ended).toEqual({ line: 17, status: 'completed', isUpheld: false });
});
