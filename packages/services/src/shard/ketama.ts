/** Where [Ketama] puts keys and nodes on a circle of 2^32 positions. */
import { hash } from 'node:crypto';

/** An MD5 digest has 16 bytes. */
const pointsPerDigest = 4;

export function positionOfKey(key: string): number {
  return hash('md5', key, 'buffer').readUInt32LE(0);
}

export function positionsOfNode(node: string, count: number): number[] {
  const positions: number[] = [];
  for (let number = 0; positions.length < count; number++) {
    const digest = hash('md5', `${node}-${number}`, 'buffer');
    for (let at = 0; at < pointsPerDigest; at++) positions.push(digest.readUInt32LE(4 * at));
  }
  return positions.slice(0, count);
}

/**
 * How many points a node gets. Ketama rounds down to whole digests, and so does this if `points` is whole digests.
 * @param relativeWeight 1 for a node of average weight
 */
export function pointCount(points: number, relativeWeight: number): number {
  const step = points % pointsPerDigest === 0 ? pointsPerDigest : 1;
  // Without the margin, a rounding error in the average weight could cost a whole step.
  return step * Math.floor((points * relativeWeight) / step + 1e-9);
}
