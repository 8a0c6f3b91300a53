// @module-tag slow
/** `quorate serve` on a directory, without addresses. */
import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Folder, freeAddresses, get, patient } from './command.ts';

test('an app connects to the directory, the endpoints answer, and SIGTERM ends it with 0', async () => {
  const folder = new Folder();
  const [http = ''] = await freeAddresses(1);
  folder.write('etc/quorate.json', {
    nodes: 1,
    storage: { directory: '../data' },
    http,
    kv: { lostAfterMs: 5_000 },
  });
  const server = folder.start('serve etc/quorate.json');
  await server.logged(/^ready/);

  const slowly = { timeoutMs: 60_000 };
  const cluster = await Cluster.connect({ directory: join(folder.path, 'data'), ...slowly });
  onTestFinished(() => cluster.stop());
  // The field `kv` must not have fixed the layout.
  const kv = await Kv.open(cluster, { shards: 2, replicas: 1, ...slowly });
  await kv.put('greeting', 'hello', slowly);
  expect(await kv.get('greeting', slowly)).toMatchObject({ value: 'hello' });
  await cluster.stop();

  await vi.waitFor(async () => {
    expect(await get(http, '/ready')).toEqual([200, 'ready\n']);
    expect(await get(http, '/health?verbose')).toEqual([
      200,
      '{"status":"ok","problems":[],"failuresTolerated":0}\n',
    ]);
    expect(await get(http, '/metrics')).toEqual([
      200,
      expect.stringMatching(
        /quorate_node_up\{node="a"\} 1\n.*quorate_healthy 1\n.*quorate_failures_tolerated 0\n/s,
      ),
    ]);
  }, patient);
  expect(await get(http, '/')).toEqual([404, 'not found; allowed: /live, /ready, /health, /metrics\n']);
  expect((await fetch(`http://${http}/live`, { method: 'POST' })).status).toBe(405);

  // Idle connections cannot keep a probe out.
  const idle = Array.from({ length: 300 }, () =>
    connect(Number(http.split(':')[1]), '127.0.0.1').on('error', () => undefined),
  );
  await Promise.allSettled(idle.map((socket) => once(socket, 'connect')));
  const probe = request(`http://${http}/live`, { agent: false }).end();
  expect((await once(probe, 'response'))[0].resume().statusCode).toBe(200);
  for (const socket of idle) socket.destroy();

  expect(await server.end('SIGTERM')).toMatchObject({ code: 0, stderr: '' });
  expect(server.log.at(-1)?.event).toBe('stopped');
}, 300_000);
