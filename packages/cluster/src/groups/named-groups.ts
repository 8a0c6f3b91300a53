/**
 * The named groups as the app's thread knows them: opens, creates and removes them, and finds all of them for a change of the
 * cluster. The nodes open their replicas automatically, from the catalog: see `node/named-replicas.ts`.
 */

import type { AlgorithmRules } from '@quorate/consensus/algorithm';
import type { Client } from '@quorate/consensus/client/client';
import {
  type CallOptions,
  callTimeoutMsMax,
  checkOptionNames,
  timeoutMsOf,
  unanswered,
} from '@quorate/consensus/client/waiting-call';
import {
  callerVersionOf,
  logsEffects,
  versionChangeOfActors,
} from '@quorate/consensus/format/effects-version';
import type { NextEpoch } from '@quorate/consensus/format/epoch';
import { servicesKey } from '@quorate/consensus/format/formats';
import type { NamedGroup, WantedGroup } from '@quorate/consensus/format/group-catalog';
import type { MemberStatus } from '@quorate/consensus/format/message';
import { missingMachineAdvice } from '@quorate/consensus/format/names';
import { type Clock, CodedError, hasCode, type NodeId, optionInvalid, type Timer } from '@quorate/core';
import { checkName, isName } from '@quorate/core/internal';
import { type AdminOperation, AdminOperations } from './admin-operation.ts';
import { checkCallerVersion, requireServed } from './caller-version.ts';
import { checkMembers } from './epoch-order.ts';
import { GroupLoading } from './group-loading.ts';
import { describeLostMessages, queryActors } from './lost-messages.ts';
import { PlacedGroups } from './placed-groups.ts';

/** The options of `openGroup`. */
export interface OpenGroupOptions extends CallOptions {
  /**
   * The key of a module in the option `stateMachines` or of `registerStateMachine`, or the URL of a module. The key of a
   * URL is the name of the group. A client of `Cluster.connect` needs no module: it names a key that the members have.
   */
  readonly stateMachine: string | URL;
  /** Places a new group on these members of the cluster instead of all. An existing group is not moved. */
  readonly members?: readonly string[] | undefined;
  /** With `false` the call resolves once the group exists, even if it has no quorum. Default `true`. */
  readonly waitForLeader?: boolean | undefined;
  /**
   * The version of the state machine under which this process calls the group: the module's own (the default), or an
   * earlier one that `servesPrevious` covers. Every `openGroup` of a group in one process must use the same version.
   * A client without the module defaults to the version in force.
   */
  readonly version?: number | undefined;
}

/** A state machine that this process has for a key. */
export interface GroupMachine {
  /** Loads the module to validate it. @throws CodedError ERR_MODULE_INVALID */
  version(signal: AbortSignal): Promise<number>;
  /** The versions of the callers that it serves, ascending. Default: only its own. */
  servedVersions?(signal: AbortSignal): Promise<readonly number[]>;
  /** Lets the nodes open the groups of its key. */
  supply(): void;
}

/** Resolves the keys of state machines. */
export interface GroupMachines {
  keys(): readonly string[];
  /** @param module what the caller offers for the key. @returns undefined for an unknown key */
  resolve(key: string, module?: URL): GroupMachine | undefined;
}

/** The state machines of members that get them from their own processes. */
export interface MemberModules {
  /** Whether this process runs no member, and so needs no module. */
  readonly isClient?: boolean;
  /** The highest version that all answering members with this key have reached. @throws CodedError if there is none */
  newestVersion?(key: string): Promise<number>;
  /** Asks the members again, so that errors name those that lack a module. Never rejects. */
  ask(): Promise<unknown>;
  /**
   * The highest version up to the wanted one that all members of a new group have. Members that lack the module or do not
   * answer are left out, because the group does not wait for them.
   * @throws CodedError ERR_MODULE_INVALID if there is none
   */
  firstVersion(
    wanted: WantedGroup,
    placed: readonly NodeId[] | undefined,
    timeoutMs: number,
  ): Promise<number>;
  /** @throws CodedError ERR_MODULE_INVALID if so many members lack the module of a group that it cannot run */
  requireMajorities(groups: readonly NamedGroup[]): Promise<void>;
  /** @throws CodedError ERR_MODULE_INVALID if so many of `members` say that they lack this key that it cannot run */
  requireProtocol?(algorithm: string, members: readonly NodeId[]): Promise<void>;
}

export interface NamedGroupsParts {
  readonly client: (group: number) => Client;
  readonly machines: GroupMachines;
  /** By the key of the state machine. */
  readonly callerVersions?: ReadonlyMap<string, number>;
  /** Returns undefined if this process supplies all nodes, which is the default. */
  readonly memberModules?: () => MemberModules | undefined;
  /** Whether all nodes and callers are in this process, and so of one release. Default false. */
  readonly isSelfContained?: () => boolean;
  /** How long the stored data of a group may take to load. Undefined if nothing is stored, which is the default. */
  readonly loadTimeoutMs?: () => number | undefined;
  /** See `Environment.loadingNote`. */
  readonly isLoading?: () => boolean;
  /** Like a start, an opening waits for a store that is down. Default false. */
  readonly isOnStore?: () => boolean;
  /** See `Client.loadingNodes`. Default: none. */
  readonly loadingNodes?: (client: Client) => readonly NodeId[];
  readonly clock: Clock;
  /** Default: the built-in names and URLs. */
  readonly algorithms?: () => AlgorithmRules;
  /** Called when a group was found in the catalog, created or removed. */
  readonly onChange?: () => void;
  /** Reports the messages of actors that a removal deletes. */
  readonly warn?: (message: string) => void;
  /** Adds to the error of an admin operation what else is known about its cause. */
  readonly explain?: (error: unknown) => unknown;
}

/** While a group has no leader, its members are asked this often whether they have its module. */
const askMembersEveryMs = 500;

/** The default for loading a module, which may have to be compiled first. It adds to the default of the call. */
const loadWithinMs = 30_000;
const optionNames = ['stateMachine', 'members', 'waitForLeader', 'version', 'timeoutMs', 'signal'];

/** Opens the named groups of a cluster. */
export class NamedGroups {
  /** The `EpochControl` runs its changes among these, so that they take turns with the creation of groups. */
  readonly operations: AdminOperations;
  readonly placed: PlacedGroups;
  readonly #parts: NamedGroupsParts;
  readonly #byName = new Map<string, NamedGroup>();
  readonly #byNumber = new Map<number, NamedGroup>();
  /** The groups for which `open` has succeeded. */
  readonly #opened = new Set<number>();
  /** Those for which `untilLoaded` has. */
  readonly #loaded = new Set<number>();
  /** The version under which each group was opened. `Group.followVersion` may have raised that of its client since. */
  readonly #versions = new Map<number, number>();
  #hasListed = false;

  constructor(parts: NamedGroupsParts) {
    this.#parts = parts;
    this.operations = new AdminOperations(parts.clock, parts.explain);
    this.placed = new PlacedGroups({ client: parts.client, named: this });
  }

  /** What a change of any group may name as its algorithm. */
  get algorithms(): AlgorithmRules | undefined {
    return this.#parts.algorithms?.();
  }

  /** Undefined for a group of the option `groups`. */
  nameOf(group: number): string | undefined {
    return this.#byNumber.get(group)?.name;
  }

  /** The key of a named group's state machine. */
  keyOf(group: number): string | undefined {
    return this.#byNumber.get(group)?.key;
  }

  /** Of the group of this name, if it is known to exist and, with `key`, to have that state machine. */
  numberOf(name: string, key?: string): number | undefined {
    const group = this.#known(name);
    return key === undefined || group?.key === key ? group?.number : undefined;
  }

  /** See `Environment.outagesOf`. */
  outagesOf(name: string): readonly string[] {
    return this.#parts.client(this.numberOf(name) ?? 0).outages();
  }

  /** See `Environment.versionInForceOf`. */
  async versionInForceOf(name: string, options: CallOptions): Promise<number | undefined> {
    const group = (await this.#list(options)).find((one) => one.name === name);
    // Such a group always serves the same callers, so it need not have a leader for the answer.
    if (group === undefined || logsEffects(group.version)) return group?.version;
    if (group.placement !== undefined) this.placed.note(group.number);
    return this.#parts.client(group.number).versionInForce(options);
  }

  /** See `Environment.queryActors`. */
  async queryActors(name: string, query: unknown, options: CallOptions): Promise<unknown> {
    if (!logsEffects(await this.versionInForceOf(name, options))) return undefined;
    const group = this.#known(name);
    if (group === undefined) return undefined;
    if (group.placement !== undefined) this.placed.note(group.number);
    return queryActors(this.#parts.client(group.number), query, options);
  }

  /** @internal See `Environment.loadTimeoutMsOf`. */
  loadTimeoutMsOf(name: string): number | undefined {
    const timeoutMs = this.#parts.loadTimeoutMs?.();
    const isLoaded = this.#opened.has(this.numberOf(name) ?? 0) && this.#parts.isLoading?.() !== true;
    return timeoutMs === undefined || isLoaded ? undefined : Math.max(timeoutMs, timeoutMsOf({}));
  }

  /** @internal See `Environment.whileLoading`. */
  async whileLoading(name: string, options: CallOptions): Promise<void> {
    const [group, defaultMs] = [this.#known(name), this.loadTimeoutMsOf(name)];
    if (group === undefined || defaultMs === undefined || !this.#parts.client(group.number).reachesMajority)
      return;
    const limitMs = options.timeoutMs ?? defaultMs;
    await this.operations.atOnce({ ...options, timeoutMs: Math.min(limitMs, timeoutMsOf({})) }, (operation) =>
      this.#awaitLeader(group, this.#loadingOf(name, operation, limitMs)),
    );
  }

  /** @internal See `Environment.untilLoaded`. */
  async untilLoaded(name: string, options: CallOptions): Promise<void> {
    const number = this.numberOf(name);
    if (number === undefined || this.#loaded.has(number)) return;
    const client = this.#parts.client(number);
    const line = `group ${name} exists, but had no leader that was ready for calls in time`;
    await this.operations.atOnce({ timeoutMs: loadWithinMs, ...options }, (operation) =>
      operation.wait(
        () => client.loaded(operation.signal),
        () => unanswered('ERR_NO_QUORUM', line, client.outages(), { name }),
      ),
    );
    this.#loaded.add(number);
  }

  /** Frees what is kept for a group that was removed. */
  forget(number: number): void {
    const name = this.nameOf(number);
    if (name !== undefined && this.#byName.get(name)?.number === number) this.#byName.delete(name);
    this.#byNumber.delete(number);
    this.#opened.delete(number);
    this.#loaded.delete(number);
    this.#versions.delete(number);
    this.placed.forget(number);
  }

  /** The numbers of the groups that have been seen in the catalog. */
  get known(): readonly number[] {
    return [...this.#byName.values()].map(({ number }) => number);
  }

  /** Those of them for which this process has no state machine. */
  get closed(): readonly NamedGroup[] {
    return [...this.#byName.values()].filter(({ key }) => this.#parts.machines.resolve(key) === undefined);
  }

  /** Where the catalog last had a placed group; undefined for a group on all nodes. */
  placementOf(group: number): NextEpoch | undefined {
    return this.#byNumber.get(group)?.placement;
  }

  /** See `Cluster.members`. */
  members(options: CallOptions): Promise<readonly MemberStatus[]> {
    return this.operations.atOnce(options, (operation) => this.membersFor(operation));
  }

  membersFor(operation: AdminOperation): Promise<readonly MemberStatus[]> {
    return this.#read(operation, (options) => this.#parts.client(0).listMembers(options));
  }

  /** See `Cluster.removeGroup`. */
  async remove(name: string, options: CallOptions): Promise<boolean> {
    const { client } = this.#parts;
    checkName('name', name);
    return this.operations.atOnce(options, (operation) =>
      this.operations.shareTurn(operation, async () => {
        const groups = await this.#read(operation, (until) => this.#list(until));
        const group = groups.find((one) => one.name === name);
        const known = group ?? this.#byName.get(name);
        if (group !== undefined && this.#holdsMessages(group))
          await this.#warnOfLostMessages(group, operation);
        // If the outcome stays unknown, the next `open` has to ask the catalog.
        this.#byName.delete(name);
        operation.asking();
        if (group !== undefined) await client(0).removeGroup(group, operation.callOptions());
        if (known !== undefined) client(known.number).removed();
        this.#parts.onChange?.();
        return group !== undefined;
      }),
    );
  }

  /** The catalog has the version with which a group was created, and the actors may have dropped theirs since. */
  #holdsMessages({ number, version }: NamedGroup): boolean {
    return logsEffects(version) || logsEffects(this.#versions.get(number));
  }

  async #warnOfLostMessages(
    { name, number, placement }: NamedGroup,
    operation: AdminOperation,
  ): Promise<void> {
    const { client, warn } = this.#parts;
    if (warn === undefined) return;
    if (placement !== undefined) this.placed.note(number);
    const line = await describeLostMessages(name, client(number), operation);
    operation.check();
    if (line !== undefined) warn(line);
  }

  /** Waits for a read of group 0. @throws CodedError ERR_NO_QUORUM at the deadline */
  #read<T>(operation: AdminOperation, read: (options: CallOptions) => Promise<T>): Promise<T> {
    const line = 'no leader with a quorum answered in time';
    return operation.wait(
      () => read(operation.untilGivenUp()),
      () => unanswered('ERR_NO_QUORUM', line, this.#parts.client(0).outages(), { group: 0 }),
    );
  }

  /** See `Cluster.openGroup`. @returns the number of the group */
  async open(name: string, options: OpenGroupOptions): Promise<number> {
    checkName('name', name);
    checkOptionNames(options, optionNames);
    const {
      stateMachine,
      members: given,
      waitForLeader = true,
      version = this.#parts.callerVersions?.get(stateMachine as string),
      ...callOptions
    } = options;
    checkCallerVersion(version);
    const members = checkMembers(given);
    if (typeof waitForLeader !== 'boolean')
      throw optionInvalid('waitForLeader', waitForLeader, 'true, false');
    const isNewest = options.version === undefined || logsEffects(options.version);
    const { key, own } = this.#resolve(name, stateMachine);
    const loadedVersion =
      own === undefined || callOptions.timeoutMs !== undefined
        ? undefined
        : await this.operations.atOnce({ ...callOptions, timeoutMs: loadWithinMs }, (operation) =>
            this.#versionOf(own, name, operation),
          );
    const limitMs =
      waitForLeader && callOptions.timeoutMs === undefined ? this.loadTimeoutMsOf(name) : undefined;
    const limits =
      limitMs === undefined || this.#loadsFromDisks ? callOptions : { ...callOptions, timeoutMs: limitMs };
    return this.operations.atOnce(limits, async (operation) => {
      const loading = this.#loadingOf(name, operation, limitMs);
      const machine = own ?? (await this.#machineOfMembers(name, key, { version, waitForLeader }, loading));
      const module = {
        name,
        key,
        version: loadedVersion ?? (await this.#versionOf(machine, name, operation)),
      };
      if (version !== undefined && version !== module.version)
        requireServed(version, await this.#load(name, operation, (signal) => servedBy(machine, signal)));
      // A new group begins at the caller's version, so that the nodes and callers of the previous release can use it.
      const wanted = { ...module, version: callerVersionOf(version ?? module.version) };
      // Where there can be none, that would only cost an upgrade, with its snapshots, right after the start.
      const skipsUpgrade = isNewest && this.#parts.isSelfContained?.() === true;
      const supplyFor = (group: NamedGroup): void => supply(machine, group, module);
      for (;;) {
        const memberModules = this.#parts.memberModules?.();
        let first = skipsUpgrade ? module : wanted;
        if (memberModules !== undefined && this.#known(name) === undefined)
          first = await this.#asMembersAllow(memberModules, { wanted, machine, members }, loading);
        // Otherwise the opening of a stored group could end as a creation with an unknown outcome.
        else if (this.#loadsFromDisks && !this.#hasListed) await this.#readCatalog(loading);
        // In a shared directory, another process may have created it since the catalog was read.
        const isCatalogCurrent = memberModules !== undefined || this.#parts.isSelfContained?.() === true;
        const isNew = isCatalogCurrent && this.#known(name) === undefined;
        const group = this.#known(name) ?? (await this.#create(first, members, supplyFor, operation));
        supplyFor(group);
        this.#callUnder(group, wanted.version);
        if (group.placement !== undefined) this.placed.note(group.number);
        if (waitForLeader) await this.#awaitLeader(group, loading, isNew);
        // Another client may have removed it, and then the name is free.
        if (!this.#parts.client(group.number).isRemoved) return group.number;
      }
    });
  }

  /** All handles of a group share one client, so a second version would also apply to the calls of the first. */
  #callUnder({ name, number }: NamedGroup, version: number): void {
    const opened = this.#versions.get(number);
    if (opened === version) return;
    if (opened !== undefined)
      throw optionInvalid('version', version, `${opened}, under which this process has opened ${name}`);
    this.#versions.set(number, version);
    this.#parts.client(number).callUnder(version);
  }

  #known(name: string): NamedGroup | undefined {
    const group = this.#byName.get(name);
    return group === undefined || this.#parts.client(group.number).isRemoved ? undefined : group;
  }

  get #loadsFromDisks(): boolean {
    return this.#parts.loadTimeoutMs?.() !== undefined && this.#parts.isOnStore?.() !== true;
  }

  #loadingOf(name: string, operation: AdminOperation, limitMs: number | undefined): GroupLoading {
    const loadingNodes = (client: Client): readonly NodeId[] =>
      (this.#loadsFromDisks && this.#parts.loadingNodes?.(client)) || [];
    return new GroupLoading({
      name,
      operation,
      loadingNodes,
      limitMs,
      isOnStore: this.#parts.isOnStore?.() === true,
    });
  }

  /** Group 0 may be replaying its own log, or waiting for the thread while another group is restored. */
  async #readCatalog(loading: GroupLoading): Promise<void> {
    await loading.extendDuring(this.#parts.client(0), () =>
      this.#read(loading.operation, (until) => this.#list(until)),
    );
  }

  async #awaitLeader({ number }: NamedGroup, loading: GroupLoading, isNew = false): Promise<void> {
    if (this.#opened.has(number)) return;
    const client = this.#parts.client(number);
    const memberModules = this.#parts.memberModules?.();
    let timer: Timer | undefined;
    const askMembers = (): void => {
      void memberModules?.ask();
      timer = this.#parts.clock.after(askMembersEveryMs, askMembers);
    };
    if (memberModules !== undefined && client.leader === undefined) askMembers();
    try {
      await loading.untilServing(client, this.#loadsFromDisks && !isNew);
      this.#opened.add(number);
    } catch (error) {
      if (!hasCode(error, 'ERR_NOT_FOUND')) throw error;
    } finally {
      timer?.cancel();
    }
  }

  /** Reads the catalog, so that the groups that other clients have created are known. */
  refresh(options: CallOptions): Promise<readonly NamedGroup[]> {
    return this.#list(options);
  }

  /** The groups that this process has a state machine for. Waits for as long as group 0 has no leader. */
  async resolvable(): Promise<readonly number[]> {
    const groups = await this.#list({ timeoutMs: callTimeoutMsMax });
    const keys = new Set(this.#parts.machines.keys());
    return groups.filter(({ key }) => keys.has(key)).map(({ number }) => number);
  }

  /**
   * All groups in the catalog, for a change of the cluster. A group that cannot run would be left behind by the change,
   * and its data would be lost with the nodes that leave. With addresses the members need the modules, and this process does not.
   * @throws CodedError ERR_MODULE_INVALID, ERR_FOREIGN_DATA with the name of such a group; ERR_NO_QUORUM
   */
  async requireAll(operation: AdminOperation): Promise<readonly number[]> {
    const groups = await this.#read(operation, (options) => this.#list(options));
    const memberModules = this.#parts.memberModules?.();
    if (memberModules !== undefined) {
      await operation.wait(() => memberModules.requireMajorities(groups));
      return groups.map(({ number }) => number);
    }
    const closed: NamedGroup[] = [];
    for (const group of groups) {
      const machine = this.#parts.machines.resolve(group.key);
      if (machine === undefined) {
        closed.push(group);
        continue;
      }
      supply(machine, group, { ...group, version: await this.#versionOf(machine, group.name, operation) });
    }
    if (closed.length > 0) throw closedError(closed);
    return groups.map(({ number }) => number);
  }

  /** With addresses, the leader's trial does not show that the other members have a custom protocol too. */
  async requireProtocol(
    algorithm: string,
    members: readonly NodeId[],
    operation: AdminOperation,
  ): Promise<void> {
    await operation.wait(async () => this.#parts.memberModules?.()?.requireProtocol?.(algorithm, members));
  }

  #resolve(
    name: string,
    stateMachine: unknown,
  ): { readonly key: string; readonly own: GroupMachine | undefined } {
    const { machines } = this.#parts;
    const [key, module] = stateMachine instanceof URL ? [name, stateMachine] : [stateMachine];
    if (isName(key)) {
      const own = machines.resolve(key, module);
      if (own !== undefined || this.#parts.memberModules?.()?.isClient === true) return { key, own };
    }
    const keys = machines.keys().join(', ') || 'there is none';
    // The services name their module by its URL, which only a simulation cannot load.
    const advice =
      key === servicesKey
        ? 'In a simulation, add ...serviceStateMachines from quorate/services to stateMachines'
        : `Add it to stateMachines in Cluster.start, with the URL of its module`;
    const remedy = isName(key) ? `. ${advice}` : '';
    throw optionInvalid(
      'stateMachine',
      stateMachine,
      `a URL, or a key of the option stateMachines (${keys})${remedy}`,
    );
  }

  /** Stands in for the module that a client does not have. The replicas reject calls under a version that they do not serve. */
  async #machineOfMembers(
    name: string,
    key: string,
    options: Pick<OpenGroupOptions, 'version' | 'waitForLeader'>,
    loading: GroupLoading,
  ): Promise<GroupMachine> {
    const { operation } = loading;
    if (!this.#versions.has(this.numberOf(name) ?? 0)) await this.#readCatalog(loading);
    const group = this.#known(name);
    let found = options.version ?? (group && this.#versions.get(group.number));
    if (found === undefined && group !== undefined && options.waitForLeader === true) {
      await this.#awaitLeader(group, loading);
      const client = this.#parts.client(group.number);
      if (!client.isRemoved) found = await this.#read(operation, (until) => client.versionInForce(until));
    }
    found ??= await operation.wait(async () => this.#parts.memberModules?.()?.newestVersion?.(key));
    const version = found ?? 1;
    return {
      version: async () => Math.max(version, group?.version ?? 1),
      servedVersions: async () => [version],
      supply: () => undefined,
    };
  }

  /** During a rolling upgrade, a new group has to begin at a version that the members of both releases can run. */
  async #asMembersAllow(
    memberModules: MemberModules,
    {
      wanted,
      machine,
      members,
    }: { wanted: WantedGroup; machine: GroupMachine; members: readonly NodeId[] | undefined },
    loading: GroupLoading,
  ): Promise<WantedGroup> {
    const { operation } = loading;
    await this.#readCatalog(loading);
    if (this.#known(wanted.name) !== undefined) return wanted;
    // The own members have to name their versions too.
    machine.supply();
    const timeoutMs = Math.max(1, (operation.deadlineMs - this.#parts.clock.nowMs()) / 2);
    return {
      ...wanted,
      version: await operation.wait(() => memberModules.firstVersion(wanted, members, timeoutMs)),
    };
  }

  /** Waits for the changes of the cluster that came earlier, so that the group begins on the members that they leave. */
  #create(
    wanted: WantedGroup,
    members: readonly NodeId[] | undefined,
    supplyFor: (group: NamedGroup) => void,
    operation: AdminOperation,
  ): Promise<NamedGroup> {
    const { client } = this.#parts;
    return this.operations.shareTurn(operation, async () => {
      operation.asking();
      const group =
        this.#known(wanted.name) ?? (await client(0).createGroup(wanted, operation.callOptions(), members));
      this.#note(group);
      // Before the turn ends, or the next change would find the group closed.
      supplyFor(group);
      operation.decided();
      this.#parts.onChange?.();
      return group;
    });
  }

  async #list(options: CallOptions): Promise<readonly NamedGroup[]> {
    // These existed before the read, so the catalog lacks one only if it was removed.
    const unlisted = new Set(this.#byNumber.keys());
    const groups = await this.#parts.client(0).listGroups(options);
    for (const { number } of groups) unlisted.delete(number);
    for (const number of unlisted) {
      this.#parts.client(number).removed();
      this.forget(number);
    }
    for (const group of groups) this.#note(group);
    this.#hasListed = true;
    this.#parts.onChange?.();
    return groups;
  }

  #note(group: NamedGroup): void {
    this.#byName.set(group.name, group);
    this.#byNumber.set(group.number, group);
  }

  #versionOf(machine: GroupMachine, name: string, operation: AdminOperation): Promise<number> {
    return this.#load(name, operation, (signal) => machine.version(signal));
  }

  /** Waits for an answer that needs the module of a group. */
  async #load<T>(
    name: string,
    operation: AdminOperation,
    ask: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const line = `group ${name}: no node has loaded its state machine in time`;
    const withName = (error: unknown): never => {
      if (!(error instanceof CodedError)) throw error;
      throw new CodedError(error.code, `group ${name}: ${error.message}`, { ...error.details, name });
    };
    return operation.wait(
      () => ask(operation.signal).catch(withName),
      () => unanswered('ERR_NO_QUORUM', line, this.#parts.client(0).outages(), { name }),
    );
  }
}

/**
 * Gives the nodes the state machine, if it is the one that the group was created with, or a later version. Only the
 * replicas know the version in force, and whether the module has it.
 */
function supply(machine: GroupMachine, found: WantedGroup, { name, key, version }: WantedGroup): void {
  if (found.key === key && found.version <= version) return machine.supply();
  const ofActors = found.key === key ? versionChangeOfActors(found.version, version) : undefined;
  throw new CodedError(
    'ERR_FOREIGN_DATA',
    ofActors
      ? `group ${name}: ${ofActors}`
      : `group ${name} was created with version ${found.version} of the state machine ${found.key}; this is version ${version} of ${key}`,
    { name, key: found.key, version: found.version },
  );
}

async function servedBy(machine: GroupMachine, signal: AbortSignal): Promise<readonly number[]> {
  return machine.servedVersions?.(signal) ?? [await machine.version(signal)];
}

function closedError(closed: readonly NamedGroup[]): CodedError {
  const groups = closed.map(({ name, key }) => `${name} (key ${key})`).join(', ');
  const advice = missingMachineAdvice(
    closed.map(({ key }) => key),
    'call openGroup first, or add the key to the option stateMachines',
  );
  const line = `the change needs every group, and this process has no state machine for ${groups}: ${advice}`;
  return new CodedError('ERR_MODULE_INVALID', line, { names: closed.map(({ name }) => name), advice });
}
