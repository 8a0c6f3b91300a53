/** The operations of an app on durable actors: a run of a workflow, a call over HTTP, and a query across actors. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Cluster } from '@quorate/cluster';
import { invariant } from '@quorate/core';
import { DurableActors, defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { expose } from '@quorate/web/http';
import ticket from './ticket.ts';

const patient = { timeoutMs: 60_000 };
const pageSize = 20;

// They have one node, because a follower would start its handler thread in the middle of the count.
export const onRuns = { nodes: 1, stateMachines: { run: workflowActorUrl } };
export const onTickets = { nodes: 1, stateMachines: { ticket: new URL('./ticket.js', import.meta.url) } };

const threeSteps = defineWorkflow({
  steps: { add: (_, sum: number) => sum + 1 },
  run: async ({ steps }, first: number) => steps.add(await steps.add(await steps.add(first))),
});

export async function workflow(cluster: Cluster): Promise<() => Promise<void>> {
  const runs = await Workflows.open(cluster, 'run', threeSteps, patient);
  let count = 0;
  return async () => {
    const run = runs.at(`run/${count++}`, patient);
    await run.start(0);
    await run.result();
  };
}

/** Each call has an idempotency key, as those of a page do. */
export async function httpCall(cluster: Cluster): Promise<() => Promise<void>> {
  const actors = { ticket: await DurableActors.open(cluster, 'ticket', ticket, patient) };
  const api = expose(
    { actors },
    {
      path: '/api',
      identify: () => ({ id: 'ada' }),
      actors: { ticket: { allow: () => true, methods: { vote: true } } },
    },
  );
  const server = createServer(api.listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/ticket/1/vote`;
  let count = 0;
  return async () => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': `${++count}` };
    const [response] = await once(request(url, { method: 'POST', headers }).end(), 'response');
    invariant((await text(response)) === `${count}`, 'each call counts one vote');
  };
}

export async function query(cluster: Cluster): Promise<() => Promise<void>> {
  const tickets = await DurableActors.open(cluster, 'ticket', ticket, patient);
  await Promise.all(Array.from({ length: 256 }, (_, at) => tickets.at(`${at}`, patient).assign(`${at % 4}`)));
  return async () => {
    const { actors } = await tickets.query('byOwner', { prefix: ['1'], limit: pageSize }, patient);
    invariant(actors.length === pageSize, 'the page is full');
  };
}
