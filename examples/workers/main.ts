/**
 * Runs three processes of `worker.ts` on one port and one directory: `node examples/dist/workers/main.js`. It replaces a
 * worker that dies. SIGHUP reloads the workers one at a time, and SIGINT or SIGTERM stops them.
 */
import cluster, { type Worker } from 'node:cluster';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

cluster.setupPrimary({ exec: fileURLToPath(new URL('./worker.js', import.meta.url)) });
const serving = new Set<Worker>();
let isStopping = false;

/** Resolves with whether the new worker has become ready. */
function start(): Promise<boolean> {
  const worker = cluster.fork();
  return new Promise((resolve) => {
    worker.once('message', () => {
      serving.add(worker);
      resolve(true);
    });
    worker.once('exit', () => {
      if (serving.delete(worker) && !isStopping) void start();
      resolve(false);
    });
  });
}

async function reload(): Promise<void> {
  for (const old of [...serving]) {
    if (isStopping || !(await start())) return; // if the new release cannot start, the old one keeps serving
    serving.delete(old);
    old.process.kill('SIGTERM');
    if (!old.isDead()) await once(old, 'exit');
  }
  console.log('reloaded');
}

function stop(): void {
  isStopping = true;
  for (const worker of Object.values(cluster.workers ?? {})) worker?.process.kill('SIGTERM');
}

let reloading = Promise.resolve();
process.on('SIGINT', stop).on('SIGTERM', stop);
process.on('SIGHUP', () => {
  reloading = reloading.then(reload);
});

if ((await Promise.all([start(), start(), start()])).includes(false)) {
  process.exitCode = 1;
  stop();
} else console.log('ready');
