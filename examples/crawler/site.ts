/** A small site on loopback, in which page n links to the pages 2n and 2n + 1, and back to the first. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const pageCount = 100;

export async function serveSite(): Promise<{ readonly home: string } & Disposable> {
  let brokenPage: number | undefined = 13;
  const server = createServer((request, response) => {
    const page = Number(request.url?.slice(1));
    if (!(page >= 1 && page <= pageCount)) response.writeHead(404).end();
    else if (page === brokenPage) {
      // The first response for this page has a truncated header, and its body never comes.
      brokenPage = undefined;
      response.writeHead(200, { 'x-notice': '{"text":' }).flushHeaders();
    } else {
      const targets = [1, 2 * page, 2 * page + 1].filter((target) => target <= pageCount);
      response.end(targets.map((target) => `<a href="/${target}">${target}</a>`).join('\n'));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    home: `http://127.0.0.1:${(server.address() as AddressInfo).port}/1`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
