/**
 * Leaders up to release 0.3.0 run no couriers, so the processes that have opened the actors do it for them. A later
 * leader never answers these queries, and delivers the messages itself (`leader-courier.ts`).
 */
import { once, setMaxListeners } from 'node:events';
import type { GroupSource } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';
import { pause } from '@quorate/core/internal';
import { type Retrying, repeat } from '../../client/repeat.ts';
import {
  type ActorGroup,
  effectsVersion,
  actorCommandKind as kind,
  logsEffects,
  type OutgoingPage,
} from '../message.ts';
import { identify, keepCarrying } from './courier.ts';

const lookForGroupMs = 10_000;

/** By the signal `stopped`, which identifies a cluster. */
const byCluster = new WeakMap<AbortSignal, FallbackCouriers>();

/** The couriers of one process. They also serve the groups that messages go to, because replies leave from there. */
export class FallbackCouriers {
  readonly #cluster: GroupSource;
  readonly #ending = new AbortController();
  readonly #retrying: Retrying;
  readonly #served = new Map<string, ActorGroup>();
  readonly #followed = new Set<string>();
  #users = 0;

  /** Serves a group at least until the signal aborts. */
  static async serve(
    cluster: GroupSource,
    name: string,
    group: ActorGroup,
    signal: AbortSignal,
  ): Promise<void> {
    if (signal.aborted) return;
    const couriers = byCluster.get(cluster.stopped) ?? new FallbackCouriers(cluster);
    byCluster.set(cluster.stopped, couriers);
    couriers.#users += 1;
    void couriers.#serve(name, group);
    await once(signal, 'abort');
    if (--couriers.#users > 0) return;
    byCluster.delete(cluster.stopped);
    couriers.#ending.abort();
  }

  private constructor(cluster: GroupSource) {
    this.#cluster = cluster;
    this.#retrying = { clock: cluster.clock, signal: this.#ending.signal, warn: environmentOf(cluster).warn };
    setMaxListeners(0, this.#ending.signal);
  }

  /** Starts a courier for each outbox that the group has or gets, until the group is removed. */
  async #serve(name: string, group: ActorGroup): Promise<void> {
    if (this.#served.get(name) === group) return;
    this.#served.set(name, group);
    const { signal } = this.#ending;
    let known = 0;
    await repeat(this.#retrying, async () => {
      if (known === 0) await identify(environmentOf(this.#cluster), name, group, { signal });
      for (const to of (await group.query(['targets', known, true], { wait: true, signal })) as string[]) {
        known += 1;
        void this.#carry(name, group, to);
        void this.#follow(to);
      }
    });
    if (this.#served.get(name) === group) this.#served.delete(name);
  }

  /** A group may hold replies to messages that another process has delivered. A removed one is not created for that. */
  async #follow(name: string): Promise<void> {
    if (this.#followed.has(name)) return;
    this.#followed.add(name);
    const { clock, signal } = this.#retrying;
    await repeat(this.#retrying, async () => {
      if (!this.#served.has(name) && logsEffects(await this.#versionOf(name))) await this.#open(name);
      await pause(clock, lookForGroupMs, signal);
    });
    this.#followed.delete(name);
  }

  /** Undefined if the group does not exist. */
  async #versionOf(name: string): Promise<number | undefined> {
    const { versionInForceOf } = environmentOf(this.#cluster);
    return versionInForceOf ? versionInForceOf(name, { signal: this.#ending.signal }) : effectsVersion;
  }

  /** Opening fixes the version of the whole process, and until the upgrade the app may need the previous one. */
  async #open(name: string): Promise<ActorGroup> {
    const { signal } = this.#ending;
    const inForce = (await this.#versionOf(name)) ?? effectsVersion;
    if (!logsEffects(inForce)) throw new Error(`"${name}" still has version ${inForce}`);
    const group = await this.#cluster.openGroup(name, {
      signal,
      stateMachine: name,
      version: environmentOf(this.#cluster).openedVersionOf?.(name) ?? effectsVersion,
    });
    await identify(environmentOf(this.#cluster), name, group, { signal });
    if (!this.#served.has(name)) void this.#serve(name, group);
    return group;
  }

  #carry(from: string, source: ActorGroup, to: string): Promise<void> {
    const { clock, signal } = this.#retrying;
    return keepCarrying({
      clock,
      signal,
      from,
      to,
      source,
      by: '',
      pageAfter: (delivered) =>
        source.query(['outgoing', to, delivered, true], { wait: true, signal }) as Promise<OutgoingPage>,
      deliver: async (page) =>
        (this.#served.get(to) ?? (await this.#open(to))).propose([kind.accept, from, ...page], { signal }),
      warn: environmentOf(this.#cluster).warn,
    });
  }
}
