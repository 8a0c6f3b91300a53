/**
 * Short schedules for three nodes. In each round one node is frozen with whatever it believes, while the other two
 * elect a leader and get part of the way with its work. Successive quorums then share only one node, so anything that
 * this node forgets or misreports breaks a safety property within a few rounds.
 */
import { assertNever, type NodeId, seededRandom } from '@quorate/core';
import type { Role } from '../../protocol.ts';
import { type Envelope, ProtocolCluster } from '../cluster.ts';
import type { AnyProtocol } from '../conformance-case.ts';

export const nodes = ['a', 'b', 'c'] as NodeId[];

/** Every action is valid in every state, so any part of a schedule is a schedule too. */
export type Action =
  | { readonly type: 'freeze' | 'stall-disk' | 'restart'; readonly node: NodeId }
  /** Delivers every message that was ever sent to the node, or `only` the one with this number. */
  | { readonly type: 'redeliver'; readonly node: NodeId; readonly only?: number }
  | { readonly type: 'await-candidate' | 'await-leader' | 'await-commit' | 'propose' | 'read' | 'resume' }
  | { readonly type: 'wait'; readonly ms: number };

const rounds = 8;
const electionMsMax = 900;
/** Two heartbeats, after which a follower has normally caught up. */
const catchUpMs = 120;

/** @param acceptQuorum the size of a commit quorum; a majority if undefined */
export function randomSchedule(seed: number, acceptQuorum = 2): Action[] {
  const random = seededRandom(seed);
  const pick = <T>(list: readonly T[]): T => list[random.below(list.length)] as T;
  const schedule: Action[] = [{ type: 'wait', ms: 20 }];
  const add = (chance: number, ...actions: Action[]): boolean =>
    random.chance(chance) && schedule.push(...actions) > 0;
  // Some bugs need several rounds in a row that no other fault disturbs.
  const faultChance = pick([0, 0.15, 0.3]);
  let running = nodes;
  for (let round = 0; round < rounds; round++) {
    const frozen = pick(running);
    running = nodes.filter((node) => node !== frozen);
    const node = pick(running);
    add(0.5, { type: 'propose' });
    add(1, { type: 'freeze', node: frozen });
    // The node that has just resumed may still believe that it leads.
    add(0.2, { type: 'propose' });
    add(0.2, { type: 'read' });
    const stallsEarly = add(faultChance, { type: 'stall-disk', node });
    add(faultChance, { type: 'await-candidate' }, { type: 'redeliver', node: pick(running) });
    add(1, { type: 'await-leader' });
    const stalls = stallsEarly || add(faultChance, { type: 'stall-disk', node });
    add(0.5, { type: 'read' });
    add(0.6, { type: 'propose' });
    add(0.2, { type: 'propose' });
    if (!add(0.4, { type: 'await-commit' })) add(0.5, { type: 'wait', ms: pick([1, 3, 5, 10, catchUpMs]) });
    add(faultChance / 2, { type: 'redeliver', node: pick(running) });
    add(stalls ? 1 : faultChance, { type: 'restart', node });
    if (seed % 3 === 2) {
      // A node that leads again gets the replies of its earlier reigns.
      schedule.push({ type: 'read' }, { type: 'wait', ms: 10 });
      for (const one of running) schedule.push({ type: 'redeliver', node: one });
    }
    // With any other quorum, either an election or a commit needs all three nodes.
    if (acceptQuorum !== 2)
      add(0.5, { type: 'resume' }, { type: 'await-leader' }, { type: 'propose' }, { type: 'await-commit' });
  }
  return schedule;
}

/** Applies actions to a new cluster, which throws as soon as a step is unsafe. */
export class ScheduleRun {
  readonly cluster: ProtocolCluster<unknown, unknown>;
  readonly #sent: Envelope<unknown>[] = [];
  #proposals = 0;
  #hasProgressed = false;

  constructor(protocol: AnyProtocol, seed: number, acceptQuorum?: number) {
    this.cluster = new ProtocolCluster({
      protocol,
      nodes,
      seed,
      appointed: 'a',
      network: { delayMs: [1, 1] },
      syncMs: [2, 2],
      // With one entry in each message, a round can end between any two entries, as in [Raft fig. 8].
      options: {
        appendBytesMax: 1,
        appendsInFlightMax: seed % 4 === 0 ? 8 : 1,
        ...(acceptQuorum !== undefined && { acceptQuorum }),
      },
    });
    this.cluster.hold = (envelope) => {
      this.#sent.push(envelope);
      return false;
    };
    this.cluster.onEffect = (_, { type }) => {
      this.#hasProgressed ||= type === 'role' || type === 'committed';
    };
  }

  apply(action: Action): void {
    const { cluster } = this;
    switch (action.type) {
      case 'freeze':
        cluster.partition(nodes.filter((node) => node !== action.node));
        for (const node of nodes) cluster.node(node).paused = node === action.node;
        return;
      case 'resume':
        cluster.partition(nodes);
        for (const node of nodes) cluster.resume(node);
        return;
      case 'stall-disk':
        return cluster.holdDisk(action.node);
      case 'restart': {
        const { paused } = cluster.node(action.node);
        cluster.crash(action.node);
        cluster.restart(action.node);
        if (paused) cluster.pause(action.node);
        return;
      }
      case 'redeliver':
        if (cluster.node(action.node).paused) return;
        for (const [at, old] of this.#sent.filter(({ to }) => to === action.node).entries())
          if (at === (action.only ?? at)) cluster.deliver(old);
        return;
      case 'await-candidate':
        return this.#runUntil(() => this.#inRole('candidate').length > 0 || this.#hasLeader(), electionMsMax);
      case 'await-leader':
        return this.#runUntil(() => this.#hasLeader(), electionMsMax);
      case 'await-commit': {
        const { length } = cluster.safety.chosen;
        return this.#runUntil(() => cluster.safety.chosen.length > length, catchUpMs);
      }
      case 'propose':
        for (const node of this.#inRole('leader')) cluster.propose(node, `v${++this.#proposals}`);
        return;
      case 'read':
        for (const node of this.#inRole('leader')) cluster.read(node);
        return;
      case 'wait':
        return cluster.run(action.ms);
      default:
        assertNever(action, 'an action');
    }
  }

  #inRole(role: Role): NodeId[] {
    return nodes.filter((node) => !this.cluster.node(node).paused && this.cluster.status(node).role === role);
  }

  /** A leader does not count if the other running node is already in a later reign. */
  #hasLeader(): boolean {
    const { cluster } = this;
    const leader = cluster.leader();
    if (leader === undefined) return false;
    const { reign } = cluster.status(leader);
    return nodes.every((node) => cluster.node(node).paused || cluster.status(node).reign <= reign);
  }

  /** Stops within one message delay, so that nothing sent by the awaited step has arrived yet. */
  #runUntil(holds: () => boolean, limitMs: number): void {
    this.#hasProgressed = true;
    for (let ms = 0; ms < limitMs && !(this.#hasProgressed && holds()); ms++) {
      this.#hasProgressed = false;
      this.cluster.run(1);
    }
  }
}
