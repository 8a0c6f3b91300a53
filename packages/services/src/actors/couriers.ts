/**
 * Moves messages from the outboxes of one group to the inboxes of others, exactly once. As in `relay.ts`, the receiver
 * skips the numbers that it has seen, so a courier may crash between any two steps, and every process may run one.
 */
import { once, setMaxListeners } from 'node:events';
import type { CallOptions, GroupSource } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';
import { encodableText, hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import {
  type ActorGroup,
  effectsVersion,
  errorLengthMax,
  actorCommandKind as kind,
  logsEffects,
  type OutgoingPage,
} from './message.ts';
import { repeat } from './retry.ts';

const fullInboxPauseMs = 100;
/** Deliveries share a confirmation, whose write would otherwise delay the next message of a conversation. */
const confirmAfterMs = 100;
const lookForGroupMs = 10_000;

/** A replica does not know the name of its group, so the first process that opens it records the name. */
export async function identify(
  cluster: GroupSource,
  name: string,
  group: ActorGroup,
  options: CallOptions,
): Promise<void> {
  if ((await group.query(['name'], options)) === '')
    await group.propose([kind.identify, name, environmentOf(cluster).nonce()], options);
}

/** By the signal `stopped`, which identifies a cluster. */
const byCluster = new WeakMap<AbortSignal, Couriers>();

/** The couriers of one process. They also serve the groups that messages go to, because replies leave from there. */
export class Couriers {
  readonly #cluster: GroupSource;
  readonly #ending = new AbortController();
  readonly #retrying: { readonly clock: GroupSource['clock']; readonly signal: AbortSignal };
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
    const couriers = byCluster.get(cluster.stopped) ?? new Couriers(cluster);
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
    this.#retrying = { clock: cluster.clock, signal: this.#ending.signal };
    setMaxListeners(0, this.#ending.signal);
  }

  /** Starts a courier for each outbox that the group has or gets, until the group is removed. */
  async #serve(name: string, group: ActorGroup): Promise<void> {
    if (this.#served.get(name) === group) return;
    this.#served.set(name, group);
    const { signal } = this.#ending;
    let known = 0;
    await repeat(this.#retrying, async () => {
      if (known === 0) await identify(this.#cluster, name, group, { signal });
      for (const to of (await group.query(['targets', known], { wait: true, signal })) as string[]) {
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
    await identify(this.#cluster, name, group, { signal });
    if (!this.#served.has(name)) void this.#serve(name, group);
    return group;
  }

  #carry(from: string, source: ActorGroup, to: string): Promise<void> {
    const { clock, signal } = this.#retrying;
    let delivered = 0;
    let isConfirming = false;
    let rows: OutgoingPage[1] = [];
    /** The next page does not wait for these commands. */
    const tellSource = (command: unknown): void =>
      void repeat(this.#retrying, () => source.propose(command, { signal }).then(() => 'done'));
    const confirmSoon = async (): Promise<void> => {
      isConfirming = true;
      await pause(clock, confirmAfterMs, signal);
      isConfirming = false;
      tellSource([kind.confirm, to, delivered]);
    };
    const report = (error: unknown): void => {
      if (rows[0] === undefined) return;
      const [number, [fromId, , toId, , handler]] = rows[0];
      const reason = encodableText(messageOf(error), errorLengthMax);
      tellSource([kind.reportFailure, to, number, reason]);
      environmentOf(this.#cluster).warn(
        `durable actors "${from}": message ${number} from ${JSON.stringify(fromId)} to ${JSON.stringify(handler)} of ${to} ${JSON.stringify(toId)} ` +
          `cannot be delivered, and is retried. Check that stateMachines lists "${to}" as a durable actor without version: ${reason}`,
      );
    };
    return repeat({ clock, signal, report }, async () => {
      const failed = rows[0]?.[0];
      rows = [];
      const page = (await source.query(['outgoing', to, delivered], { wait: true, signal })) as OutgoingPage;
      // The message that failed is gone, so a further failure deserves a new report.
      if (failed !== undefined && failed !== page[1][0]?.[0]) return;
      rows = page[1];
      if (!(await this.#deliver(from, to, page))) return pause(clock, fullInboxPauseMs, signal);
      delivered = rows.at(-1)?.[0] ?? delivered;
      rows = [];
      if (!isConfirming) void confirmSoon();
    });
  }

  /** @returns whether the receiver has all these messages */
  async #deliver(from: string, to: string, page: OutgoingPage): Promise<boolean> {
    const target = this.#served.get(to) ?? (await this.#open(to).catch(unlessRemoved));
    const { signal } = this.#ending;
    return (await target?.propose([kind.accept, from, ...page], { signal }).catch(unlessRemoved)) === true;
  }
}

/** The removal of a receiver must not end its courier: the next attempt creates the group again. */
function unlessRemoved(error: unknown): undefined {
  if (!hasCode(error, 'ERR_NOT_FOUND')) throw error;
}
