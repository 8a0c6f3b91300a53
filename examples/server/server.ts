/** The routes of the server, and the status codes of its errors. */

import { type FastifyBaseLogger, type FastifyInstance, fastify } from 'fastify';
import { type Cluster, CodedError, type ErrorCode } from 'quorate';
import type { Kv } from 'quorate/services';

/** After 503 a write has had no effect. After 504 it may have: read the key, or retry with `ifRevision`. */
const statusCodes: Partial<Record<ErrorCode, number>> = {
  ERR_OPTION_INVALID: 400,
  ERR_VALUE_INVALID: 400,
  ERR_NOT_FOUND: 404,
  ERR_CONFLICT: 409,
  ERR_LOCK_HELD: 409,
  ERR_OVERLOADED: 503,
  ERR_NO_QUORUM: 503,
  ERR_STOPPED: 503,
  ERR_UPGRADE_PENDING: 503,
  ERR_OUTCOME_UNKNOWN: 504,
};

/** Twice the deadline of a call: a request that takes longer waits for its client. */
const closingMsMax = 10_000;

interface KeyRequest {
  Params: { '*': string };
  Querystring: { ifRevision?: number };
}

const conditional = {
  schema: {
    querystring: {
      type: 'object',
      properties: { ifRevision: { type: 'integer', minimum: 0 } },
      additionalProperties: false,
    },
  },
};

export function kvServer(
  cluster: Pick<Cluster, 'health' | 'prometheus'>,
  kv: Kv,
  log: FastifyBaseLogger,
): FastifyInstance {
  // By default Fastify drops an unknown parameter, and a misspelt condition would write without one.
  const server = fastify({ loggerInstance: log, ajv: { customOptions: { removeAdditional: false } } });

  server.get<KeyRequest>('/keys/*', async ({ params }) => {
    const entry = await kv.get(params['*']);
    if (entry === undefined) throw new CodedError('ERR_NOT_FOUND', 'there is no such key');
    return entry;
  });

  server.put<KeyRequest>('/keys/*', conditional, async ({ params, query, body }) => {
    if (body === undefined) throw new CodedError('ERR_VALUE_INVALID', 'the body has to hold the value');
    return { revision: await kv.put(params['*'], body, { ...query }) };
  });

  server.delete<KeyRequest>('/keys/*', conditional, async ({ params, query }) => ({
    existed: await kv.delete(params['*'], { ...query }),
  }));

  server.get('/health', async (_, reply) => {
    const health = await cluster.health();
    return reply.code(health.status === 'unavailable' ? 503 : 200).send(health);
  });

  server.get('/metrics', async (_, reply) =>
    reply.type('text/plain; version=0.0.4').send(await cluster.prometheus()),
  );

  server.setErrorHandler((error, request, reply) => {
    // Fastify's own errors, such as that for invalid JSON, have their status codes.
    if (!(error instanceof CodedError)) throw error;
    const status = statusCodes[error.code] ?? 500;
    if (status >= 500) request.log.error({ err: error }, 'a call has failed');
    if (status === 503) reply.header('retry-after', '1');
    return reply.code(status).send({ code: error.code, message: error.message });
  });

  endConnectionsAtClose(server);
  return server;
}

/** `close` waits for every connection that was busy, and a client may keep one alive long after its answer. */
function endConnectionsAtClose(server: FastifyInstance): void {
  let isClosing = false;
  server.addHook('preClose', async () => {
    isClosing = true;
    setTimeout(() => server.server.closeAllConnections(), closingMsMax).unref();
  });
  server.addHook('onSend', async (_, reply) => {
    if (isClosing) reply.header('connection', 'close');
  });
}
