/**
 * Moves the keys off the nodes that leave. The app's thread relays them, so it does not matter whether the nodes reach
 * each other, or whom each of them takes for a member.
 */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { ActorSource, ServiceActors } from '@quorate/cluster/groups/service-actor';
import type { HandOver } from '@quorate/cluster/groups/service-hand-over';
import { CodedError, hasCode } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { onePer } from '../collections/one-per.ts';
import { rootOf } from './hash-tree.ts';
import { answers, type Request } from './message.ts';
import { type NodeStatus, Nodes, patienceMs } from './nodes.ts';
import { type Ask, transfer } from './transfer.ts';

/** When each node last acknowledged a write of this process. A node that falls silent may be the only one that has it. */
export const latestWritesOf = onePer<AbortSignal, Map<string, number>>(() => new Map());

type Source = Pick<ActorSource, 'clock' | 'stopped'>;

/** How long a node that the hand-over can do without may be silent. */
const graceMs = 1_000;
/** After this, a silent node that is about to be stopped may leave if the others are known to have its keys. */
const silentLeaverMs = 3_000;
const resealMs = 100;
/** How long the store of a node that fills itself may stay unchanged before the relay takes over. */
const ownPullMs = 6_000;
const ownPullPollMs = 200;
const attemptsMax = 3;

/** @throws CodedError ERR_DATA_LOST */
export async function handOver(
  cluster: Source,
  actors: ServiceActors<Request>,
  step: HandOver,
): Promise<void> {
  const nodes = new Nodes(actors, cluster.clock, step.signal);
  const relay = new Relay(cluster, nodes, step);
  if (step.phase === 'fill') return relay.fill();
  const leaving = step.leaving.filter((node) => !step.lost.includes(node));
  let rollCall: Request = ['status'];
  if (step.phase === 'leave') {
    const id = environmentOf(cluster).nonce();
    rollCall = ['seal', id];
    // It rejects only when the cluster stops.
    for (const node of step.leaving)
      keepSealed(cluster, actors, { node, id }, step.signal).catch(() => undefined);
  }
  for (let attempt = 1; ; attempt++) {
    const problem = await relay.drain(leaving, rollCall, attempt > 1);
    if (problem === undefined) return;
    if (attempt === attemptsMax) throw new CodedError('ERR_DATA_LOST', problem, { nodes: leaving });
    // Together the attempts can wait longer than a change may stall, and a forced change needs their verdict.
    step.onProgress(attempt, attemptsMax);
  }
}

/** The seal is repeated because a node forgets it when it restarts. It does not expire, so no timer can end it early. */
async function keepSealed(
  { clock, stopped }: Source,
  actors: ServiceActors<Request>,
  { node, id }: { node: string; id: string },
  until: AbortSignal,
): Promise<void> {
  while (!until.aborted && !stopped.aborted) {
    actors.at(node).tell(['seal', id]);
    await pause(clock, resealMs, until);
  }
  const nodes = new Nodes(actors, clock, stopped);
  while (actors.nodes.includes(node))
    if ((await nodes.statusOf(node, graceMs, ['unseal', id])) !== undefined) return;
}

type Answering = readonly [node: string, status: NodeStatus];

class Relay {
  readonly #cluster: Source;
  readonly #nodes: Nodes;
  readonly #step: HandOver;
  /** Pages that were copied and transfers that have ended. The number of pages is not known in advance. */
  #done = 0;
  #transfersLeft = 0;

  constructor(cluster: Source, nodes: Nodes, step: HandOver) {
    this.#cluster = cluster;
    this.#nodes = nodes;
    this.#step = step;
  }

  /**
   * Copies the keys of each leaving node to every member that answers.
   * @returns why the nodes cannot leave yet, or undefined if they can
   */
  async drain(
    leaving: readonly string[],
    rollCall: Request,
    isPatient: boolean,
  ): Promise<string | undefined> {
    const nodes = this.#nodes;
    const leaverMs = this.#step.phase === 'leave' ? silentLeaverMs : graceMs;
    const sources: Answering[] = [];
    const silent: string[] = [];
    const call = async (node: string): Promise<void> => {
      // A member on another machine that cannot be reached fails an ask in the same way, and may still have keys.
      if (!environmentOf(this.#cluster).hasRemoteMembers && (await nodes.isDown(node))) return;
      const status = await nodes.statusOf(node, isPatient ? patienceMs : leaverMs, rollCall);
      if (status === undefined) silent.push(node);
      else sources.push([node, status]);
    };
    await Promise.all(leaving.map(call));
    if (silent.length === 0 && sources.every(([, { isEmpty }]) => isEmpty)) return undefined;

    const targets = [...(await nodes.answering(this.#step.members, isPatient ? patienceMs : graceMs))];
    const statuses = [...sources, ...targets].map(([, status]) => status);
    if (silent.length > 0 && !statuses.some(({ isFilled }) => isFilled)) {
      const names = silent.sort().join(', ');
      // Members with addresses run the store even if the app never uses it, so an empty one must not block a removal.
      const { hasRemoteMembers, warn } = environmentOf(this.#cluster);
      if (!hasRemoteMembers || statuses.length === 0 || !statuses.every(({ isEmpty }) => isEmpty))
        return `no answer from ${names}, and no other node has received the older keys since it started`;
      if (this.#step.phase === 'copy')
        warn(
          `AvailableKv is empty on the members that respond; if you use it, any keys on ${names} are lost`,
        );
    }
    const stuck = await this.#copy(sources, targets);
    if (stuck.length > 0) return `no remaining member has accepted the keys of ${stuck.join(', ')}`;
    const answering = [...sources, ...targets].map(([node]) => node);
    for (const node of silent) {
      if (!(await this.#isPulledBy(answering, node)))
        return `no answer from ${node}, which has acknowledged writes that no other node is known to have`;
    }
    return undefined;
  }

  /** Whether one of the peers has pulled from the node since that last acknowledged a write. */
  async #isPulledBy(peers: readonly string[], node: string): Promise<boolean> {
    const writtenMs = latestWritesOf(this.#cluster.stopped).get(node);
    if (writtenMs === undefined) return true;
    for (const peer of peers) {
      const askedMs = this.#cluster.clock.nowMs();
      const agoMs = await this.#nodes
        .ask(peer, ['pulled', node], answers.pulled, graceMs)
        .catch((error: unknown) => {
          if (!hasCode(error, 'ERR_ASK_TIMEOUT')) throw error;
        });
      if (typeof agoMs === 'number' && askedMs - agoMs > writtenMs) return true;
    }
    return false;
  }

  /** Anti-entropy completes whatever this leaves. */
  async fill(): Promise<void> {
    const members = [...(await this.#nodes.answering(this.#step.members, graceMs))];
    const filled = members.filter(([, { isFilled }]) => isFilled);
    const blank = members.filter(([, { isFilled }]) => !isFilled);
    await this.#copy(filled.slice(0, 1), blank);
  }

  /** @returns the sources whose keys have reached no target */
  async #copy(sources: readonly Answering[], targets: readonly Answering[]): Promise<string[]> {
    const holders = sources.filter(([, { isEmpty }]) => !isEmpty);
    const stuck = new Set(holders.map(([node]) => node));
    this.#transfersLeft = holders.length * targets.length;
    const copyTo = async (target: Answering): Promise<void> => {
      for (const source of holders) if (await this.#transfer(source, target)) stuck.delete(source[0]);
    };
    await Promise.all(targets.map(copyTo));
    return [...stuck];
  }

  async #transfer(from: Answering, to: Answering): Promise<boolean> {
    const nodes = this.#nodes;
    let isRead = false;
    const isWritten = await nodes.withStore(...to, async (target) => {
      if (from[1].isFilled && environmentOf(this.#cluster).hasRemoteMembers) await this.#awaitOwnPull(to[0]);
      const counting: Ask = async (request, answer) => {
        const answered = await target(request, answer);
        if (request[0] === 'merge' || request[0] === 'wanted') this.#advance();
        return answered;
      };
      isRead = await nodes.withStore(...from, (source) => transfer(source, counting));
    });
    this.#transfersLeft--;
    this.#advance();
    return isRead && isWritten;
  }

  /** A blank node pulls from its peers, so relaying at the same time would send everything over its line twice. */
  async #awaitOwnPull(node: string): Promise<void> {
    const { clock } = this.#cluster;
    let root = 0;
    for (let changedMs = clock.nowMs(); clock.nowMs() - changedMs < ownPullMs; ) {
      const [, isFilled] = await this.#nodes.ask(node, ['status'], answers.status);
      if (isFilled) return;
      const branches = await this.#nodes.ask(node, ['branches', 'keys', root], answers.branches);
      if (branches) {
        root = rootOf(branches);
        changedMs = clock.nowMs();
        this.#advance();
      }
      await pause(clock, ownPullPollMs, this.#step.signal);
    }
  }

  #advance(): void {
    this.#done++;
    this.#step.onProgress(this.#done, this.#done + this.#transfersLeft);
  }
}
