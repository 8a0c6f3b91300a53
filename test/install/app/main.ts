/** An app that uses every kind of thread. It is written so that it compiles to ESM and to CommonJS alike. */
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster, CodedError, hasCode } from 'quorate';
import { Files, Jobs } from 'quorate/services';
import type counter from './counter.js';

const [, program = '', directory = ''] = process.argv;
/** Under tsx too the modules are named by their compiled files. */
const beside = (name: string): URL => pathToFileURL(join(dirname(program), `${name}.js`));

async function main(): Promise<void> {
  const cluster = await Cluster.start<typeof counter>({
    nodes: 3,
    stateMachine: beside('counter'),
    storage: { directory },
  });
  // The rejected command below causes a warning, which would otherwise go to stderr.
  cluster.on('warning', () => {});
  const patient = { timeoutMs: 60_000 };
  const count: number = await cluster.propose({ add: 1 }, patient);
  console.log('count', count);
  // @ts-expect-error the types of the state machine reach the call
  void (() => cluster.propose({ add: 'one' }));
  const refusal: unknown = await cluster.propose({ add: -1 }, patient).catch((error) => error);
  console.log('refused', refusal instanceof CodedError && hasCode(refusal, 'ERR_COMMAND_FAILED'));

  const files = await Files.open(cluster, patient);
  await files.writeFile('/note.txt', 'buy milk', patient);
  console.log(await files.readFile('/note.txt', 'utf8'));

  const jobs = await Jobs.open(cluster, patient);
  console.log('square', await jobs.run<number>(beside('square'), 7));
  await cluster.stop();
}

void main();
