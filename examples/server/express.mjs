/** Express and keys without a build step: `DATA_DIRECTORY=./data node express.mjs`, after `npm install express`. */
import { once } from 'node:events';
import express from 'express';
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

const { QUORATE_DATABASE_URL: postgres, DATA_DIRECTORY: directory, PORT = 8080 } = process.env;

async function start() {
  const cluster = await Cluster.start({ storage: postgres ? { postgres } : { directory } });
  if (postgres)
    cluster.on('node-failed', ({ message }) => {
      console.error(message);
      process.exit(1);
    });
  try {
    return { cluster, kv: await Kv.open(cluster) };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

let started;
function open() {
  started ??= start().catch((error) => {
    started = undefined;
    throw error;
  });
  return started;
}
await open().catch(console.error);

const app = express();
app.put('/keys/:key', express.json(), async (request, response) => {
  const { kv } = await open();
  response.json({ revision: await kv.put(request.params.key, request.body) });
});
app.get('/keys/:key', async (request, response) => {
  const { kv } = await open();
  const entry = await kv.get(request.params.key);
  if (entry === undefined) response.sendStatus(404);
  else response.json(entry.value);
});

const server = app.listen(PORT, '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${server.address().port}`);

await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
setTimeout(() => server.closeAllConnections(), 10_000).unref(); // a slow client cannot delay the shutdown
await once(server.close(), 'close');
const running = await started;
await running?.kv.close();
await running?.cluster.stop();
