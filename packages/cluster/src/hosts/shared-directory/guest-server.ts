/**
 * The owner's side of the links to its guests. It tells them where the nodes listen, and carries out the calls that need
 * the process with the nodes. Commands and queries do not pass here: a guest sends them to the nodes.
 */

import { flag, type NodeId, optional, type Random, type Timer, tuple } from '@quorate/core';
import { anything, type ByteStream, type Hello, LinkAcceptor } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { checkSpawn } from '../../app/app-services.ts';
import type { Emit } from '../../app/cluster-events.ts';
import type { Change, Host } from '../../app/host.ts';
import type { GuestVersions, Versions } from '../../format/guest-versions.ts';
import { floorErrorOf } from '../../format/peer-floor.ts';
import { AdminOperations } from '../../groups/admin-operation.ts';
import type { ChangeOptions } from '../../groups/change-options.ts';
import type { HandOverStep } from '../../groups/service-hand-over.ts';
import { type Handlers, type IncomingCall, RemoteCalls } from './remote-calls.ts';
import { BorrowedServices, sendMemory } from './remote-services.ts';
import {
  type NeededStep,
  nameSchema,
  offerSchema,
  ownerName,
  type Roster,
  urlSchema,
  versionsSchema,
} from './roster.ts';

export interface GuestServerParts {
  readonly app: App;
  readonly random: Random;
  readonly clusterId: string;
  /** From the last roster of the previous owner. */
  readonly inherited: readonly NeededStep[];
  readonly formerGuests: GuestVersions;
  readonly versions: () => Versions;
  readonly socketOf: (node: NodeId) => string | undefined;
  /** Called when a guest has joined. */
  readonly onGuest: () => void;
}

interface Guest {
  /** Undefined for a guest that never takes over. */
  readonly startedAtMs: number | undefined;
  /** The roster that it has. */
  sent?: string;
}

type Handler = (host: Host, argument: unknown, call: IncomingCall) => unknown;

/** Name, module, argument, `hasOwnTimeouts` if there is a hand-over, and whether there is a memory. */
const spawnSchema = tuple(nameSchema, urlSchema, anything, optional(flag), flag);
/** The guest has the real deadline, and aborts the call when that has passed. */
const spawnMsMax = 3_600_000;
/**
 * For this long after a takeover, the guests of the previous owner hold up upgrades without having reconnected. So does a
 * refused guest after its last attempt.
 */
const reconnectMs = 3_000;

export class GuestServer {
  readonly #parts: GuestServerParts;
  readonly #calls: RemoteCalls;
  readonly #acceptor: LinkAcceptor;
  readonly #borrowed: BorrowedServices;
  readonly #operations: AdminOperations;
  readonly #guests = new Map<NodeId, Guest>();
  /** Calls wait for this, because guests may connect while the nodes are still starting. */
  readonly #served: Promise<Host>;
  #resolveServed: (host: Host) => void = () => undefined;
  #host: Host | undefined;
  #isRosterDue = false;
  readonly #versions = new Map<NodeId, Versions>();
  readonly #formerGuests: Map<string, Versions>;
  /** The guests whose release is too old, each with the timer that forgets it. */
  readonly #refused = new Map<NodeId, Timer>();
  #reconnectTimer: Timer | undefined;

  constructor(parts: GuestServerParts) {
    const { app, random, clusterId, inherited } = parts;
    this.#parts = parts;
    this.#formerGuests = new Map(parts.formerGuests);
    this.#served = new Promise((resolve) => {
      this.#resolveServed = resolve;
    });
    this.#operations = new AdminOperations(app.clock);
    // This runs twice for each link, because calls may still be in the mailbox when it closes. Such an offer would
    // register the guest again, and the guest's next link would then get no roster.
    const left = (guest: NodeId): void => {
      this.#guests.delete(guest);
      this.#versions.delete(guest);
      this.#noteGuests();
      this.#borrowed.left(guest);
      this.#calls.unlinked(guest);
      this.changed();
    };
    this.#calls = new RemoteCalls({ node: ownerName, clock: app.clock, random }, this.#handlers(), left);
    this.#borrowed = new BorrowedServices(app, this.#calls, inherited);
    this.#acceptor = new LinkAcceptor({
      runtime: this.#calls.runtime,
      clusterId,
      screen: (hello) => this.#screen(hello),
      onUnlinked: left,
    });
  }

  get neededSteps(): readonly NeededStep[] {
    return this.#borrowed.needed;
  }

  accept(stream: ByteStream): void {
    this.#acceptor.accept(stream);
  }

  /** The nodes are open. */
  serve(host: Host): void {
    this.#host = host;
    this.#resolveServed(host);
    // The offers that have been waiting come first.
    this.#parts.app.clock.defer(() => this.#noteGuests());
    this.#reconnectTimer = this.#parts.app.clock.after(reconnectMs, () => {
      this.#formerGuests.clear();
      this.#noteGuests();
      this.changed();
    });
  }

  /** The nodes are about to stop. Calls that fail from now on are not answered: guests retry them at the next owner. */
  stopServing(): void {
    this.#host = undefined;
    this.#reconnectTimer?.cancel();
  }

  /** Guests try to take over when their link closes, so this comes after the directory has been released. */
  close(): void {
    this.stopServing();
    this.#acceptor.close();
    for (const expiry of this.#refused.values()) expiry.cancel();
    this.#calls.stop();
  }

  /** Something in the roster may have changed. */
  changed(): void {
    if (this.#isRosterDue || this.#guests.size === 0) return;
    this.#isRosterDue = true;
    this.#parts.app.clock.defer(() => {
      this.#isRosterDue = false;
      this.#sendRosters();
    });
  }

  /** Repeats an event of the nodes in every guest. */
  readonly emit: Emit = (name, ...event) => {
    // A listener expects `status()` to agree with the event.
    this.#sendRosters();
    const json = JSON.stringify([name, ...event]);
    for (const guest of this.#guests.keys()) this.#calls.notify(guest, 'event', json);
  };

  handOvers(): ReadonlyMap<string, HandOverStep> {
    return this.#borrowed.handOvers();
  }

  /** How many guests that can take over were started after this time. */
  youngerThan(atMs: number): number {
    return [...this.#guests.values()].filter(({ startedAtMs = 0 }) => startedAtMs > atMs).length;
  }

  /** Of the guests that can take over, or that are refused. */
  get #guestVersions(): GuestVersions {
    const present = [...this.#guests].filter(([, { startedAtMs }]) => startedAtMs !== undefined);
    return [
      ...this.#formerGuests,
      ...present.map(([name]) => [name, this.#versions.get(name) ?? []] as const),
      ...Array.from(this.#refused.keys(), (name) => [name, []] as const),
    ];
  }

  #noteGuests(): void {
    this.#host?.noteGuests?.(this.#guestVersions);
  }

  /** A guest that is too old could still take over, so it holds up upgrades while it keeps dialling. */
  #screen(hello: Hello): void {
    const { name } = hello;
    const error = floorErrorOf(hello, `the guest ${name}`);
    if (error === undefined) return;
    const former = this.#refused.get(name);
    former?.cancel();
    const forget = (): void => {
      this.#refused.delete(name);
      this.#noteGuests();
      this.changed();
    };
    this.#refused.set(name, this.#parts.app.clock.after(reconnectMs, forget));
    if (former === undefined) {
      this.#noteGuests();
      this.changed();
    }
    throw error;
  }

  #handlers(): Handlers {
    const handlers: Record<string, Handler> = {
      versions: (_, versions, { peer }) =>
        void this.#versions.set(peer, versionsSchema(versions, 'versions')),
      offer: (host, offer, call) => this.#offered(host, offer, call),
      spawn: (host, argument, call) => this.#spawn(host, argument, call),
      change: (host, argument, { signal, callBack }) => {
        const [change, options] = JSON.parse(argument as string) as [Change, ChangeOptions];
        const onProgress = (progress: unknown): void => void callBack(progress).catch(() => undefined);
        return host.change(change, { ...options, signal, onProgress });
      },
      inspect: (host, node) => host.inspect(nameSchema(node, 'node')),
      'list-memories': async (host) => [...(await host.memories()).keys()],
      'save-memory': async (host, name, call) => {
        const save = (await host.memories()).get(name as string);
        if (save !== undefined) await sendMemory(save, call);
      },
    };
    return Object.fromEntries(
      Object.entries(handlers).map(([name, handler]) => [
        name,
        (argument: unknown, call: IncomingCall) => this.#handle(handler, argument, call),
      ]),
    );
  }

  async #handle(handler: Handler, argument: unknown, call: IncomingCall): Promise<unknown> {
    const host = await this.#served;
    const never = new Promise(() => undefined);
    call.signal.throwIfAborted();
    if (this.#host === undefined) return never;
    try {
      return await handler(host, argument, call);
    } catch (error) {
      if (this.#host === undefined) return never;
      throw error;
    } finally {
      // The guest has to know the effects of its call when it gets the answer.
      this.#sendRosters();
    }
  }

  #offered(host: Host, offer: unknown, { peer }: IncomingCall): void {
    const [canOwn, startedAtMs, modules, controlled] = offerSchema(offer, 'offer');
    for (const [key, module] of modules) host.supply(key, module);
    for (const name of controlled)
      this.#borrowed.addStep(peer, { name, isControlled: true, hasOwnTimeouts: true });
    this.#parts.app.clock.defer(() => this.#noteGuests());
    if (this.#guests.has(peer)) return;
    this.#formerGuests.delete(peer);
    this.#guests.set(peer, { startedAtMs: canOwn ? startedAtMs : undefined });
    this.#parts.onGuest();
  }

  async #spawn(host: Host, given: unknown, { peer, signal }: IncomingCall): Promise<void> {
    const [name, module, argument, hasOwnTimeouts, hasMemory] = spawnSchema(given, 'spawn');
    checkSpawn(name, {});
    const borrowed = hasMemory ? this.#borrowed.addMemory(peer, name) : undefined;
    const memory = borrowed && (this.#parts.app.services.spawned.get(name)?.memory ?? borrowed);
    const steps = hasOwnTimeouts === undefined ? [] : (['handOver'] as const);
    const message = { type: 'spawn-service', name, module, argument, steps } as const;
    await this.#operations.atOnce({ timeoutMs: spawnMsMax, signal }, (operation) =>
      host.spawn({ message, handOver: undefined, memory }, operation),
    );
    if (hasOwnTimeouts !== undefined && !signal.aborted)
      this.#borrowed.addStep(peer, { name, isControlled: false, hasOwnTimeouts });
  }

  #sendRosters(): void {
    if (this.#host === undefined || this.#guests.size === 0) return;
    const common = this.#roster(this.#host);
    for (const [name, guest] of this.#guests) {
      const roster: Roster = {
        ...common,
        rank: this.youngerThan(guest.startedAtMs ?? Number.POSITIVE_INFINITY),
      };
      const json = JSON.stringify(roster);
      if (json !== guest.sent) this.#calls.notify(name, 'roster', json);
      guest.sent = json;
    }
  }

  #roster({ identity, tuning, nodes, modules, network }: Host): Omit<Roster, 'rank'> {
    const { clusterId, groups, epoch, algorithm, members, addresses } = identity;
    return {
      identity: { clusterId, groups, epoch, algorithm, members, ...(addresses && { addresses }) },
      ...(network && { network }),
      tuning: { electionTimeoutMs: tuning.electionTimeoutMs, heartbeatMs: tuning.heartbeatMs },
      nodes: nodes.nodes.map((name) => ({
        name,
        isUp: nodes.isUp(name),
        socket: nodes.isOpen(name) ? this.#parts.socketOf(name) : undefined,
        failure: nodes.failureOf(name),
        outage: nodes.outageOf(name),
      })),
      modules: [...modules],
      versions: this.#parts.versions(),
      guests: this.#guestVersions,
      steps: this.#borrowed.needed,
    };
  }
}
