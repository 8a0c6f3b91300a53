/** The four ways to run, for simulated machines. */
import type { ClusterOptions } from '@quorate/cluster';

export const directory = '/data';
export const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
export const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';

/** The machine and the options of each process. */
export const ways: Record<string, (readonly [string, ClusterOptions])[]> = {
  'one process': [['a', { storage: { directory } }]],
  'a shared directory': ['a', 'a'].map((name) => [name, { storage: { directory, shared: true } }]),
  'several machines': Object.keys(nodes).map((here) => [
    here,
    { storage: { directory }, nodes, here, secret },
  ]),
  etcd: ['a', 'b'].map((name) => [
    name,
    { storage: { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } } },
  ]),
};
