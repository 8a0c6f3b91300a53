/** The routes of the photo store. It has no accounts, and any visitor may kill a node: keep it on this machine. */
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { Cluster } from 'quorate';
import { encodableText, hasCode, messageOf } from 'quorate/core';
import type { Album } from './album.ts';

const page = new URL('./page.html', import.meta.url);
const uploadBytesMax = 20 * 2 ** 20;
const nodeNames = [...'abcdefgh'];

export function albumServer(album: Album, cluster: Cluster): Server {
  // Changes are PUT or DELETE, which a browser does not send for the page of another site.
  async function route(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://localhost');
    const [, kind, id = '', visitor = ''] = pathname.split('/');
    const send = (type: string, body: string | Uint8Array | undefined): void => {
      if (body === undefined) response.writeHead(404).end('not found');
      else response.writeHead(200, { 'content-type': type }).end(body);
    };
    const sendJson = (value: unknown): void => send('application/json', JSON.stringify(value));
    switch (`${request.method} /${kind}`) {
      case 'GET /':
        return send('text/html; charset=utf-8', await readFile(page));
      case 'GET /photos':
        return sendJson(await album.list());
      case 'PUT /photos':
        if (Number(request.headers['content-length']) <= uploadBytesMax)
          return sendJson(await album.add(encodableText(searchParams.get('title') ?? '', 100), request));
        return void response.writeHead(413).end('a photo has a known length of at most 20 MiB');
      case 'GET /thumbnails':
        return send('image/jpeg', await album.thumbnail(id));
      case 'GET /originals': {
        const photo = await album.original(id);
        if (photo === undefined) return sendJson(undefined);
        return pipeline(photo.stream, response.setHeader('content-type', photo.type));
      }
      case 'PUT /likes':
        return sendJson(await album.like(id, visitor));
      case 'GET /nodes':
        return sendJson(Object.entries(cluster.status().nodes).map(([name, { role }]) => ({ name, role })));
      case 'PUT /nodes':
        return sendJson(await (id === '' ? addNode(cluster) : cluster.faults.restart(id).then(() => id)));
      case 'DELETE /nodes':
        return sendJson(await cluster.faults.kill(id).then(() => id));
      default:
        return sendJson(undefined);
    }
  }

  return createServer((request, response) => {
    route(request, response).catch((error) => {
      if (response.headersSent) response.destroy();
      else response.writeHead(statusOf(error)).end(messageOf(error));
    });
  });
}

async function addNode(cluster: Cluster): Promise<string | undefined> {
  const { members } = cluster.status();
  const name = nodeNames.find((one) => !members.includes(one));
  if (name !== undefined) await cluster.reconfigure({ members: [...members, name] }, { timeoutMs: 60_000 });
  return name;
}

function statusOf(error: unknown): number {
  if (hasCode(error, 'ERR_OPTION_INVALID')) return 400;
  return hasCode(error, 'ERR_TASK_FAILED') ? 415 : 503;
}
