/** An agent that streams its answer, and continues after `kill -9`: `npm run example:agent`. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Cluster } from 'quorate';
import { hasCode, messageOf } from 'quorate/core';
import { DurableActors, Jobs } from 'quorate/services';
import agent, { thinkUrl } from './agent.ts';
import { model } from './mock-model.ts';
import { thinking } from './think.ts';

const [, , directory = './agent-data', port = '8080'] = process.argv;

await using cluster = await Cluster.start({
  stateMachines: { agent: new URL('./agent.js', import.meta.url) },
  storage: { directory },
});
// The worker starts last and stops first, because its task calls the actors.
await using jobs = await Jobs.open(cluster, { work: [] });
await using agents = await DurableActors.open(cluster, 'agent', agent, { jobs });
const modules = { [thinkUrl.href]: thinking(model, (id) => agents.at(id)) };
await using _worker = await Jobs.open(cluster, { threads: false, modules });

async function route(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const { pathname: id, searchParams } = new URL(request.url ?? '/', 'http://localhost');
  if (request.method === 'DELETE') {
    const jobId = await agents.at(id).cancel();
    if (jobId !== '') await jobs.cancel(jobId);
    return response.writeHead(204).end();
  }
  const question = searchParams.get('question');
  if (request.method !== 'PUT' || !question)
    return response.writeHead(400).end('PUT a question, or DELETE.\n');
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  // A repeated request gets the same position, so it reads the same answer instead of starting another.
  const from = await agents.at(id, { idempotencyKey: request.headers['idempotency-key'] }).ask(question);
  response.setHeader('x-accel-buffering', 'no'); // Otherwise nginx would hold the answer back.
  for await (const [, { text, isLast }] of agents.entries(id, 'output', {
    from,
    follow: true,
    signal: closed.signal,
  })) {
    if (isLast) return response.end(text);
    response.write(text);
  }
  return response.destroy();
}

function statusOf(error: unknown): number {
  if (hasCode(error, 'ERR_OPTION_INVALID')) return 400;
  if (hasCode(error, 'ERR_CONFLICT')) return 422;
  return hasCode(error, 'ERR_COMMAND_FAILED') ? 409 : 503;
}

const server = createServer((request, response) => {
  route(request, response.setHeader('content-type', 'text/plain; charset=utf-8')).catch((error) => {
    if (response.headersSent) response.destroy();
    else response.writeHead(statusOf(error)).end(`${messageOf(error)}\n`);
  });
}).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/ada`;
console.log(`Ask:    curl -N -X PUT -H 'Idempotency-Key: 1' '${url}?question=Is+tea+healthy'`);
console.log(`Cancel: curl -X DELETE '${url}'`);

await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
