/**
 * The faults that can strike a cluster under load: what each one does, and how `--faults` names them.
 */
import { type ClusterFaults, majoritySize } from '@quorate/consensus';
import { invariant, optionInvalid, type Random } from '@quorate/core';
import { choice, listOf } from '../options.ts';
import { wordsOf } from '../report/words.ts';
import type { StorageKind } from '../result.ts';
import { filled, terminalWidth } from '../terminal/lines.ts';

/** The cluster at the moment at which a fault strikes. */
export interface Scene {
  readonly faults: Pick<ClusterFaults, 'kill' | 'restart' | 'pause' | 'resume' | 'partition' | 'heal'>;
  readonly leader: string;
  /** Every other node of its group that is up, in the order of the members. */
  readonly followers: readonly string[];
  /** All members of the cluster, if the leader's group may be on only some of them. */
  readonly members?: readonly string[] | undefined;
  /** Whether a killed node finds its data again: not if it was kept in memory only. */
  readonly isDurable: boolean;
  readonly random: Random;
}

/** A fault that has struck. */
export interface Struck {
  /** The node or link that was hit. */
  readonly target: string;
  /** Ends the fault; undefined if it lasts for good. */
  readonly mend: (() => Promise<void>) | undefined;
}

/** A fault that a run can schedule by name. */
export interface Fault {
  readonly name: string;
  /** One sentence: what happens, and how it is mended. */
  readonly sentence: string;
  /** The smallest cluster that it can strike. */
  readonly nodesMin: number;
  /** Whether it ends a node's thread. A node without a disk does not come back from that. */
  readonly isKill: boolean;
  strike(scene: Scene): Promise<Struck>;
}

export const leaderKill: Fault = {
  name: 'leader-kill',
  sentence: "the leader's thread is ended where it stands; later it restarts on the data that it left",
  nodesMin: 1,
  isKill: true,
  strike: (scene) => killNode(scene.leader, scene),
};

export const followerKill: Fault = {
  name: 'follower-kill',
  sentence: "a follower's thread is ended where it stands; later it restarts and catches up",
  nodesMin: 2,
  isKill: true,
  strike(scene) {
    const { followers, random } = scene;
    const follower = followers[random.below(followers.length)];
    invariant(follower !== undefined, 'a cluster of two or more has a follower to hit');
    return killNode(follower, scene);
  },
};

/** A node without a disk is not restarted: it has forgotten its vote, and could give it twice. */
async function killNode(node: string, { faults, isDurable }: Scene): Promise<Struck> {
  await faults.kill(node);
  return { target: node, mend: isDurable ? () => faults.restart(node) : undefined };
}

export const partition: Fault = {
  name: 'partition',
  sentence: 'the leader is cut off with a minority, while clients reach both sides; later the links heal',
  nodesMin: 2,
  isKill: false,
  async strike({ faults, leader, followers, members = followers }) {
    const companions = Math.max(Math.floor(followers.length / 2) - 1, 0);
    const minority = [leader, ...followers.slice(0, companions)];
    const majority = members.filter((node) => !minority.includes(node));
    await faults.partition([minority, majority]);
    return { target: `${minority.join(',')} | ${majority.join(',')}`, mend: () => faults.heal() };
  },
};

/** As a process stands still under SIGSTOP, or in a very long garbage collection. */
export const leaderPause: Fault = {
  name: 'leader-pause',
  sentence: "the leader's thread stands still, timers and all; later it goes on and must not be believed",
  nodesMin: 1,
  isKill: false,
  async strike({ faults, leader }) {
    await faults.pause(leader);
    return { target: leader, mend: () => faults.resume(leader) };
  },
};

const option = '--faults';
const faults: readonly Fault[] = [leaderKill, followerKill, partition, leaderPause];

/** What `--faults` takes for a run without any. */
const none = { name: 'none', sentence: 'nothing is done to the cluster' };
const names = [none, ...faults].map(({ name }) => name);

/** What `--faults list` prints: the name of each, and what it does. */
export function faultList(): string {
  const width = Math.max(...names.map((name) => name.length));
  const indent = ' '.repeat(width + 2);
  return [none, ...faults]
    .flatMap(({ name, sentence }) =>
      filled([name.padEnd(width + 1), ...wordsOf(` ${sentence}`)], indent, terminalWidth),
    )
    .join('\n');
}

/**
 * Reads `none`, or the names of faults, which then strike one after the other in that order.
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function readFaults(text: string): readonly Fault[] {
  const chosen = listOf(option, text, (name, item) => choice(name, item, names));
  if (chosen.includes(none.name) && chosen.length > 1) {
    throw optionInvalid(option, text, `${none.name} alone, or other faults`);
  }
  return chosen.flatMap((name) => faults.filter((fault) => fault.name === name));
}

/**
 * Refuses faults that would leave the cluster without a majority for good, and faults that it is too small for.
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function requireSurvivable(
  chosen: readonly Fault[],
  { nodes, storage }: { readonly nodes: number; readonly storage: StorageKind },
): void {
  const text = chosen.map(({ name }) => name).join(',');
  for (const { name, nodesMin } of chosen) {
    if (nodes < nodesMin) throw optionInvalid(option, text, `${name} with ${nodesMin} nodes or more`);
  }
  const kills = chosen.filter(({ isKill }) => isKill).length;
  if (storage === 'memory' && nodes - kills < majoritySize(nodes)) {
    const allowed = `as many kills as leave a majority: in memory, a killed node of ${nodes} never comes back`;
    throw optionInvalid(option, text, allowed);
  }
}
