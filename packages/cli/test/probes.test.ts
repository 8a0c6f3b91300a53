import type { Cluster } from '@quorate/cluster';
import { expect, onTestFinished, test } from 'vitest';
import { serveProbes } from '../src/serve/probes.ts';
import { freeAddresses } from './command.ts';

test('the endpoints leave out the details of problems, except for the code of an error', async () => {
  const problems = [
    'node a misses the deadlines of group g, because wake() fails (Unexpected "secret" (line 1)\nsecret)',
    'node b has failed (ERR_LOG_CORRUPT: secret): replace b',
    'node c is down (cut off secr',
  ];
  const cluster = {
    health: async () => ({ status: 'degraded', problems }),
    ready: () => Promise.reject(new Error(problems.slice(0, 2).join('; '))),
  } as unknown as Cluster;
  const port = Number((await freeAddresses(1))[0]?.split(':')[1]);
  onTestFinished(await serveProbes({ host: '127.0.0.1', port }, { cluster, hindrance: undefined }));
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
  expect(await (await get('/health')).json()).toEqual({
    status: 'degraded',
    problems: [
      'node a misses the deadlines of group g, because wake() fails',
      'node b has failed (ERR_LOG_CORRUPT): replace b',
      'node c is down',
    ],
  });
  expect(await (await get('/ready')).text()).toMatch(/^node a misses(?!.*secr)/s);
});
