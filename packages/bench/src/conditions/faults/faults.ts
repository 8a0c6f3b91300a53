/**
 * The faults that can be injected into a cluster under load: what each one does, and how `--faults` names them.
 */

import { majoritySize } from '@quorate/consensus';
import { invariant, optionInvalid } from '@quorate/core';
import type { StorageKind } from '../../measurement/result.ts';
import { filled, terminalWidth } from '../../platform/lines.ts';
import { listOf } from '../../platform/options.ts';
import { wordsOf } from '../../platform/words.ts';
import { variantName } from '../variants/variant-query.ts';
import { faultIn, isModulePath } from './fault-module.ts';
import { chained, constrainedElection, quorumLoss } from './partial-connectivity.ts';
import { isRegionLoss, readRegionLoss, regionLoss } from './region-loss.ts';
import type { Fault, Scene, Struck } from './scene.ts';
import { readSlowFault, slowKindOf, slowKinds } from './slow-faults.ts';

export type { Fault, Scene, Struck };

export const leaderKill: Fault = {
  name: 'leader-kill',
  sentence: "kills the leader's thread, and later restarts it with its data",
  nodesMin: 1,
  isKill: true,
  strike: (scene) => killNode(scene.leader, scene),
};

export const followerKill: Fault = {
  name: 'follower-kill',
  sentence: "kills a follower's thread, and later restarts it so that it catches up",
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
  sentence:
    'isolates the leader in a minority while the default client reaches both sides, and later heals the links',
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

/** Suspends the leader, as SIGSTOP or a very long garbage collection would. */
export const leaderPause: Fault = {
  name: 'leader-pause',
  sentence: "freezes the leader's thread and its timers, and later resumes it as a stale leader",
  nodesMin: 1,
  isKill: false,
  async strike({ faults, leader }) {
    await faults.pause(leader);
    return { target: leader, mend: () => faults.resume(leader) };
  },
};

export const processKill: Fault = {
  name: 'process-kill',
  sentence: "kills the leader's process with SIGKILL, and later restarts it; needs --processes",
  nodesMin: 2,
  isKill: true,
  async strike({ processes, leader }) {
    invariant(processes !== undefined, 'process-kill is planned only with several processes');
    await processes.kill(leader);
    return { target: leader, mend: () => processes.restart(leader) };
  },
};

/**
 * The follower that lags is the one whose turn it is to succeed the leader. With three nodes, it is also part of the only
 * quorum that is left.
 */
export const laggingKill: Fault = {
  name: 'lagging-kill',
  sentence: "cuts a follower off from the leader until it lags, and then kills the leader's thread",
  nodesMin: 3,
  isKill: true,
  prepare({ faults, leader, followers, members = [leader, ...followers] }) {
    // The follower stays linked to the others, so that nothing has to be healed while they elect a leader.
    const allBut = (one: string | undefined): string[] => members.filter((node) => node !== one);
    return faults.partition([allBut(leader), allBut(followers[0])]);
  },
  async strike(scene) {
    const { target, mend } = await killNode(scene.leader, scene);
    const healAndRestart = async (): Promise<void> => {
      await scene.faults.heal();
      await mend?.();
    };
    return { target: `${target}, while ${scene.followers[0]} lags`, mend: mend && healAndRestart };
  },
};

const option = '--faults';
const faults: readonly Fault[] = [
  leaderKill,
  followerKill,
  partition,
  leaderPause,
  processKill,
  laggingKill,
  quorumLoss,
  constrainedElection,
  chained,
  regionLoss,
];

/** What `--faults` takes for a run without any. */
const none = { name: 'none', sentence: 'injects no fault into the cluster' };
const names = [none, ...faults, ...slowKinds].map(({ name }) => name);

/** What `--faults list` prints: the name of each, and what it does. */
export function faultList(): string {
  const width = Math.max(...names.map((name) => name.length));
  const indent = ' '.repeat(width + 2);
  const slow = slowKinds.map(({ name, sentence, defaults }) => ({
    name,
    sentence: `${sentence} (default: ${variantName(name, defaults)})`,
  }));
  return [none, ...faults, ...slow]
    .flatMap(({ name, sentence }) =>
      filled([name.padEnd(width + 1), ...wordsOf(` ${sentence}`)], indent, terminalWidth),
    )
    .join('\n');
}

/**
 * Parses a comma-separated list of faults, or `none`. A run injects the faults in this order. Each is a name, which for a
 * slow fault may have settings as in `slow-links:by=300ms`, or the path of a module whose default export is a `Fault`.
 * @throws CodedError `ERR_OPTION_INVALID`.
 */
export function readFaults(text: string): readonly Fault[] {
  const chosen = listOf(option, text, (_, item) => item);
  if (chosen.includes(none.name) && chosen.length > 1) {
    throw optionInvalid(option, text, `${none.name} alone, or other faults`);
  }
  return chosen.filter((item) => item !== none.name).map(readFault);
}

function readFault(text: string): Fault {
  const slow = slowKindOf(text);
  if (slow !== undefined) return readSlowFault(option, text, slow);
  if (isRegionLoss(text)) return readRegionLoss(text);
  if (isModulePath(text)) return faultIn(text);
  const fault = faults.find(({ name }) => name === text.split(':')[0]);
  if (fault === undefined) throw optionInvalid(option, text, `${names.join(', ')}, or the path of a module`);
  if (fault.name !== text) throw optionInvalid(option, text, `${fault.name} without settings`);
  return fault;
}

/**
 * Checks that the cluster is large enough for the faults, and that they do not cost it its majority permanently.
 * @throws CodedError `ERR_OPTION_INVALID` otherwise.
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
    const allowed = `only as many kills as leave a majority of ${nodes} nodes, because a killed node cannot rejoin with --storage memory`;
    throw optionInvalid(option, text, allowed);
  }
}
