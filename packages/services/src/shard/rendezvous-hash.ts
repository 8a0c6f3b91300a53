/** Rendezvous hashing [Rendezvous]: a key belongs to the node with the highest score for it. */
import { hash } from 'node:crypto';
import { checkNoOptions } from '@quorate/core/internal';
import { checkName } from '../format/limits.ts';
import { checkNodes } from './node-list.ts';

/**
 * Maps a key to one of `nodes` with rendezvous hashing. The order of the nodes does not matter.
 *
 * It computes one score per node, the SHA-256 of the node's name, a zero byte and the key, and returns the
 * node with the highest score.
 *
 * @throws `ERR_OPTION_INVALID` if the key or a name is invalid, or `nodes` is empty or has duplicates.
 *
 * @example
 * ```ts
 * const cache = rendezvousHash('user/42', ['a', 'b', 'c']);
 * ```
 */
export function rendezvousHash(key: string, nodes: readonly string[]): string;
export function rendezvousHash(key: string, nodes: readonly string[], surplus?: unknown): string {
  checkNoOptions('rendezvousHash', surplus, 'for weights, use a HashRing');
  checkName('key', key);
  checkNodes(nodes, 1);
  return rendezvousOrder(key, nodes)[0] as string;
}

/** Sorts the nodes by descending score. Adding or removing a node does not change the order of the others. */
export function rendezvousOrder(key: string, nodes: readonly string[]): string[] {
  return nodes
    .map((node) => ({ node, score: hash('sha256', `${node}\0${key}`, 'hex') }))
    .sort((one, other) => (one.score > other.score ? -1 : 1))
    .map(({ node }) => node);
}
