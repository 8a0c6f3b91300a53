/** Spreads keys and requests over nodes. It needs no cluster: `node examples/dist/guides/scaling-keys-hashing.js`. */
import { Balancer, HashRing, jumpHash, rendezvousHash } from 'quorate/services';

const ring = new HashRing(['a', 'b', 'c']);
console.log('owner:', ring.nodeOf('user/42'));
ring.add('d'); // takes about a quarter of the keys; no other key moves
console.log('replicas:', ring.nodesOf('user/42', 2).join(' '));
console.log('shard:', jumpHash('user/42', 64));
console.log('cache:', rendezvousHash('user/42', ['a', 'b', 'c']));
const balancer = new Balancer(['a', 'b', 'c'], { policy: 'least-loaded' });
const node = balancer.pick(); // send the request there
balancer.done(node); // when the request has finished
