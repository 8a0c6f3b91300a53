/**
 * Decides whether this process is the owner of a shared directory or a guest, at its start and whenever an owner ends.
 *
 * Safety rests on the directory lock alone. The delays here only choose who gets it: the youngest process tries first, so
 * that a rolling reload changes the owner once.
 */

import { databaseKey, newestFormats, servicesKey } from '@quorate/consensus/format/formats';
import { CodedError, hasCode, messageOf, type NodeId, type Random } from '@quorate/core';
import type { ByteStream } from '@quorate/core/internal';
import { abortedBy, backoffMs, blameShortage, shortageIn } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { Changes } from '../../app/changes.ts';
import type { HostCalls } from '../../app/host.ts';
import { actorsKey, type GuestVersions, levelKey, type Versions } from '../../format/guest-versions.ts';
import { joinError, refusalOf } from './join-errors.ts';
import { NodeLinks } from './node-links.ts';
import { OwnerLink } from './owner-link.ts';
import { type Claim, Ownership } from './ownership.ts';
import { isOutdated, type NeededStep, type Roster } from './roster.ts';

export interface SuccessionParts {
  readonly app: App;
  readonly random: Random;
  /** For messages. */
  readonly directory: string;
  /** The name of this process as a guest. */
  readonly self: NodeId;
  /** The URL of the option `stateMachine`. */
  readonly stateMachine: string | undefined;
  readonly connect: (socket: string) => Promise<ByteStream>;
  /** Locks the directory; undefined for a process that never runs nodes. @throws CodedError ERR_DIRECTORY_IN_USE */
  readonly claim: ((isTakeover: boolean) => Promise<Claim>) | undefined;
  /** Whether an owner may hold the lock for long before it listens, because it waits to found a cluster. */
  readonly mayFound?: boolean;
  /** The directory holds another cluster now, so this `Cluster` object cannot continue. */
  readonly onReplaced: (error: CodedError) => void;
}

/** One owner, for as long as this process can call it. */
export interface Tenure {
  readonly calls: HostCalls;
  readonly ending: AbortController;
}

/** Between the attempts of two guests of consecutive ranks. It is longer than taking the lock and listening. */
const rankMs = 150;
/** A process whose modules are older than the last owner's leaves the others this much time. */
const outdatedMs = 3_000;
/** The pause after finding the lock taken doubles from the first to the second. */
const inUseMs = [50, 1_000] as const;
/** The same after nodes that failed to start. */
const failedMs = [1_000, 30_000] as const;
/** An owner listens right after it has locked. One that does not for this long was started without `shared`. */
const notSharedMs = 5_000;
/** How long a guest's start waits for its links to the nodes. */
const linksMs = 2_000;

export class Succession {
  readonly links: NodeLinks;
  readonly changes: Changes;
  /** Undefined while no owner serves. */
  tenure: Tenure | undefined;
  /** At most one of these two is set. */
  ownership: Ownership | undefined;
  ownerLink: OwnerLink | undefined;
  /** The latest one, also if its owner has ended. */
  roster: Roster | undefined;
  readonly #parts: SuccessionParts;
  readonly #startedAtMs: number;
  readonly #stopped = new AbortController();
  #clusterId: string | undefined;
  #steps: readonly NeededStep[] = [];
  #claiming: Promise<unknown> | undefined;

  constructor(parts: SuccessionParts) {
    this.#parts = parts;
    this.#startedAtMs = Math.floor(parts.app.clock.wallMs());
    this.changes = new Changes(parts.app.clock, this.#stopped.signal);
    this.links = new NodeLinks({ ...parts, onChange: () => this.changes.happened() });
  }

  /** Resolves when this process owns the directory with open nodes, or has joined the process that does. */
  async join(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    const { app, directory, claim } = this.#parts;
    const { clock } = app;
    const deadlineMs = clock.nowMs() + timeoutMs;
    let inUse: CodedError | undefined;
    let notListeningMs = 0;
    for (let round = 0; ; round++) {
      if (claim !== undefined && this.ownerLink?.isLinked !== true) {
        const holder = inUse?.details['pid'];
        inUse = await this.#tryToOwn(() => claim(false));
        if (inUse === undefined) break;
        if (inUse.details['pid'] !== holder) notListeningMs = 0;
      }
      const link = this.#beGuest();
      const refusal = (): CodedError | undefined => refusalOf(link.failure, directory);
      const withinMs = Math.min(backoffMs(inUseMs, round), deadlineMs - clock.nowMs());
      await this.changes.until(() => this.tenure !== undefined || refusal() !== undefined, withinMs, signal);
      if (this.tenure !== undefined) break;
      if (signal?.aborted === true) throw abortedBy(signal);
      const refused = refusal();
      if (refused !== undefined) throw refused;
      const isListening = !['ENOENT', 'ECONNREFUSED'].includes(
        (link.failure as NodeJS.ErrnoException)?.code ?? '',
      );
      // Only the planned wait counts, because this process does not try to connect while it is blocked or paused.
      notListeningMs = isListening || this.#parts.mayFound === true ? 0 : notListeningMs + withinMs;
      const isNotShared = inUse !== undefined && notListeningMs >= notSharedMs;
      if (isNotShared || clock.nowMs() >= deadlineMs)
        throw joinError({
          directory,
          timeoutMs,
          inUse,
          isListening,
          isLinked: link.isLinked,
          failure: link.failure,
        });
    }
    // An ask of a service actor would fail without a link, and the app may send one right after the start.
    await this.changes.until(() => this.links.isComplete || this.tenure === undefined, linksMs, signal);
    if (claim !== undefined) void this.#succeedOwners(() => claim(true));
  }

  /** Releases the directory if a group cannot run on this process's modules, and a younger process might do better. */
  resignIfOutdated(): void {
    const { ownership, tenure } = this;
    if (ownership?.nodes === undefined || tenure === undefined) return;
    const { app, directory } = this.#parts;
    const { nodes } = ownership.nodes.nodes;
    const failure = nodes
      .map((node) => app.clients.failureOf(node))
      .find((one) => one?.code === 'ERR_FOREIGN_DATA');
    if (failure === undefined || ownership.server.youngerThan(this.#startedAtMs) === 0) return;
    const message = `this process leaves ${directory} to one that was started later: ${failure.message}`;
    app.emit('warning', { message });
    this.#endTenure();
    const end = (): void => this.#endOwnership(ownership);
    ownership.stop(new CodedError('ERR_STOPPED', message)).then(end, end);
  }

  async stop(error: CodedError): Promise<void> {
    this.#stopped.abort(error);
    this.#endTenure();
    this.#hangUp();
    await Promise.all([this.ownership?.stop(error), this.#claiming]);
  }

  async #succeedOwners(claim: () => Promise<Claim>): Promise<void> {
    const { signal: stopped } = this.#stopped;
    const { app, directory } = this.#parts;
    const isVacant = (): boolean => this.ownership === undefined && this.ownerLink?.isLinked !== true;
    let notBeforeMs = 0;
    let [timesInUse, failures] = [0, 0];
    while (!stopped.aborted) {
      if (!isVacant()) {
        const wasOwner = this.ownership !== undefined;
        await this.changes.until(isVacant);
        notBeforeMs = Math.max(
          notBeforeMs,
          app.clock.nowMs() + (wasOwner ? outdatedMs : this.#headStartMs()),
        );
        timesInUse = 0;
      }
      await this.changes.until(() => !isVacant(), notBeforeMs - app.clock.nowMs());
      if (stopped.aborted || !isVacant()) continue;
      try {
        if ((await this.#tryToOwn(claim)) === undefined) {
          failures = 0;
          this.#tookOver();
          continue;
        }
        this.ownerLink?.dialNow();
        notBeforeMs = app.clock.nowMs() + backoffMs(inUseMs, timesInUse++);
      } catch (error) {
        if (stopped.aborted) return;
        app.emit('warning', { message: `this process cannot take over ${directory}: ${messageOf(error)}` });
        // A shortage passes, and the health names it only while attempts keep meeting it.
        const isShortage = shortageIn(error) !== undefined && blameShortage(error);
        notBeforeMs = app.clock.nowMs() + backoffMs(failedMs, isShortage ? 0 : failures++);
      }
    }
  }

  /** The time that this process leaves to others. */
  #headStartMs(): number {
    const { rank = 0, versions = [] } = this.roster ?? {};
    return rank * rankMs + (isOutdated(this.#versions(), versions) ? outdatedMs : 0);
  }

  /** @returns undefined if this process is the owner now, or the error that says who has the lock */
  async #tryToOwn(claim: () => Promise<Claim>): Promise<CodedError | undefined> {
    const claiming = claim().then(async (claimed) => {
      if (this.#stopped.signal.aborted || !this.#isSameCluster(claimed.clusterId)) {
        await claimed.abandon();
        throw this.#stopped.signal.reason;
      }
      this.#hangUp();
      const { app, random } = this.#parts;
      const [versions, onGuest] = [() => this.#versions(), () => this.resignIfOutdated()];
      const ownership = new Ownership(claimed, {
        app,
        random,
        inherited: this.#steps,
        formerGuests: this.#formerGuests(),
        versions,
        onGuest,
      });
      this.ownership = ownership;
      return { ownership, opening: ownership.open() };
    });
    this.#claiming = claiming.catch(() => undefined);
    let started: Awaited<typeof claiming>;
    try {
      started = await claiming;
    } catch (error) {
      if (hasCode(error, 'ERR_DIRECTORY_IN_USE')) return error as CodedError;
      throw error;
    }
    try {
      this.tenure = { calls: await started.opening, ending: new AbortController() };
      this.changes.happened();
      return undefined;
    } catch (error) {
      this.#endOwnership(started.ownership);
      throw error;
    }
  }

  #formerGuests(): GuestVersions {
    return this.roster?.guests.filter(([name]) => name !== this.#parts.self) ?? [];
  }

  #tookOver(): void {
    const { app } = this.#parts;
    const nodes = this.ownership?.nodes?.here ?? [];
    for (const node of this.links.nodes.filter((one) => !nodes.includes(one))) app.clients.nodeRemoved(node);
    for (const node of nodes) this.links.reached(node);
    this.#spawnAgain();
    app.emit('takeover', { nodes });
    this.resignIfOutdated();
  }

  #endOwnership({ nodes, server }: Ownership): void {
    this.ownership = undefined;
    this.#steps = server.neededSteps;
    if (nodes !== undefined) {
      const { identity, tuning } = nodes;
      const names = nodes.nodes.nodes.map((name) => ({ name, isUp: false }));
      this.roster = {
        modules: [],
        versions: [],
        steps: [],
        rank: 0,
        ...this.roster,
        guests: [],
        identity,
        tuning,
        nodes: names,
      };
      this.links.follow(this.roster);
      this.links.ownerLost();
    }
    if (!this.#stopped.signal.aborted) this.#beGuest();
    this.changes.happened();
  }

  #beGuest(): OwnerLink {
    const { app, claim } = this.#parts;
    this.ownerLink ??= new OwnerLink({
      ...this.#parts,
      links: this.links,
      offer: () => [claim !== undefined, this.#startedAtMs, [...app.modules.supplied], app.controller.groups],
      versions: () => this.#versions(),
      onRoster: (roster) => this.#follow(roster),
      onLost: () => {
        this.links.ownerLost();
        this.#endTenure();
      },
      onChange: () => this.changes.happened(),
    });
    return this.ownerLink;
  }

  #follow(roster: Roster): void {
    if (this.ownerLink === undefined || !this.#isSameCluster(roster.identity.clusterId)) return;
    this.roster = roster;
    this.#steps = roster.steps;
    this.links.follow(roster);
    if (this.tenure !== undefined) return;
    this.tenure = { calls: this.ownerLink, ending: new AbortController() };
    this.#parts.app.clients.of(0);
    this.#spawnAgain();
    this.changes.happened();
  }

  #spawnAgain(): void {
    const { app } = this.#parts;
    const { tenure } = this;
    if (tenure === undefined) return;
    app.services.spawnAgain(tenure.calls).catch((error: unknown) => {
      if (tenure.ending.signal.aborted) return;
      app.emit('warning', { message: `a service actor does not run after a takeover: ${messageOf(error)}` });
    });
  }

  /** Sessions, leases and fencing tokens would be mixed up with those of another cluster. */
  #isSameCluster(clusterId: string): boolean {
    this.#clusterId ??= clusterId;
    if (clusterId === this.#clusterId) return true;
    const { directory, onReplaced } = this.#parts;
    const line = `${directory} was removed or replaced, and no longer holds the cluster that this process had joined`;
    onReplaced(new CodedError('ERR_FOREIGN_DATA', line, { directory }));
    return false;
  }

  #endTenure(): void {
    this.tenure?.ending.abort();
    this.tenure = undefined;
    this.changes.happened();
  }

  #hangUp(): void {
    this.ownerLink?.close();
    this.ownerLink = undefined;
    this.links.close();
  }

  #versions(): Versions {
    const { app, stateMachine } = this.#parts;
    const machines = [['', stateMachine] as const, ...app.modules.supplied].flatMap(([key, module]) => {
      const version = app.modules.loaded(module).at(-1);
      return version === undefined ? [] : [[key, version] as const];
    });
    // The release decides the versions of the built-in state machines, whether or not the process has loaded them.
    const { level, services, database, actors } = newestFormats;
    return [
      [servicesKey, services],
      [databaseKey, database],
      ...machines,
      [actorsKey, actors],
      [levelKey, level],
    ];
  }
}
