/** Judges the health of a cluster from what its nodes have answered. */

import type { MemberStatus } from '@quorate/consensus/format/message';
import { describeGroup } from '@quorate/consensus/format/names';
import type { NodeRoles, ServiceFindings, TroubledRuns } from '@quorate/consensus/format/node-message';
import { saysUnapplied } from '@quorate/consensus/format/recognized-texts';
import { describeSkew } from '@quorate/consensus/state/wall-time';
import { brokenLinks, type GroupTolerance, toleranceOfGroups } from './failure-tolerance.ts';
import { isLate } from './node-questions.ts';
import type { Lag } from './replica-lag.ts';
import { runWarnings } from './troubled-runs.ts';
import type { WrongClock } from './wrong-clocks.ts';

/** The answer of `Cluster.health`. */
export interface ClusterHealth {
  /**
   * `ok`: nothing is wrong, and in a cluster of three or more members any one of them may stop now. `degraded`: all
   * groups can commit, but there are `problems`. `unavailable`: at least one group cannot commit for this app.
   */
  readonly status: 'ok' | 'degraded' | 'unavailable';
  /**
   * Human-readable descriptions of the problems; empty if the status is `ok`. Only the detail in parentheses may quote the
   * app's errors or data.
   */
  readonly problems: readonly string[];
  /**
   * How many more members may fail now, whichever they are, while the weakest group or shard keeps its quorum and every
   * file stays readable. It is 0 while that is not known. Absent only on etcd and PostgreSQL.
   */
  readonly failuresTolerated?: number;
  /** How many replicas of available groups and copies of file blocks are known to be missing. Absent if none are. */
  readonly missingCopies?: number;
  /** For each member that is too far behind, the entries that it has yet to apply, in all groups. Absent if none is. */
  readonly entriesBehind?: Readonly<Record<string, number>>;
  /** For each member with a wrong clock, how far that is ahead; negative if behind. Absent if none has, or without members. */
  readonly clockSkewMs?: Readonly<Record<string, number>>;
  /** What should be corrected, but does not affect the status. Absent if there is nothing. */
  readonly warnings?: readonly string[];
}

export interface HealthFindings {
  /** For each node its answer, or why there is none, such as `is down (killed)`. */
  readonly nodes: ReadonlyMap<string, NodeRoles | string>;
  /** Whether a quorum of group 0 has confirmed its leader. */
  readonly isConfirmed: boolean;
  /** Whether group 0 has shown in another way that it has a quorum: see `late-reads.ts`. */
  readonly hasProgressed?: boolean;
  /** As the leader of group 0 sees them; empty without one. */
  readonly members: readonly MemberStatus[];
  /** The groups that the app uses; with addresses, all. All nodes of a placed group may be down, and then none reports it. */
  readonly usedGroups: Iterable<number>;
  /** As the clients were told it. A replica that could not be opened is missing from its node's answer. */
  readonly failureOf: (node: string) => NodeRoles['failure'] | undefined;
  readonly nameOf: (group: number) => string | undefined;
  /** Of the group's state machine, as the app has it; undefined if it has none. */
  readonly versionOf: (group: number) => number | undefined;
  readonly memberCount: number;
  /** A sentence for each module that a member lacks. */
  readonly missingModules: readonly string[];
  /** It is only a warning, because an old instance lacks the groups that a deploy adds. */
  readonly unlistedGroups?: string | undefined;
  /** See `HostView.isolationNote`. */
  readonly isolationNote?: string | undefined;
  /** The descriptors or threads that the app's thread lacks. */
  readonly shortage?: string | undefined;
  /** What only this process can notice, because it has the app's code. */
  readonly ownProblems?: readonly string[];
  /** Null if the controller was not found. */
  readonly services: ServiceFindings | null;
  /** Of the workflows in rows. The nodes report those of the log. */
  readonly troubledRuns?: readonly TroubledRuns[] | undefined;
  /** A write that takes longer counts as hung. */
  readonly hungAfterMs: number;
  /**
   * Set if there is no time to look again. A group that is about to get a leader is then a problem, and not an outage.
   * `slowNodes` are those that `slowNodesOf` has found during this check.
   */
  readonly lastLook?: { readonly slowNodes: ReadonlySet<string> };
  /** These two take time, so they are measured only for a cluster that is available. */
  readonly lag?: Lag;
  readonly wrongClocks?: ReadonlyMap<string, WrongClock>;
}

const groupsNamedMax = 5;
/** A smaller cluster cannot tolerate a failure, so it is not expected to. */
const tolerantMembersMin = 3;

export function judgeHealth(findings: HealthFindings): ClusterHealth {
  const { problems, warnings, groups, working } = judgeNodes(findings);
  if (findings.isolationNote !== undefined) problems.push(findings.isolationNote);
  if (findings.unlistedGroups !== undefined) warnings.push(findings.unlistedGroups);
  const { shortage } = findings;
  // A node of this process may have reported it already.
  if (shortage !== undefined && !problems.some((problem) => problem.endsWith(shortage)))
    problems.push(`this process ${shortage}`);
  const broken = brokenLinks(working);
  for (const [one, other] of broken) problems.push(`the link between nodes ${one} and ${other} is broken`);
  problems.push(
    ...findings.missingModules,
    ...(findings.ownProblems ?? []),
    ...(findings.services?.problems ?? []),
  );
  const { lag, wrongClocks } = findings;
  const unreliable = judgeLagAndClocks(working, broken.flat(), findings);
  problems.push(...unreliable.problems);
  const canStandIn = (node: string, group: number): boolean =>
    !(lag?.get(node)?.has(group) || wrongClocks?.has(node) || working.get(node)?.hasUnfitDisk);
  const tolerances = toleranceOfGroups(working, broken, canStandIn);
  const served = new Set(tolerances.map(({ group }) => group));
  const isStalled = !findings.isConfirmed && served.has(0) && problems.some(saysUnapplied);
  if (!findings.isConfirmed && !isStalled) {
    if (findings.hasProgressed && served.has(0))
      problems.push(`answers are slow in ${listed([0], findings)}`);
    else served.delete(0);
  }
  const leaderless = [...groups].filter((group) => !served.has(group));
  const awaited = leaderless.filter(isAwaitedBy(working, findings));
  const unserved = leaderless.filter((group) => !awaited.includes(group));
  if (awaited.length > 0) problems.push(`no leader has reported yet in ${listed(awaited, findings)}`);
  const outages = [
    ...(isStalled ? [`reads get no answer in ${listed([0], findings)}`] : []),
    ...(unserved.length === 0 ? [] : [`no leader with a quorum in ${listed(unserved, findings)}`]),
    ...otherVersions([...working.values()], findings),
  ];
  if (served.has(0)) problems.push(...lostMajorities(unserved, findings));
  const { failuresTolerated, missingCopies } = totalOf(tolerances, findings.services?.copies ?? [null]);
  const rest = {
    ...(missingCopies > 0 && { missingCopies }),
    ...unreliable.figures,
    ...(warnings.length > 0 && { warnings }),
  };
  const slow = [...working].flatMap(([node, { slowness }]) => (slowness ? `node ${node} ${slowness}` : []));
  if (outages.length > 0)
    return {
      status: 'unavailable',
      problems: [...outages, ...problems, ...slow],
      failuresTolerated: 0,
      ...rest,
    };
  // A node or a link that is down weakens most groups, and listing them would only hide the cause.
  if (problems.length === 0) problems.push(...weaknesses(tolerances, findings));
  // A rollout continues despite slow members and their lag, so neither may hide another weakness.
  else if (slow.length > 0 && problems.length === unreliable.problems.length)
    problems.push(
      ...weaknesses(
        toleranceOfGroups(working, broken, () => true),
        findings,
      ),
    );
  problems.push(...slow);
  if (awaited.length > 0) return { status: 'degraded', problems, failuresTolerated: 0, ...rest };
  return { status: problems.length === 0 ? 'ok' : 'degraded', problems, failuresTolerated, ...rest };
}

function judgeNodes(findings: HealthFindings) {
  const problems: string[] = [];
  const warnings: string[] = [];
  const groups = new Set(findings.usedGroups);
  const working = new Map<string, NodeRoles>();
  for (const [node, roles] of findings.nodes) {
    if (typeof roles === 'string') {
      const step = roles.includes('ERR_LOG_CORRUPT') ? stepToReplace(node, findings) : '';
      problems.push(`node ${node} ${roles}${step}`);
      continue;
    }
    const { voting, learning, failed } = roles;
    for (const group of [...voting, ...learning, ...failed]) groups.add(group);
    const hindrance = hindranceOf(node, roles, findings);
    if (hindrance === undefined) working.set(node, roles);
    else problems.push(`node ${node} ${hindrance}`);
    const failure = roles.failure ?? findings.failureOf(node);
    const where = failed.length > 0 ? ` in ${listed(failed, findings)}` : '';
    const step = failure?.code === 'ERR_LOG_CORRUPT' ? stepToReplace(node, findings) : '';
    if (failure)
      problems.push(`node ${node} has failed${where} (${failure.code}: ${failure.message})${step}`);
    if (learning.length > 0)
      problems.push(`node ${node} has no vote in ${listed(learning, findings)}${stepToVote(node, findings)}`);
    for (const problem of roles.problems ?? []) problems.push(`node ${node} ${problem}`);
    for (const warning of roles.warnings ?? []) warnings.push(`node ${node} ${warning}`);
  }
  warnings.push(
    ...runWarnings([findings, ...working.values()].flatMap(({ troubledRuns = [] }) => troubledRuns)),
  );
  const digests = new Set(Array.from(working.values(), ({ clients }) => clients));
  if (digests.size > 1) {
    const lists = Array.from(working, ([node, { clients = 'no clientsFile' }]) => `${node} has ${clients}`);
    // The rolling restart that adds the option waits for the health `ok`.
    digests.delete(undefined);
    (digests.size > 1 ? problems : warnings).push(`the members admit different clients: ${lists.join(', ')}`);
  }
  return { problems, warnings, groups, working };
}

/** @param cutOff the nodes with a broken link. Like those that do not work, they lag for a cause that is named already. */
function judgeLagAndClocks(
  working: ReadonlyMap<string, NodeRoles>,
  cutOff: readonly string[],
  findings: HealthFindings,
) {
  const problems: string[] = [];
  const behind: [string, number][] = [];
  const skews: [string, number][] = [];
  for (const [node, byGroup] of findings.lag ?? []) {
    if (!working.has(node) || cutOff.includes(node)) continue;
    const entries = [...byGroup.values()].reduce((sum, count) => sum + count, 0);
    behind.push([node, entries]);
    const amount = `${entries} ${entries === 1 ? 'entry' : 'entries'}`;
    problems.push(`node ${node} is ${amount} behind in ${listed([...byGroup.keys()], findings)}`);
  }
  for (const [node, { aheadMs, of }] of findings.wrongClocks ?? []) {
    skews.push([node, aheadMs]);
    problems.push(
      `node ${node} has a clock that is ${describeSkew(aheadMs)} that of node ${of}: synchronize the clocks`,
    );
  }
  const figures = {
    ...(behind.length > 0 && { entriesBehind: Object.fromEntries(behind) }),
    ...(skews.length > 0 && { clockSkewMs: Object.fromEntries(skews) }),
  };
  return { problems, figures };
}

/** The cluster neither adds nor stops a node that waits for a vote, so the operator has to be told what to do. */
function stepToVote(node: string, findings: HealthFindings): string {
  const { members } = findings;
  if (members.length === 0 || members.some(({ name }) => name === node)) return stepToReplace(node, findings);
  return ': it is not a member. Run or repeat the change of members, and stop the node if that succeeds without it';
}

/** The members are known only while group 0 has a leader, and a sole member has nobody to copy from. */
function stepToReplace(node: string, { members }: HealthFindings): string {
  if (members.length < 2) return '';
  return `: if its data is lost or damaged, replace ${node}. See "A lost machine" in the runbook`;
}

/**
 * A group is awaited if it is being created, or if a slow answer is all that keeps it from showing its quorum. Loading from
 * a store delays the answers of all groups, and a restart would only begin it again.
 */
function isAwaitedBy(
  working: ReadonlyMap<string, NodeRoles>,
  findings: HealthFindings,
): (group: number) => boolean {
  const { lastLook, nodes } = findings;
  const answers = [...working.values()];
  if (lastLook === undefined) return () => false;
  const absent = [...nodes.keys()].filter((node) => !working.has(node));
  const isOnlyLate = (node: string): boolean =>
    isLate(nodes.get(node)) && answers.every(({ unheard }) => unheard?.includes(node) === false);
  const areMostAbsent = answers.length <= nodes.size / 2;
  // If most nodes are late although group 0 has shown its quorum, the delay is on the side of the requester.
  const isRequesterSlow =
    areMostAbsent && (findings.isConfirmed || findings.hasProgressed === true) && absent.every(isOnlyLate);
  if (areMostAbsent && !isRequesterSlow) return () => false;
  const isOneSlow =
    absent.length === 1 && absent.every((node) => lastLook.slowNodes.has(node) && isLate(nodes.get(node)));
  // A node that is behind takes old groups for new ones, so the highest number counts.
  const numbers = answers.flatMap(({ newGroupsFrom }) => newGroupsFrom ?? []);
  const newFrom = numbers.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...numbers);
  const isLoading = answers.some(({ loading }) => loading !== undefined);
  return (group) =>
    !answers.some(({ failed, learning }) => failed.includes(group) || learning.includes(group)) &&
    (isOneSlow || isRequesterSlow || isLoading || group >= newFrom);
}

/**
 * `replace` needs a quorum in every group, so it cannot help one that has lost the disks of its majority. That is possible
 * only if at least as many members are down or blank as still vote in the group. A slow member has its disk.
 */
function lostMajorities(unserved: readonly number[], findings: HealthFindings): readonly string[] {
  const answers = [...findings.nodes.values()];
  const voters = answers
    .filter((roles) => typeof roles !== 'string')
    .filter(({ voting }) => voting.includes(0));
  const absent = Math.max(0, findings.memberCount - voters.length - answers.filter(isLate).length);
  const stranded = unserved.filter((group) => {
    const surviving = voters.filter(({ voting }) => voting.includes(group)).length;
    // A failed `replace` gives a blank member its vote in group 0, but not in the group without a majority.
    const blank = voters.filter(({ learning }) => learning.includes(group)).length;
    return surviving > 0 && absent + blank >= surviving;
  });
  if (stranded.length === 0) return [];
  return [
    `if most disks of ${listed(stranded, findings)} are lost for good, use \`quorate recover\`: see "A shard without a majority" in the runbook`,
  ];
}

function totalOf(groups: readonly GroupTolerance[], copies: ServiceFindings['copies']) {
  let failuresTolerated = Number.POSITIVE_INFINITY;
  let missingCopies = 0;
  for (const group of groups) {
    failuresTolerated = Math.min(failuresTolerated, group.failuresTolerated);
    missingCopies += group.missingReplicas;
  }
  for (const count of copies) {
    const { missing, fewest = Number.POSITIVE_INFINITY } = count ?? { missing: 0, fewest: 0 };
    failuresTolerated = Math.min(failuresTolerated, Math.max(0, fewest - 1));
    missingCopies += missing;
  }
  return { failuresTolerated, missingCopies };
}

/** Why the cluster is not `ok` although all its nodes and links work. */
function weaknesses(tolerances: readonly GroupTolerance[], findings: HealthFindings): readonly string[] {
  if (findings.services === null)
    return ['the background work has not reported whether all data has its copies'];
  const named = (some: readonly GroupTolerance[]): string =>
    listed(
      some.map(({ group }) => group).sort((one, other) => one - other),
      findings,
    );
  const incomplete = tolerances.filter(({ missingReplicas }) => missingReplicas > 0);
  if (incomplete.length > 0) return [`not all replicas of ${named(incomplete)} have started`];
  const weak = tolerances.filter(({ failuresTolerated }) => failuresTolerated === 0);
  if (weak.length === 0 || findings.memberCount < tolerantMembersMin) return [];
  return [`too few replicas in ${named(weak)} to keep a quorum if one member stops`];
}

/** The groups that do not serve the app's version, as while an upgrade waits or after its trial has failed. */
function otherVersions(nodes: readonly NodeRoles[], findings: HealthFindings): readonly string[] {
  const byVersions = new Map<string, { inForce: number; wanted: number; groups: Set<number> }>();
  for (const [group, , inForce, served] of nodes.flatMap(({ leading }) => leading)) {
    const wanted = findings.versionOf(group) ?? inForce;
    if (served.includes(wanted)) continue;
    const key = `${inForce} ${wanted}`;
    if (!byVersions.has(key)) byVersions.set(key, { inForce, wanted, groups: new Set() });
    byVersions.get(key)?.groups.add(group);
  }
  return [...byVersions.values()].map(({ inForce, wanted, groups }) => {
    const where = listed(
      [...groups].sort((one, other) => one - other),
      findings,
    );
    return `version ${inForce} of the state machine is in force in ${where}, and this app has version ${wanted}`;
  });
}

/** Why a node that has answered cannot help to commit. */
function hindranceOf(node: string, roles: NodeRoles, findings: HealthFindings): string | undefined {
  const { syncingForMs, failed } = roles;
  // A log that has failed keeps its last write in progress, and its replicas tell the cause.
  if (syncingForMs > findings.hungAfterMs && roles.voting.length + roles.learning.length > 0)
    return `has waited ${Math.round(syncingForMs)} ms for its disk, which hangs or is full`;
  const silentForMs = findings.members.find(({ name }) => name === node)?.silentForMs ?? 0;
  // A node whose replica of group 0 has failed is called silent, although its other groups continue.
  if (silentForMs > 0 && !failed.includes(0)) return `has not been heard by a majority for ${silentForMs} ms`;
  return undefined;
}

function listed(groups: readonly number[], { nameOf }: HealthFindings): string {
  const others = groups.filter((group) => group !== 0);
  if (others.length === 0) return describeGroup(0);
  const names = others.slice(0, groupsNamedMax).map((group) => nameOf(group) ?? group);
  const more = others.length > names.length ? ` and ${others.length - names.length} more` : '';
  const list = `${others.length === 1 ? 'group' : 'groups'} ${names.join(', ')}${more}`;
  return groups.includes(0) ? `${describeGroup(0)} and ${list}` : list;
}
