/** Calls, replaces and removes the actors of one definition for an operator, and has their indexes built again. */
import { randomInt } from 'node:crypto';
import type { Cluster } from '@quorate/cluster/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import type { CallOptions } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { ActorCall, type CalledGroup, CallQueues } from '../actors/caller/call-queue.ts';
import { withKey } from '../actors/caller/keyed-calls.ts';
import { readHeads, reindex } from '../actors/indexes/index-upkeep.ts';
import { actorCommandKind, type CallCommand, indexedActorsVersion } from '../actors/message.ts';
import { packState, stateToBytes } from '../actors/packed-state.ts';
import { checkedRepair, lowestTag } from '../actors/replicated/repair.ts';
import { isTransaction } from '../actors/transactions.ts';
import { checkName, invalid } from '../format/limits.ts';
import type { ActorInspector, ShownActor } from './actor-inspector.ts';
import { findWorkflows } from './find-workflows.ts';
import { findRunningActors } from './running-actors.ts';

const callMs = 30_000;

export class ActorEditor {
  readonly #actors: ActorInspector;
  readonly #limits: CallOptions;

  /** @param limits apply to each call */
  constructor(actors: ActorInspector, limits: CallOptions) {
    this.#actors = actors;
    this.#limits = limits;
  }

  /**
   * The timers and collections stay.
   * @param revision 0 creates the actor
   * @param migrations how many the new state has had. Default: as many as the former one
   * @returns the former actor
   * @throws CodedError ERR_CONFLICT, ERR_UPGRADE_PENDING, ERR_OPTION_INVALID
   */
  async set(
    id: string,
    revision: number,
    state: unknown,
    migrations?: number,
  ): Promise<ShownActor | undefined> {
    const bytes = stateToBytes(packState(state));
    const former = await this.#repairable(id, revision);
    const applied = migrations ?? former?.migrations;
    if (applied === undefined) {
      const line = 'a new actor needs --migrations, which says how many migrations its state has had';
      throw new CodedError('ERR_OPTION_INVALID', line);
    }
    await this.#repair(id, revision, bytes, applied);
    return former;
  }

  /** As {@link set}. The timers and collections go too. @throws CodedError ERR_NOT_FOUND */
  async remove(id: string, revision: number): Promise<ShownActor> {
    const former = await this.#repairable(id, revision);
    const { name } = this.#actors;
    if (former === undefined)
      throw new CodedError('ERR_NOT_FOUND', `${name} has no actor ${JSON.stringify(id)}`, { name, id });
    await this.#repair(id, revision, null, 0);
    return former;
  }

  /** @returns the names of the indexes. @throws CodedError ERR_NOT_FOUND, ERR_UPGRADE_PENDING */
  async reindex(): Promise<string[]> {
    const { name, group } = this.#actors;
    if (!(await this.#hasVersion()) && (await readHeads(group, this.#limits)) === null)
      throw this.#upgradePending();
    const names = await reindex(group, this.#limits);
    if (names.length === 0) throw new CodedError('ERR_NOT_FOUND', `${name} has no indexes`, { name });
    return names;
  }

  /** An ordinary call. @throws the errors of `DurableActors.at` */
  async call(
    cluster: Cluster,
    [id, method, args]: readonly [string, string, readonly unknown[]],
    key?: string,
  ): Promise<unknown> {
    checkName('id', id);
    if (isTransaction(method)) throw invalid('method', method, 'a method of the actor');
    const hasVersion = await this.#hasVersion();
    const plain: CallCommand = hasVersion
      ? [actorCommandKind.call, id, method, args]
      : [actorCommandKind.call, id, method, args, 0];
    const command = key === undefined ? plain : withKey(plain, key, hasVersion);
    const { clock } = cluster;
    const { hasPeers, outagesOf } = environmentOf(cluster);
    const outages = () => outagesOf?.(this.#actors.name) ?? [];
    const queues = new CallQueues(await this.#groupWithCode(cluster), clock, !hasPeers, outages);
    const { timeoutMs = callMs } = this.#limits;
    const call = new ActorCall(
      command,
      { ...this.#limits, timeoutMs },
      clock.nowMs() + timeoutMs,
      timeoutMs,
      null,
    );
    queues.add(call);
    return await call.promise;
  }

  async #groupWithCode(cluster: Cluster): Promise<CalledGroup> {
    const { name, group } = this.#actors;
    const { openRows, rowCatalog } = environmentOf(cluster);
    const [listed] = (await rowCatalog?.list(this.#limits, name)) ?? [];
    return listed?.isOpened && openRows ? openRows(name, this.#limits) : (group as CalledGroup);
  }

  async #repairable(id: string, revision: number): Promise<ShownActor | undefined> {
    const format = await this.#format();
    if (format === '') {
      const line = `${this.#actors.name} has a version, so only its methods can change its actors: use --call`;
      throw new CodedError('ERR_OPTION_INVALID', line);
    }
    if (format !== true && !(Number(format) >= indexedActorsVersion)) throw this.#upgradePending();
    const former = await this.#actors.actor(id);
    if ((former?.revision ?? 0) !== revision) throw this.#conflict(id, revision);
    return former;
  }

  async #repair(id: string, revision: number, state: Uint8Array | null, migrations: number): Promise<void> {
    const command = [actorCommandKind.repair, id, revision, state, migrations, randomInt(lowestTag, 2 ** 48)];
    checkedRepair(command);
    if ((await this.#actors.group.propose(command, this.#limits)) !== true)
      throw this.#conflict(id, revision);
  }

  /** True for rows, empty with a `version`, and otherwise the number of the format, or the name in an early one. */
  #format(): Promise<unknown> {
    return this.#actors.group.query(['name', true, true], this.#limits);
  }

  async #hasVersion(): Promise<boolean> {
    return (await this.#format()) === '';
  }

  #conflict(id: string, revision: number): CodedError {
    const { name } = this.#actors;
    const line = `nothing was changed, because the actor ${JSON.stringify(id)} of ${name} does not have the revision ${revision}. Look at it again`;
    return new CodedError('ERR_CONFLICT', line, { name, id });
  }

  #upgradePending(): CodedError {
    const { name } = this.#actors;
    const line = `nothing was changed, because ${name} still has the format of 0.8.0 or earlier. Upgrade all members or instances of the app first`;
    return new CodedError('ERR_UPGRADE_PENDING', line, { name });
  }
}

/** @throws CodedError ERR_NOT_FOUND, ERR_MODULE_INVALID; ERR_OPTION_INVALID for a workflow, whose runs have rules of their own */
export async function editActors(
  cluster: Cluster,
  name: string,
  purpose: 'call' | 'repair' | 'reindex',
  limits: CallOptions,
): Promise<ActorEditor> {
  // Finding the actors gives the name a module that runs no handlers, so this comes first.
  const lacksCode = cluster.isOnStore && environmentOf(cluster).moduleOf?.(name) === undefined;
  const running = await findRunningActors(cluster, limits);
  const actors = await running.inspect(name);
  const totals = new Map([...running.totals].filter(([one]) => one === name));
  if (purpose !== 'reindex' && (await findWorkflows(cluster, { ...running, totals })).length > 0) {
    const line = `${name} is a workflow: change its runs with \`quorate workflows\``;
    throw new CodedError('ERR_OPTION_INVALID', line);
  }
  if (purpose === 'call' && lacksCode) {
    const line = `on a store, this command runs the method itself, so it needs the module of ${name}: add it to stateMachines in the configuration file`;
    throw new CodedError('ERR_MODULE_INVALID', line, { name });
  }
  return new ActorEditor(actors, limits);
}
