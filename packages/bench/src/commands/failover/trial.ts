/**
 * One trial of `failover`: a whole cluster loses its leader at a random moment, and the time until it serves again is
 * measured.
 *
 * It serves again with the first write that is acknowledged after another node has told that it leads. Earlier ones do
 * not count: replies that the old leader had sent before the strike still arrive, and would make every failover look
 * instant. A node tells that it leads before it commits anything, so no reply of a new leader is missed.
 */
import { transferRepeatedly } from '@quorate/cli/internal';
import type { ClusterEvents, ClusterStatus } from '@quorate/cluster';
import { type Clock, CodedError, invariant, type Random } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import {
  leaderKill,
  leaderPause,
  partition,
  type Scene,
  type Struck,
} from '../../conditions/faults/faults.ts';
import { regionLoss } from '../../conditions/faults/region-loss.ts';
import { awaitWhole, leaderOfWhole } from '../../measurement/wholeness.ts';
import type { LoadedCluster } from '../../runner/outage/audited-load.ts';
import type { FailoverMeasure, FailoverTrial } from './result.ts';

/** A way to lose the leader. */
export interface FailoverKind {
  readonly name: string;
  readonly measure: FailoverMeasure;
  readonly strike: (scene: FailoverScene) => Promise<Struck>;
}

interface FailoverScene extends Scene {
  readonly transferLeadership: (to: string) => Promise<void>;
}

export const failoverKinds: readonly FailoverKind[] = [
  { name: 'crash', measure: 'first-ack', strike: leaderKill.strike },
  { name: 'hang', measure: 'first-ack', strike: leaderPause.strike },
  { name: 'partition', measure: 'first-ack', strike: partition.strike },
  { name: 'transfer', measure: 'longest-gap', strike: transfer },
];

/** It needs regions, and so is not among the kinds that run by default. */
export const regionKind: FailoverKind = { name: 'region', measure: 'first-ack', strike: regionLoss.strike };

/** Transfers leadership to a random follower, as an operator does before a restart. Failed attempts count too. */
async function transfer({ leader, followers, random, transferLeadership }: FailoverScene): Promise<Struck> {
  const to = followers[random.below(followers.length)];
  invariant(to !== undefined, 'a cluster of two or more has a follower to transfer to');
  await transferLeadership(to);
  return { target: `${leader} to ${to}`, mend: undefined };
}

/** A trial fails if the cluster takes longer than this to be calm, to serve again, or to be whole again. */
const trialMsMax = 20_000;
/**
 * How long to look for gaps after the first new acknowledgement, when the writes that were held up arrive in a burst;
 * and before the strike, to see the gaps that the machine and its disk cause.
 */
const aftermathMs = 50;

/**
 * @param options.calmMs how long one leader leads undisturbed before the strike; a random part of `periodMs` is
 * added, so that strikes fall on all phases of the protocol's timers alike
 * @throws CodedError `ERR_NO_QUORUM` when the cluster does not serve again or become whole in time; whatever keeps the
 * strike from being carried out
 */
export async function runTrial(
  loaded: LoadedCluster,
  kind: FailoverKind,
  options: { readonly calmMs: number; readonly periodMs: number; readonly random: Random },
): Promise<FailoverTrial> {
  const { cluster, group, acks, clock } = loaded;
  const { random } = options;
  const { before, calmGapMs } = await awaitCalm(loaded, options);
  const { leader } = before;
  const followers = Object.keys(group.status().nodes).filter((node) => node !== leader);

  const strikeMs = clock.nowMs();
  const succession = watchSuccession(loaded, before, () => clock.nowMs() - strikeMs);
  acks.openWindow();
  try {
    const striking = kind.strike({
      faults: cluster.faults,
      regions: cluster.regions,
      transferLeadership: (to) => transferRepeatedly(group, to),
      leader,
      followers,
      members: loaded.members,
      isDurable: true,
      random,
    });
    const firstAck = acks.nextAck(() => isSucceeded(group.status(), before));
    const served = Promise.race([firstAck, failureOf(striking)]);
    const firstAckMs = await within(trialMsMax, served, clock, 'no new leader acknowledged anything');
    const { target, mend } = await striking;
    await pause(clock, aftermathMs);
    const longestGapMs = acks.closeWindow(clock.nowMs());
    await mend?.();
    const after = await awaitWhole(group, { clock, withinMs: trialMsMax });
    return {
      target,
      nodeDownAfterMs: succession.nodeDownAfterMs(),
      leadersAfterMs: succession.leadersAfterMs,
      firstAckAfterMs: firstAckMs - strikeMs,
      longestGapMs,
      calmGapMs,
      termsPassed: after.term - before.term,
      wholeAfterMs: clock.nowMs() - strikeMs,
    };
  } finally {
    succession.stop();
  }
}

/**
 * Waits until one leader has led undisturbed for the time asked for. The wait ends by the clock and not with news
 * from a node, because that comes with a heartbeat, and every strike would follow one.
 */
async function awaitCalm(
  { group, acks, clock }: LoadedCluster,
  options: { readonly calmMs: number; readonly periodMs: number; readonly random: Random },
): Promise<{
  readonly before: { readonly leader: string; readonly term: number };
  readonly calmGapMs: number;
}> {
  const { calmMs, periodMs, random } = options;
  const untilMs = clock.nowMs() + trialMsMax;
  while (clock.nowMs() < untilMs) {
    const before =
      leaderOfWhole(group.status()) ?? (await awaitWhole(group, { clock, withinMs: trialMsMax }));
    await pause(clock, Math.max(0, calmMs + random.next() * periodMs - aftermathMs));
    acks.openWindow();
    await pause(clock, aftermathMs);
    const calmGapMs = acks.closeWindow(clock.nowMs());
    const now = leaderOfWhole(group.status());
    if (now?.leader === before.leader && now.term === before.term) return { before, calmGapMs };
  }
  throw new CodedError('ERR_NO_QUORUM', `no leader was stable for ${calmMs} ms within ${trialMsMax} ms`, {
    calmMs,
  });
}

/** Whether another node says of itself that it leads, in a later term. What followers say of it does not count. */
function isSucceeded(
  { leader, nodes }: ClusterStatus,
  old: { readonly leader: string; readonly term: number },
): boolean {
  const leads = leader === undefined || leader === old.leader ? undefined : nodes[leader];
  return leads?.role === 'leader' && leads.term > old.term;
}

/** Rejects if the work does, and never resolves. */
function failureOf(work: Promise<unknown>): Promise<never> {
  return work.then(() => new Promise<never>(() => undefined));
}

async function within<T>(ms: number, work: Promise<T>, clock: Clock, complaint: string): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(ms, () =>
      reject(new CodedError('ERR_NO_QUORUM', `${complaint} within ${ms} ms`, { ms })),
    );
    work.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** Notes what the app hears while the leadership changes: that the old leader's thread has ended, and who led next. */
function watchSuccession(
  { cluster, group }: LoadedCluster,
  old: { readonly leader: string; readonly term: number },
  elapsedMs: () => number,
): Pick<FailoverTrial, 'leadersAfterMs'> & {
  readonly nodeDownAfterMs: () => number | null;
  readonly stop: () => void;
} {
  const leadersAfterMs: number[] = [];
  let downAfterMs: number | null = null;
  const onLeader = ({ node, term, group: number }: ClusterEvents['leader'][0]): void => {
    if (number !== group.number) return;
    // Late news of the old leader may still arrive.
    if (node !== old.leader && term > old.term) leadersAfterMs.push(elapsedMs());
  };
  const onDown = ({ node }: ClusterEvents['node-down'][0]): void => {
    if (node === old.leader) downAfterMs ??= elapsedMs();
  };
  cluster.on('leader', onLeader).on('node-down', onDown);
  return {
    leadersAfterMs,
    nodeDownAfterMs: () => downAfterMs,
    stop: () => void cluster.off('leader', onLeader).off('node-down', onDown),
  };
}
