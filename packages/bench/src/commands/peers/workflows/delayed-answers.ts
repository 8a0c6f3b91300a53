/** A proxy on loopback that makes a server seem distant. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { systemClock } from '@quorate/core';

/** `work` gets a URL of the same server, under which each answer arrives later. */
export async function withDelayedAnswers<T>(
  url: string,
  delayMs: number,
  work: (url: string) => Promise<T>,
): Promise<T> {
  const { hostname, port } = new URL(url);
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: hostname, port: Number(port), noDelay: true });
    client.on('error', () => undefined).on('close', () => server.destroy());
    server.on('error', () => undefined).on('close', () => systemClock.after(delayMs, () => client.destroy()));
    server.on('data', (answer) => systemClock.after(delayMs, () => client.write(answer)));
    client.pipe(server);
  });
  await once(proxy.listen(0, hostname), 'listening');
  const delayed = new URL(url);
  delayed.port = String((proxy.address() as AddressInfo).port);
  return await work(delayed.href).finally(() => proxy.close());
}
