/** The process that counts the code which the cart example loads until its first write. Its parent kills it afterwards. */
import { type Debugger, Session } from 'node:inspector';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { answerRequests } from '../../platform/called-process.ts';
import { quietLog } from '../../platform/quiet-log.ts';
import cart from './cart.ts';

const patient = { timeoutMs: 60_000 };
const benchFolder = new URL('../..', import.meta.url).href;

async function countCode(directory: string): Promise<number> {
  const stateMachines = { cart: new URL('./cart.js', import.meta.url) };
  const cluster = await Cluster.start({ nodes: 3, stateMachines, storage: { directory }, log: quietLog });
  const carts = await DurableActors.open(cluster, 'cart', cart, patient);
  await carts.at('ada', patient).add('tea');
  return loadedBytes();
}

/** A debugger that attaches to a thread is told of every script that the thread has loaded. */
async function loadedBytes(): Promise<number> {
  let bytes = 0;
  const add = ({ url, length = 0 }: Debugger.ScriptParsedEventDataType): void => {
    if (url.startsWith('file:') && !url.startsWith(benchFolder)) bytes += length;
  };
  const session = new Session().setMaxListeners(0);
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => add(params));
  session.post('Debugger.enable');

  const threads: string[] = [];
  session.on('NodeWorker.attachedToWorker', ({ params }) => threads.push(params.sessionId));
  await new Promise((resolve) =>
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false }, resolve),
  );
  for (const sessionId of [...threads])
    await new Promise<void>((resolve) => {
      session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
        if (params.sessionId !== sessionId) return;
        const message = JSON.parse(params.message);
        if (message.method === 'Debugger.scriptParsed') add(message.params);
        else if (message.id === 1) resolve();
      });
      const message = JSON.stringify({ id: 1, method: 'Debugger.enable' });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
  return bytes;
}

export type StartRequests = { readonly countCode: typeof countCode };

answerRequests({ countCode });
