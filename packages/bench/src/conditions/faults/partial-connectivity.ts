/**
 * The three scenarios of partial connectivity, from Harrison and Ng:
 * https://omnipaxos.com/blog/how-omnipaxos-handles-partial-connectivity-and-why-other-protocols-cant/
 */
import { invariant } from '@quorate/core';
import type { Fault, Scene } from './scene.ts';

export const quorumLoss: Fault = {
  name: 'quorum-loss',
  sentence: 'cuts all links except those of one follower, so that only it reaches a majority',
  nodesMin: 4,
  isKill: false,
  async strike(scene) {
    const [hub, ...rest] = followersOf(scene);
    await keepLinks(
      scene,
      [scene.leader, ...rest].map((node) => [hub, node]),
    );
    return { target: `around ${hub}`, mend: () => scene.faults.heal() };
  },
};

export const constrainedElection: Fault = {
  name: 'constrained-election',
  sentence: 'like quorum-loss, but that follower lags and the leader is isolated',
  nodesMin: 4,
  isKill: false,
  prepare(scene) {
    const [hub, ...rest] = followersOf(scene);
    return keepLinks(scene, [[hub], [scene.leader, ...rest]]);
  },
  async strike(scene) {
    const { faults, leader } = scene;
    invariant(faults.link !== undefined, 'constrained-election is planned only in one process');
    const [hub, ...rest] = followersOf(scene);
    await keepLinks(scene, [[leader], ...rest.map((node) => [hub, node])]);
    // Healing all links first would let the follower catch up.
    for (const node of rest) {
      await faults.link({ from: hub, to: node, partitioned: false });
      await faults.link({ from: node, to: hub, partitioned: false });
    }
    return { target: `around ${hub}, without ${leader}`, mend: () => faults.heal() };
  },
};

export const chained: Fault = {
  name: 'chained',
  sentence: 'cuts the link between the leader and one follower, which makes a chain of three nodes',
  nodesMin: 3,
  isKill: false,
  async strike(scene) {
    const [end, ...rest] = followersOf(scene);
    await keepLinks(scene, [scene.followers, [scene.leader, ...rest]]);
    return { target: `${scene.leader} | ${end}`, mend: () => scene.faults.heal() };
  },
};

function followersOf({ followers: [first, ...rest] }: Scene): [string, ...string[]] {
  invariant(first !== undefined, 'a cluster of three or more has a follower');
  return [first, ...rest];
}

/** Cuts the links between nodes that share no set. Members outside the leader's group keep all their links. */
function keepLinks({ faults, members = [] }: Scene, sets: readonly (readonly string[])[]): Promise<void> {
  const others = members.filter((node) => !sets.flat().includes(node));
  return faults.partition(sets.map((set) => [...set, ...others]));
}
