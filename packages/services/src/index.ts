/** The public surface of `@quorate/services`. */
export { Fence } from './lock/fence.ts';
export { Balancer, type BalancerOptions } from './shard/balancer.ts';
export { HashRing, type HashRingOptions } from './shard/hash-ring.ts';
export { jumpHash } from './shard/jump-hash.ts';
export { rendezvousHash } from './shard/rendezvous-hash.ts';
