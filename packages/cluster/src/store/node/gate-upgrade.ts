/**
 * Upgrades the state machine of a group on a store, once every living instance has a later version.
 *
 * One instance holds the gate, so that nothing is appended, and tries the migration on the state that the STOP will find. It
 * appends the STOP in the transaction that reopens the gate. Appends that were admitted under the old version then fail
 * their guard. Each step follows from the gate alone, so it does not matter where an attempt was interrupted.
 */

import { describeVersion } from '@quorate/consensus/format/effects-version';
import { builtInKindOf, newestFormats, noFormats } from '@quorate/consensus/format/formats';
import { newestLevel } from '@quorate/consensus/format/level';
import { encodeStop } from '@quorate/consensus/format/payload';
import type { LogTime } from '@quorate/consensus/replica/wall-time/log-time';
import { canUpgrade } from '@quorate/consensus/state/machine-versions';
import { noMachine } from '@quorate/consensus/state/no-machine';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { type Clock, messageOf } from '@quorate/core';
import { presenceMs } from '@quorate/storage/stores/store';
import { encodeRecord, type Gate } from '../format/values.ts';
import type { Instances, LivingInstance } from './instances.ts';
import type { Connection, SharedLog } from './shared-log.ts';

export interface GateUpgradeParts {
  readonly clock: Clock;
  readonly group: number;
  /** Of the state machine of a named group. */
  readonly key?: string | undefined;
  readonly writer: string;
  readonly firstVersion: number;
  /** See `EngineArgument.isTool`. Default false. */
  readonly isTool?: boolean;
  /** See `EtcdOptions.upgradeDelayMs`. Default 0. */
  readonly upgradeDelayMs?: number | undefined;
  readonly state: ReplicatedState;
  readonly log: Pick<SharedLog, 'append' | 'changeGate'>;
  readonly logTime: Pick<LogTime, 'stampMs'>;
  readonly instances: Pick<Instances, 'list' | 'reached' | 'converted'>;
  /** Proposes an entry that only raises the level. */
  readonly proposeLevel: (level: number) => void;
  readonly warn: (message: string) => void;
}

/** Any instance reopens a gate that has been held for this long, even if its holder is still listed. */
const heldMsMax = 30_000;
const toolObstacle = 'this command does not upgrade data; start the new release of the app first';
const lookEveryMs = 500;
/** An ordinary rolling deploy takes less. */
const warnAfterMs = 60_000;

export class GateUpgrade {
  readonly #parts: GateUpgradeParts;
  /** The level of a blank log. */
  readonly #foundingLevel: number;
  readonly #lastSeen = new Map<string, { readonly instance: LivingInstance; readonly atMs: number }>();
  #connection: Connection | undefined;
  #gate = { revision: 0, seenAtMs: 0 };
  /** The version for which this instance has taken the gate. */
  #target: number | undefined;
  /** Its trial took so long that the gate was reopened, and would do so every time. */
  #triedVersion: number | undefined;
  #failure: { readonly version: number; readonly message: string } | undefined;
  #obstacle: { readonly line: string; readonly warnAtMs: number } | undefined;
  #commonLevel = 0;
  #levelObstacle: string | undefined;
  #lookAtMs = 0;
  #listedAtMs = 0;
  #isBusy = false;
  #isFinishing = false;

  constructor(parts: GateUpgradeParts, foundingLevel: number) {
    this.#parts = parts;
    this.#foundingLevel = foundingLevel;
  }

  /** Whether new entries have to wait. */
  get isHolding(): boolean {
    return this.#connection?.isOpen === true && this.#connection.gate.state === 'held';
  }

  /** Whether this instance has begun an upgrade, and has not yet seen its end. */
  get isUnderway(): boolean {
    const connection = this.#connection;
    if (connection?.gate.state === 'held') return connection.gate.holder === this.#parts.writer;
    return (this.#target ?? 0) > this.#parts.state.version && (this.#isBusy || connection?.isOpen === false);
  }

  /** The instance is stopping, so it begins no further upgrade. */
  finish(): void {
    this.#isFinishing = true;
  }

  /** Why the trial has failed here. It is not repeated until the node restarts. */
  get failure(): { readonly version: number; readonly message: string } | undefined {
    return (this.#failure?.version ?? 0) > this.#parts.state.version ? this.#failure : undefined;
  }

  get obstacle(): string {
    if (this.isHolding) return 'an instance is trying the migration';
    if (this.#parts.isTool === true) return toolObstacle;
    return this.#obstacle?.line ?? 'the upgrade is about to begin';
  }

  /** The next entry raises the state to this level. */
  get level(): number {
    const { epoch, appliedIndex } = this.#parts.state;
    return Math.max(epoch.level, this.#commonLevel, appliedIndex === 0 ? this.#foundingLevel : 0);
  }

  joined(connection: Connection): void {
    const { revision } = connection.gate;
    this.#connection = connection;
    if (revision !== this.#gate.revision) this.#gate = { revision, seenAtMs: this.#parts.clock.nowMs() };
  }

  /** To be called between two records while the replica leads. */
  tick(): void {
    const { instances, key, state } = this.#parts;
    instances.reached(key, this.level, state.version);
    const connection = this.#connection;
    if (this.#isBusy || connection === undefined) return;
    const step = this.#nextStep(connection);
    if (step === undefined) return;
    this.#isBusy = true;
    // Only a read of the instances can fail, and it is repeated.
    void step
      .catch(() => undefined)
      .finally(() => {
        this.#isBusy = false;
      });
  }

  #nextStep(connection: Connection): Promise<void> | undefined {
    const { clock, group, state, log, writer, proposeLevel } = this.#parts;
    const nowMs = clock.nowMs();
    const { gate } = connection;
    if (gate.state === 'held') {
      if (gate.holder === writer && this.#target !== undefined) return this.#try(connection, this.#target);
      const isAbandoned = gate.holder === writer || nowMs - this.#gate.seenAtMs > heldMsMax;
      if (isAbandoned) return log.changeGate(this.#open);
      if (nowMs < this.#lookAtMs) return undefined;
      this.#lookAtMs = nowMs + lookEveryMs;
      return this.#reopenIfGone(connection);
    }
    if (this.#parts.isTool === true) return undefined;
    const isVersionDue = state.version < state.newestVersion && this.failure === undefined;
    // Other groups take the level with their next entry. Group 0 may never have one, and it is what keeps an earlier release out.
    const isUnrecorded = group === 0 && state.epoch.level < this.#commonLevel && state.appliedIndex > 0;
    const isLevelDue = this.level < newestLevel || isUnrecorded;
    if (!(isVersionDue || isLevelDue) || nowMs < this.#lookAtMs) return undefined;
    this.#lookAtMs = nowMs + lookEveryMs;
    if (isUnrecorded) proposeLevel(this.#commonLevel);
    return this.#look(connection, isVersionDue);
  }

  get #open(): Gate {
    return { firstVersion: this.#parts.firstVersion, state: 'open' };
  }

  /** An instance may not live long enough to wait for `heldMsMax`. */
  async #reopenIfGone(connection: Connection): Promise<void> {
    const { instances, log } = this.#parts;
    const isListed = (await instances.list()).some(({ writer }) => writer === connection.gate.holder);
    if (!isListed && connection.isOpen) await log.changeGate(this.#open);
  }

  async #look(connection: Connection, isVersionDue: boolean): Promise<void> {
    const { clock, state, log, instances, writer } = this.#parts;
    const listed = await instances.list();
    const living = this.#withRecentlySeen(listed);
    const wasCutOff = clock.nowMs() - this.#listedAtMs > presenceMs / 2;
    this.#listedAtMs = clock.nowMs();
    // The outage may have cost the awaited instances their keys, so they get time to announce themselves again.
    if (wasCutOff && (this.#obstacle ?? this.#levelObstacle) !== undefined) {
      this.#lookAtMs = this.#listedAtMs = clock.nowMs() + presenceMs;
      return;
    }
    this.#commonLevel = Math.min(newestLevel, ...living.map(({ level }) => level));
    const earlier = living.flatMap(({ name, level }) =>
      level === this.#commonLevel && level < newestLevel ? [name] : [],
    );
    this.#levelObstacle =
      earlier.length === 0 ? undefined : `an earlier release runs on ${earlier.join(', ')}`;
    if (!isVersionDue || !connection.isOpen || this.#isFinishing) return;
    const lacking = (version: number): string[] =>
      living.flatMap((other) => this.#lacking(other, version) ?? []);
    const later = state.versions.filter((version) => version > state.version);
    // A state machine that is added begins blank at its oldest version, so that later releases replay this step alike.
    const wanted = state.version === noMachine.version ? later.slice(0, 1) : later;
    this.#target = wanted.findLast((version) => lacking(version).length === 0);
    if (this.#target === undefined) {
      const names = lacking(wanted.at(-1) ?? state.newestVersion).join(', ');
      return this.#waitFor(
        `every instance needs ${describeVersion(state.newestVersion)}, but these run an earlier release: ${names}`,
      );
    }
    const unready = this.#prepare(this.#target, listed);
    if (unready !== undefined) {
      this.#target = undefined;
      return this.#waitFor(unready);
    }
    this.#obstacle = undefined;
    await log.changeGate({ ...this.#open, state: 'held', holder: writer });
  }

  /** A conversion waits for every instance that runs the group, because one may lack the memory. @returns what it waits for */
  #prepare(version: number, listed: readonly LivingInstance[]): string | undefined {
    const { clock, group, state, instances, writer } = this.#parts;
    const unready = state.prepareFor(version, clock);
    instances.converted(group, state.hasConvertedCopy);
    if (unready !== undefined) return `this instance ${unready}`;
    if (!state.hasConvertedCopy) return undefined;
    const names = listed
      .filter((other) => other.writer !== writer && other.groups.some(([number]) => number === group))
      .flatMap(({ name, convertedGroups }) => (convertedGroups?.includes(group) ? [] : [name]));
    if (names.length === 0) return undefined;
    return `these instances have not converted the durable actors yet, and their health says why: ${names.join(', ')}`;
  }

  /** An instance that has lost its key may only be cut off from the store. */
  #withRecentlySeen(listed: readonly LivingInstance[]): readonly LivingInstance[] {
    const { clock, upgradeDelayMs = 0 } = this.#parts;
    const nowMs = clock.nowMs();
    for (const [writer, { atMs }] of this.#lastSeen)
      if (nowMs - atMs >= upgradeDelayMs) this.#lastSeen.delete(writer);
    for (const instance of listed) this.#lastSeen.set(instance.writer, { instance, atMs: nowMs });
    return Array.from(this.#lastSeen.values(), ({ instance }) => instance);
  }

  /** Describes an instance that holds up the upgrade to `version`. */
  #lacking(other: LivingInstance, version: number): string | undefined {
    const { group, key, state, writer } = this.#parts;
    const { name, groups, failedGroups = [] } = other;
    const versions = groups.find(([number]) => number === group)?.[1];
    if (versions !== undefined) return canUpgrade(versions, state.version, version) ? undefined : name;
    if (other.writer === writer || failedGroups.includes(group) || failedGroups.includes(0)) return undefined;
    // Its release decides the version of a built-in state machine, whether or not it ever opens the group.
    const kind = builtInKindOf(key, state.version);
    if (kind !== undefined) {
      // An instance that tells none is too old to be a peer, but nothing keeps it from starting beside this one.
      const formats = other.formats ?? noFormats;
      return formats[kind] >= Math.min(version, newestFormats[kind]) ? undefined : name;
    }
    // Its age says nothing about its release: a rollback or a crash starts the old release after the new one.
    return `${name} (presumably: it has not opened the group; stop it, or add the module to its option stateMachines)`;
  }

  #waitFor(line: string): void {
    const { clock, state, warn } = this.#parts;
    const warnAtMs = this.#obstacle?.warnAtMs ?? clock.nowMs() + warnAfterMs;
    const isOverdue = clock.nowMs() >= warnAtMs;
    if (isOverdue) warn(`the upgrade from ${describeVersion(state.version)} waits: ${line}`);
    this.#obstacle = { line, warnAtMs: isOverdue ? Number.POSITIVE_INFINITY : warnAtMs };
  }

  async #try(connection: Connection, machineVersion: number): Promise<void> {
    const { clock, state, log, logTime, writer, warn } = this.#parts;
    const { appliedIndex } = state;
    const beganAtMs = clock.nowMs();
    try {
      if (machineVersion !== this.#triedVersion) await state.tryMigration(machineVersion, clock);
    } catch (error) {
      // Another instance has reopened the gate, and the entries that were applied since may be the cause.
      if (state.appliedIndex !== appliedIndex) return;
      this.#failure = { version: machineVersion, message: messageOf(error) };
      this.#target = undefined;
      return warn(`the state machine was not upgraded: ${this.#failure.message}`);
    }
    if (clock.nowMs() - beganAtMs > presenceMs / 2) this.#triedVersion = machineVersion;
    if (!connection.isOpen) return;
    const payload = encodeStop({ ...state.epoch, number: state.epoch.number + 1, machineVersion }, writer);
    await log.append(encodeRecord([{ timeMs: logTime.stampMs(), payload }]), this.#open);
  }
}
