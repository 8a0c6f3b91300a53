/** A cluster with a chat room and a workflow, and the means to serve and to call them. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { internalsOfOpened } from '@quorate/services/actors/durable-actors';
import { type Access, type ExposeOptions, expose, withArgs } from '@quorate/web/http';
import { expect, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import room, { Banned } from './room.mjs';

export const patient = { timeoutMs: 60_000 };
export const soon = { timeout: 20_000, interval: 10 };

const report = defineWorkflow({
  steps: {},
  run: ({ waitFor }, _: { owner: string; cents: number }) => waitFor<boolean>('approve'),
});

export async function startApp(nodes = 1) {
  const stateMachines = { room: new URL('./room.mjs', import.meta.url), report: workflowActorUrl };
  const cluster = await Cluster.start({ nodes, storage: 'memory', stateMachines });
  // Handlers fail on purpose.
  cluster.on('warning', () => {});
  const rooms = await DurableActors.open(cluster, 'room', room, patient);
  const reports = await Workflows.open(cluster, 'report', report, patient);
  return { cluster, rooms, reports, actors: { room: rooms }, workflows: { report: reports } };
}

export type App = Awaited<ReturnType<typeof startApp>>;
type Overrides = Partial<Omit<ExposeOptions, 'actors' | 'workflows'>> & {
  allow?: (access: Access) => boolean | Promise<boolean>;
};

/** The header `user` names the caller. Only the user `boss` may use ids that begin with `staff`. */
export function exposeApp(app: Pick<App, 'actors' | 'workflows'>, { allow, ...options }: Overrides = {}) {
  const errors: unknown[] = [];
  const api = expose(app, {
    path: '/api',
    identify: ({ headers }) => (headers.has('user') ? { id: String(headers.get('user')) } : undefined),
    onError: (error) => errors.push(error),
    ...options,
    actors: {
      room: {
        allow: allow ?? (({ caller, id }) => !id.startsWith('staff') || caller.id === 'boss'),
        methods: {
          post: withArgs(z.string().max(100), (text, { caller }) => [caller.id, text]),
          keep: z.unknown(),
          fail: z.string(),
        },
        rejections: [Banned],
        read: { lines: { limit: 1_000 } },
        view: ({ state, collections }, caller) =>
          state.banned.includes(caller.id) ? null : collections.lines.entries.map(([, line]) => line),
      },
    },
    workflows: {
      report: {
        allow: allow ?? (({ caller, run }) => run === undefined || run.input.owner === caller.id),
        start: withArgs(z.int(), async (cents, { caller }) => [{ owner: caller.id, cents }]),
        notices: { approve: z.boolean() },
        rounds: { say: z.string() },
        cancel: true,
        view: ({ status, result, input }) =>
          input.cents < 0 ? null : { status, result, cents: input.cents },
      },
    },
  });
  return { api, errors, ...callerOf(api.fetch) };
}

export type Api = ReturnType<typeof exposeApp>['api'];
export type Fetch = (request: Request) => Promise<Response>;
export const base = 'http://app.test/api';

export function callerOf(fetch: Fetch, root = base) {
  const send = (path: string, init: RequestInit & { headers?: Record<string, string> } = {}) =>
    fetch(
      new Request(`${root}/${path}`, {
        method: init.body === undefined ? 'GET' : 'POST',
        duplex: 'half',
        ...init,
        headers: { user: 'ada', 'content-type': 'application/json', ...init.headers },
      }),
    );
  const answerOf = async (response: Response): Promise<[number, unknown]> => [
    response.status,
    await response.json(),
  ];
  return {
    send,
    get: (path: string, headers = {}) => send(path, { headers }).then(answerOf),
    post: (path: string, input?: unknown, headers = {}) =>
      send(path, { body: JSON.stringify(input) ?? '', headers }).then(answerOf),
    watch: async (topics: string[], headers = {}, more = {}) =>
      eventsOf(await send('watch', { body: JSON.stringify({ topics, ...more }), headers })),
  };
}

/** Reads a stream of events only when it is asked for the next one, which is `undefined` after the end. */
export function eventsOf(response: Response) {
  const reader = response.body?.getReader();
  if (!response.ok || reader === undefined) throw new Error(`the status is ${response.status}`);
  const close = () => reader.cancel().catch(() => {});
  onTestFinished(close);
  let text = '';
  async function next(): Promise<Record<string, unknown> | undefined> {
    for (;;) {
      const [whole, event, data = ''] = /^(?::\n\n)*event: (\w+)\ndata: (.*)\n\n/.exec(text) ?? [];
      if (whole !== undefined) {
        text = text.slice(whole.length);
        return { event, ...JSON.parse(data) };
      }
      const chunk = await reader?.read();
      if (chunk?.value === undefined) return undefined;
      text += Buffer.from(chunk.value).toString();
    }
  }
  return { next, close };
}

/** @returns the URL of `/api` on a server that lasts for the test */
export async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`;
}

/** Each call is a watch of a room by a handler, with its id and signal. */
export const spyOnWatches = ({ rooms }: App) =>
  vi.spyOn(internalsOfOpened.get(rooms) ?? expect.unreachable(), 'revisions');

export const problem = (status: number, code: string) => [status, { status, code }];

/** What this thread holds after a collection, including buffers. */
export function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
