/**
 * The rules by which blank members found a cluster, or join one that exists. They have no I/O: `Founder` applies them.
 *
 * A member that has heard all others pledges the record of all names and disks, durably and only once. The cluster is
 * founded when every disk of the record has pledged it. So two clusters never share a disk, and a disk that is not in the
 * record, such as a wiped one, can only join without a vote. Silence decides nothing.
 * See docs/internals/cluster.md.
 */

import type { ClusterRoster } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId, printable } from '@quorate/core';
import {
  clusterIdOf,
  type FoundingRecord,
  type FoundingTerms,
  isFounded,
  termsHashOf,
} from './founding-record.ts';
import { type FounderGreeting, termsTextLengthMax, versionsToldMax } from './greeting.ts';

/** A member of an existing cluster that has dialled this process, and so expects it to be part of that cluster. */
export interface Caller {
  readonly node: NodeId;
  readonly address: string;
  readonly clusterId: string;
}

/** What a process knows while it founds. */
export interface FoundingView {
  readonly terms: FoundingTerms;
  /** Of this process's state machine, ascending; only 0 if it has none. Undefined if all members have the same module. */
  readonly versions?: readonly number[] | undefined;
  /** The disks of the members in this process. They are durable. */
  readonly own: ReadonlyMap<NodeId, string>;
  /** It is durable. */
  readonly pledge: FoundingRecord | undefined;
  readonly caller: Caller | undefined;
  /** The latest greeting under each name. */
  readonly founders: ReadonlyMap<NodeId, FounderGreeting>;
  /** The cluster of a member that has answered. */
  readonly cluster: { readonly clusterId: string; readonly roster: ClusterRoster } | undefined;
}

export type FoundingStep =
  /** `conflicts` has a sentence for each member that has answered, but stands in the way. */
  | { readonly type: 'wait'; readonly unheard: readonly NodeId[]; readonly conflicts: Conflicts }
  | { readonly type: 'pledge'; readonly record: FoundingRecord }
  | { readonly type: 'found'; readonly record: FoundingRecord }
  | { readonly type: 'join'; readonly clusterId: string; readonly roster: ClusterRoster }
  | { readonly type: 'fail'; readonly error: CodedError };

type Conflicts = ReadonlyMap<NodeId, string>;

export const startAgainAdvice =
  'If none of the members has started successfully, stop them all, empty their directories and start them again';

export function nextFoundingStep(view: FoundingView): FoundingStep {
  const { pledge, cluster } = view;
  if (cluster === undefined) return pledge === undefined ? beforePledge(view) : afterPledge(view, pledge);
  const isOwn = pledge !== undefined && clusterIdOf(pledge) === cluster.clusterId;
  return isOwn ? { type: 'found', record: pledge } : { type: 'join', ...cluster };
}

function beforePledge({ terms, own, founders, versions, caller }: FoundingView): FoundingStep {
  const others = terms.members.filter((node) => !own.has(node));
  const unheard = others.filter((node) => !founders.has(node));
  const conflicts = new Map<NodeId, string>();
  for (const [node, heard] of founders) {
    if (heard.terms !== termsHashOf(terms))
      conflicts.set(node, `${node} wants ${heard.termsText}, and this process ${termsTextOf(terms)}`);
  }
  // A member that has not answered may belong to a cluster already, and then the options of the others do not matter.
  if (unheard.length > 0) return { type: 'wait', unheard, conflicts };
  if (caller !== undefined) return afterCall(caller, others.includes(caller.node));
  if (conflicts.size > 0) return failure(conflicts, 'Give all of them the same nodes, algorithm and groups');
  const disks = terms.members.map((node) => own.get(node) ?? founders.get(node)?.disk ?? '');
  if (versions === undefined) return { type: 'pledge', record: { ...terms, disks } };
  // Members that applied one log under different versions would diverge.
  const told = new Map(
    terms.members.map((node) => [node, founders.get(node)?.versions ?? versions.slice(-versionsToldMax)]),
  );
  const version = versions.findLast((one) => [...told.values()].every((other) => other.includes(one)));
  if (version !== undefined) return { type: 'pledge', record: { ...terms, disks, version } };
  const lines = new Map([...told].map(([node, theirs]) => [node, `${node} has ${versionsTextOf(theirs)}`]));
  return failure(lines, 'Give all of them the same stateMachine');
}

/** A caller that the options name may still answer a hello, and then this process joins its cluster. */
function afterCall({ node, address, clusterId }: Caller, isListed: boolean): FoundingStep {
  const line = printable(`${node} at ${address} expects this process in the existing cluster ${clusterId}`);
  const advice =
    'To join that cluster, list its members in the option nodes. To found a new one, stop them and empty this directory';
  return isListed
    ? { type: 'wait', unheard: [], conflicts: new Map([[node, `${line}. ${advice}`]]) }
    : failure(new Map([[node, line]]), advice);
}

function versionsTextOf(versions: readonly number[]): string {
  return versions.includes(0) ? 'no state machine' : `version ${versions.join(' and ')} of the state machine`;
}

function afterPledge({ own, founders }: FoundingView, record: FoundingRecord): FoundingStep {
  const clusterId = clusterIdOf(record);
  const unheard: NodeId[] = [];
  const conflicts = new Map<NodeId, string>();
  for (const [at, node] of record.members.entries()) {
    if (own.has(node)) continue;
    const heard = founders.get(node);
    if (heard !== undefined && heard.disk !== record.disks[at]) {
      // This may be a second process of that name, and the first may still pledge.
      conflicts.set(node, `${node} has another disk than when the founding began`);
    } else if (heard?.pledge === undefined) {
      unheard.push(node);
    } else if (heard.pledge !== clusterId) {
      const line = `${node} has pledged to found a cluster with other disks`;
      return failure(new Map([[node, line]]), startAgainAdvice);
    }
  }
  const { length } = record.members;
  return isFounded(length - unheard.length - conflicts.size, length)
    ? { type: 'found', record }
    : { type: 'wait', unheard, conflicts };
}

function failure(conflicts: Conflicts, advice: string): FoundingStep {
  const line = `the members cannot found a cluster: ${[...conflicts.values()].join('; ')}. ${advice}`;
  const reasons = Object.fromEntries(conflicts);
  return { type: 'fail', error: new CodedError('ERR_FOREIGN_DATA', line, { reasons }) };
}

/** What the founder of this disk tells the others. */
export function greetingOf(
  { terms, pledge, versions }: Pick<FoundingView, 'terms' | 'pledge' | 'versions'>,
  disk: string,
): FounderGreeting {
  return {
    disk,
    terms: termsHashOf(terms),
    termsText: termsTextOf(terms).slice(0, termsTextLengthMax),
    pledge: pledge && clusterIdOf(pledge),
    versions: versions?.slice(-versionsToldMax),
  };
}

function termsTextOf({ members, algorithm, acceptQuorum, groups }: FoundingTerms): string {
  const quorum = acceptQuorum === undefined ? '' : ` with acceptQuorum ${acceptQuorum}`;
  return `${groups === 1 ? '' : `${groups} groups of `}${algorithm}${quorum} on ${members.join(', ')}`;
}
