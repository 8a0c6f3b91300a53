/** A stand-in for a model's API. It needs three steps for any question, and sends five words a second. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const steps = ['I will look that up.', 'I have found three sources.', 'They all say yes. Done.'];

const server = createServer(async (request, response) => {
  const messages = (await json(request).catch(() => [])) as string[];
  for (const word of steps[messages.length - 1]?.split(/(?= )/) ?? [])
    response.write(await setTimeout(200, word));
  response.end();
});
await once(server.listen(0, '127.0.0.1').unref(), 'listening');

export const model = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
