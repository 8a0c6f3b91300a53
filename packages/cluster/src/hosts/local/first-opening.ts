/** Opens the nodes at a start. It waits for a majority, and turns what happened to the others into warnings. */

import type { Client } from '@quorate/consensus/client/client';
import { isMismatch } from '@quorate/consensus/format/mismatch';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { type Clock, messageOf, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import type { ClusterIdentity } from '../../membership/cluster-directory.ts';
import { nonVotingWarning } from '../../membership/non-voting.ts';
import type { CheckedOptions } from '../../options/options.ts';
import { beginsWithoutVote } from './node-argument.ts';
import { openedInTime, requireOpened } from './start-timeout.ts';

export interface OpeningParts {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly identity: ClusterIdentity;
  readonly options: Pick<CheckedOptions, 'startTimeoutMs' | 'storage'>;
  readonly open: (node: NodeId) => Promise<void>;
  /** For a node that fails after the start has stopped waiting for it. */
  readonly warn: (message: string) => void;
}

/** How long a start waits for the remaining nodes once a majority has opened. */
const slowDiskMs = 5_000;

/** @returns warnings about the nodes that do not serve, or not yet, although a majority does */
export async function openNodes(parts: OpeningParts): Promise<string[]> {
  const { clock, nodes, identity, options, open, warn } = parts;
  const { startTimeoutMs: limitMs, storage } = options;
  // With addresses the other members may start later, so the start needs the own nodes, and only those.
  const { here } = identity;
  const needed = here?.length ?? majoritySize(identity.members.length);
  const nonVoting = identity.members.filter(
    (node) => nodes.includes(node) && beginsWithoutVote(identity, node) && !identity.joining.includes(node),
  );
  const openings = nodes.map((node) => ({
    node,
    opened: open(node),
    isMember: (here ?? identity.members).includes(node),
  }));
  const outcomes = await openedInTime(openings, needed, { slowMs: slowDiskMs, limitMs }, clock);
  requireOpened(openings, outcomes, { needed, limitMs, isOnDisk: storage !== 'memory' });
  const warnings = nonVoting.map(
    (node) =>
      `node ${node} has no record of a completed start: if its disk is blank, it has no vote until you call replace()`,
  );
  const unopened = openings.flatMap(({ node, opened }, at) => {
    const outcome = outcomes[at];
    if (outcome?.status === 'fulfilled') return [];
    // A replica that is left out for a mismatch has its own warning.
    if (outcome?.status === 'rejected')
      return isMismatch(outcome.reason) ? [] : [cannotServe(node, outcome.reason)];
    opened.catch((error) => {
      if (!isMismatch(error)) warn(cannotServe(node, error));
    });
    return [`node ${node} has not opened its disk in ${slowDiskMs} ms: the others serve without it`];
  });
  return [...warnings, ...unopened];
}

/** A node that is still joining may have no vote, if the process that added it ended in the middle of the change. */
export async function joinerWarning(
  node: NodeId,
  clients: { readonly numbered: readonly Client[]; readonly named: Promise<readonly Client[]> },
  withinMs: number,
  clock: Clock,
): Promise<string | undefined> {
  const deadlineMs = clock.nowMs() + withinMs;
  const named = await inTime(clock, withinMs, clients.named, () => []);
  return nonVotingWarning(node, [...clients.numbered, ...named], deadlineMs);
}

function cannotServe(node: string, error: unknown): string {
  return `node ${node} cannot serve: ${messageOf(error)}`;
}
