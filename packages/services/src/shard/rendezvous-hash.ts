/** Rendezvous hashing [Rendezvous]: a key belongs to the node with the highest score for it. */
import { hash } from 'node:crypto';
import { checkName } from '../limits.ts';
import { checkNodes } from './node-list.ts';

/**
 * The node of a key, whatever the order of the nodes. Computes one hash for each node: the score is the SHA-256 of the
 * node, a zero byte and the key.
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function rendezvousHash(key: string, nodes: readonly string[]): string {
  checkName('key', key);
  checkNodes(nodes, 1);
  return rendezvousOrder(key, nodes)[0] as string;
}

/** All nodes, the highest score first. A node that comes or goes leaves the order of the others as it is. */
export function rendezvousOrder(key: string, nodes: readonly string[]): string[] {
  return nodes
    .map((node) => ({ node, score: hash('sha256', `${node}\0${key}`, 'hex') }))
    .sort((one, other) => (one.score > other.score ? -1 : 1))
    .map(({ node }) => node);
}
