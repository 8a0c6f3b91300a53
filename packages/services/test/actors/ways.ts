/** The processes of a simulated app, in each way to run. */
import type { ClusterOptions } from '@quorate/cluster';

export const storage = { directory: '/data' };
const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
export const ways = {
  'one process': [['a', { storage }]],
  'a shared directory': ['a', 'a'].map((name) => [name, { storage: { ...storage, shared: true } }]),
  'several machines': Object.keys(nodes).map((here) => [here, { storage, nodes, here, secret }]),
  etcd: [['a', { storage: { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } } }]],
} satisfies Record<string, Way>;
export type Way = [machine: string, ClusterOptions][];
