/**
 * Finds the voters that would hold up writes if they were needed for a quorum, or became the leader.
 *
 * Under load every follower lacks some entries, and their number says little. What matters is the time that it needs for
 * them, so the check watches each follower approach the index that its leader had applied when the check began.
 */
import type { NodeRoles } from '@quorate/consensus/format/node-message';

/** By node and group, how many entries a replica is behind. It lists only those that are too far behind. */
export type Lag = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** The answer of a node, with the monotonic times of the requester between which it was given. */
export interface TimedRoles extends NodeRoles {
  readonly askedAtMs: number;
  readonly answeredAtMs: number;
}

/** An election and a catch-up of this length fit into the default timeout of a call. */
export const catchUpMsMax = 2_000;

interface Follower {
  readonly target: number;
  readonly firstIndex: number;
  readonly firstAtMs: number;
  readonly appliedIndex: number;
  readonly lastIndex: number | undefined;
  readonly seenAtMs: number;
  /** How many of its answers have shown progress. */
  readonly steps: number;
}

export class LagWatch {
  /** By node and group, the followers that have not reached their targets. */
  readonly #followers = new Map<string, Map<number, Follower>>();

  constructor(nodes: ReadonlyMap<string, TimedRoles>) {
    const leaders = leadersByGroup(nodes.values());
    for (const [node, { voting, progress = [], answeredAtMs }] of nodes) {
      const votesIn = new Set(voting);
      const followers = new Map<number, Follower>();
      for (const [group, appliedIndex, lastIndex] of progress) {
        const { target = 0, members = [node] } = leaders.get(group) ?? {};
        if (appliedIndex >= target || !votesIn.has(group) || !members.includes(node)) continue;
        const first = { firstIndex: appliedIndex, firstAtMs: answeredAtMs, steps: 0 };
        followers.set(group, { target, ...first, appliedIndex, lastIndex, seenAtMs: answeredAtMs });
      }
      if (followers.size > 0) this.#followers.set(node, followers);
    }
  }

  /** Judges by two rounds of answers. The earlier one is ignored if a role has changed, because it may lack a target. */
  static between(
    earlier: ReadonlyMap<string, TimedRoles>,
    latest: ReadonlyMap<string, TimedRoles>,
  ): LagWatch {
    const rolesIn = (nodes: typeof latest): string =>
      JSON.stringify(Array.from(nodes, ([node, { voting, leading }]) => [node, voting, leading]));
    if (rolesIn(earlier) !== rolesIn(latest)) return new LagWatch(latest);
    const watch = new LagWatch(earlier);
    for (const [node, roles] of latest) watch.update(node, roles);
    return watch;
  }

  isWaitingFor(node: string): boolean {
    return (this.#followers.get(node)?.size ?? 0) > 0;
  }

  /** Takes a later answer. A replica that is missing from it has been moved or removed. */
  update(node: string, { progress = [], answeredAtMs: seenAtMs }: TimedRoles): void {
    const remaining = new Map<number, Follower>();
    for (const [group, appliedIndex, lastIndex] of progress) {
      const follower = this.#followers.get(node)?.get(group);
      if (follower === undefined || appliedIndex >= follower.target) continue;
      const steps = follower.steps + (appliedIndex > follower.appliedIndex ? 1 : 0);
      remaining.set(group, { ...follower, appliedIndex, lastIndex, seenAtMs, steps });
    }
    this.#followers.set(node, remaining);
  }

  lag(nowMs: number, heartbeatMs: number): Lag {
    const lag = new Map<string, Map<number, number>>();
    for (const [node, followers] of this.#followers) {
      const slow = [...followers].filter(([, follower]) => isTooSlow(follower, nowMs, heartbeatMs));
      if (slow.length > 0)
        lag.set(
          node,
          new Map(slow.map(([group, { target, appliedIndex }]) => [group, target - appliedIndex])),
        );
    }
    return lag;
  }
}

/** A deposed leader may still claim its group, and then the one that is further ahead counts. */
function leadersByGroup(nodes: Iterable<NodeRoles>) {
  const leaders = new Map<number, { target: number; members: readonly string[] | undefined }>();
  for (const { leading, progress = [] } of nodes) {
    const applied = new Map(progress.map(([group, index]) => [group, index]));
    for (const [group, , , , members] of leading) {
      const target = applied.get(group) ?? 0;
      if (target > (leaders.get(group)?.target ?? 0)) leaders.set(group, { target, members });
    }
  }
  return leaders;
}

function isTooSlow(follower: Follower, nowMs: number, heartbeatMs: number): boolean {
  const { target, firstIndex, firstAtMs, appliedIndex, lastIndex = target, seenAtMs } = follower;
  // A follower that holds the entries may learn only from the next heartbeat that they are committed.
  if (lastIndex >= target && nowMs - firstAtMs < 3 * heartbeatMs) return false;
  // A single step may be a snapshot whose transfer began long before the check, so it shows no rate.
  if (appliedIndex <= firstIndex || (follower.steps === 1 && lastIndex < target)) return true;
  const msPerEntry = (seenAtMs - firstAtMs) / (appliedIndex - firstIndex);
  return (target - appliedIndex) * msPerEntry > catchUpMsMax;
}
