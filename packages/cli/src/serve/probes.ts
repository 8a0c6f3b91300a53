/** The HTTP endpoints of `quorate serve`, for supervisors, load balancers and Prometheus. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import type { Cluster, ClusterHealth } from '@quorate/cluster';
import { CodedError } from '@quorate/consensus';
import { messageOf, printable } from '@quorate/core';
import type { ListenAddress } from '@quorate/core/internal';

/** What the endpoints report on. The server updates it. */
export interface Probed {
  /** Undefined until the members are open. */
  cluster: Cluster | undefined;
  /** Why the process does not serve; undefined while it does. */
  hindrance: string | undefined;
}

type Answer = readonly [status: number, type: string, body: string];

/** Kubernetes gives a probe one second by default. */
const timeoutMs = 800;
const connectionsMax = 256;
const idleMs = 10_000;

/**
 * A problem has what comes from the app or its data in parentheses, and only the code of an error is kept of that. The
 * detail may contain parentheses itself, so it reaches to the last one.
 */
function withoutDetail(problem: string): string {
  return problem.replace(/ \((ERR_[A-Z_]+(?=[:)]))?(?:.*\)|.*)/s, (_, code?: string) =>
    code ? ` (${code})` : '',
  );
}

const text = (status: number, line: string): Answer => [
  status,
  'text/plain; charset=utf-8',
  `${printable(withoutDetail(line))}\n`,
];

const routes: Readonly<Record<string, (probed: Probed) => Promise<Answer>>> = {
  // It needs no quorum, or a supervisor would keep killing the members that wait for one.
  '/live': async () => text(200, 'live'),
  async '/ready'({ cluster, hindrance = '' }) {
    if (cluster === undefined || hindrance !== '') return text(503, hindrance);
    await cluster.ready({ timeoutMs });
    return text(200, 'ready');
  },
  async '/health'({ cluster, hindrance = '' }) {
    const found: ClusterHealth = (await cluster?.health({ timeoutMs })) ?? {
      status: 'unavailable',
      problems: [hindrance],
    };
    const health = {
      ...found,
      problems: found.problems.map(withoutDetail),
      warnings: found.warnings?.map(withoutDetail),
    };
    return [
      health.status === 'unavailable' ? 503 : 200,
      'application/json',
      `${printable(JSON.stringify(health))}\n`,
    ];
  },
  async '/metrics'({ cluster, hindrance = '' }) {
    if (cluster === undefined) return text(503, hindrance);
    const metrics = await cluster.prometheus({ timeoutMs });
    // As with `/ready`, a member that is still starting or already stopping is not ready.
    const body = hindrance === '' ? metrics : metrics.replace(/^quorate_ready 1$/m, 'quorate_ready 0');
    return [200, 'text/plain; version=0.0.4; charset=utf-8', body];
  },
};

/** @returns a function that closes the server. @throws CodedError ERR_LISTEN_FAILED */
export async function serveProbes(address: ListenAddress, probed: Probed): Promise<() => void> {
  const server = createServer(({ method = '', url = '' }, response) => {
    void answerTo(method, url, probed).then(([status, type, body]) => {
      const allow = status === 405 && { allow: 'GET, HEAD' };
      response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store', ...allow }).end(body);
    });
  });
  // The oldest connection gives way, so that idle ones cannot keep a supervisor's probe out.
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    const [oldest] = sockets;
    if (sockets.size > connectionsMax && oldest !== undefined) sockets.delete(oldest.destroy());
  });
  server.timeout = idleMs;
  try {
    await once(server.listen(address), 'listening');
  } catch (cause) {
    const line = `cannot listen on the address in the field http: ${messageOf(cause)}`;
    throw new CodedError('ERR_LISTEN_FAILED', line, { ...address }, { cause });
  }
  return () => server.close().closeAllConnections();
}

async function answerTo(method: string, url: string, probed: Probed): Promise<Answer> {
  const [path = ''] = url.split('?');
  const route = Object.hasOwn(routes, path) ? routes[path] : undefined;
  if (route === undefined) return text(404, `not found; allowed: ${Object.keys(routes).join(', ')}`);
  if (method !== 'GET' && method !== 'HEAD') return text(405, 'method not allowed; allowed: GET, HEAD');
  return route(probed).catch((error: unknown) => text(503, messageOf(error)));
}
