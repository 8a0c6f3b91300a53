/** One Restate server on loopback, without telemetry. With its defaults, it syncs its log before it answers. */
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { createServer } from 'node:http2';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../platform/free-ports.ts';
import { isInstalled, loadClient, locate, versionOf } from '../client-packages.ts';
import { type Server, startMsMax, withMembers } from '../member-processes.ts';
import { stepCount, syncedOnce, type WorkflowSystem } from './workflow-system.ts';

/** The parts of the package that are used. It is optional, so the build does not depend on its declarations. */
interface Sdk {
  workflow(definition: object): object;
  createEndpointHandler(options: object): () => void;
}

interface Context {
  run<T>(name: string, step: () => T): Promise<T>;
}

const [sdk, launcher] = ['@restatedev/restate-sdk', '@restatedev/restate-server'];
const host = '127.0.0.1';
const tryAgainMs = 50;
/** `node:http` takes less CPU time than the `fetch` of Restate's own client. */
const agent = new Agent({ keepAlive: true });

export const restate: WorkflowSystem = {
  name: 'Restate',
  operations: ['workflow'],
  acknowledgement: syncedOnce('one Restate server'),
  find: async () =>
    isInstalled(sdk) && program() !== undefined
      ? { system: `Restate ${versionOf(`${launcher}/package.json`)}` }
      : { install: `npm install ${sdk} ${launcher}` },
  async withServer(directory, work) {
    const [node, admin, ingress, app] = (await freePorts(4)).map(String);
    const server: Server = {
      name: 'Restate',
      command: program() ?? launcher,
      env: {
        HOME: directory,
        // Its client for Lambda could otherwise ask the cloud's metadata service for a region.
        AWS_EC2_METADATA_DISABLED: 'true',
        RESTATE_DISABLE_TELEMETRY: 'true',
        RESTATE_LISTEN_MODE: 'tcp',
        RESTATE_BIND_IP: host,
        RESTATE_ADVERTISED_HOST: host,
        RESTATE_BIND_PORT: node,
        RESTATE_ADMIN__BIND_PORT: admin,
        RESTATE_INGRESS__BIND_PORT: ingress,
        RESTATE_LOG_FILTER: 'warn,restate_ingress_http::server=info',
        RESTATE_LOG_FORMAT: 'json',
      },
      options: { cwd: directory },
      readyText: 'Ingress HTTP listening',
      logsTo: 'stdout',
    };
    const plan = { clientUrl: `http://${host}:${ingress}`, args: [] };
    return withMembers(server, Promise.resolve([plan]), () => work([admin, ingress, app].join()));
  },
  async openApp(ports) {
    const [admin = 0, ingress = 0, app = 0] = ports.split(',').map(Number);
    process.env['RESTATE_LOGGING'] = 'ERROR';
    const { workflow, createEndpointHandler } = loadClient<Sdk>(sdk);
    const run = async (context: Context, input: number): Promise<number> => {
      let sum = input;
      for (let step = 0; step < stepCount; step++) sum = await context.run('add', () => sum + 1);
      return sum;
    };
    const services = [workflow({ name: 'flow', handlers: { run } })];
    await once(createServer(createEndpointHandler({ services })).listen(app, host), 'listening');
    await untilAccepted(() => post(admin, '/deployments', { uri: `http://${host}:${app}` }));
    await untilAccepted((attempt) => post(ingress, `/flow/first-${attempt}/run`, 0));
    return (id, input) => post(ingress, `/flow/${id}/run`, input);
  },
};

/** The launcher would leave the server running when it is killed, so the binary is started directly. */
function program(): string | undefined {
  const manifest = locate(`${launcher}/package.json`);
  const binary = `${launcher}-${process.platform}-${process.arch}/bin/restate-server`;
  return manifest && locate(binary, [manifest]);
}

/** The server listens before its partitions have leaders, and learns of a deployment a little later. */
async function untilAccepted(send: (attempt: number) => Promise<unknown>): Promise<unknown> {
  const untilMs = performance.now() + startMsMax;
  for (let attempt = 1; ; attempt++) {
    try {
      return await send(attempt);
    } catch (error) {
      if (performance.now() > untilMs) throw error;
      await sleep(tryAgainMs);
    }
  }
}

async function post(port: number, path: string, body: unknown): Promise<unknown> {
  const options = {
    host,
    port,
    path,
    agent,
    method: 'POST',
    headers: { 'content-type': 'application/json' },
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(options, resolve).on('error', reject).end(JSON.stringify(body));
  });
  const [{ statusCode = 0 }, answer] = [response, await text(response)];
  if (statusCode >= 300) throw new Error(`Restate has answered ${statusCode}: ${answer}`);
  return JSON.parse(answer);
}
