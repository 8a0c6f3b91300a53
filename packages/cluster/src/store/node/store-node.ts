/**
 * Assembles the only node of an instance on a given store: its groups, its service actors and its reports. A worker thread
 * (`store-actor.ts`) and the simulation both run it.
 */

import { clientNodeName } from '@quorate/consensus/format/names';
import type { ReportMessage } from '@quorate/consensus/format/node-message';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import type { MachineLookup } from '@quorate/consensus/state/effects';
import { noMachine } from '@quorate/consensus/state/no-machine';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type ActorContext, type Behavior, CodedError, hasCode } from '@quorate/core';
import { retry } from '@quorate/core/internal';
import { type Engine, engineNames } from '@quorate/storage/stores/engines';
import { keysOf } from '@quorate/storage/stores/keys';
import { presenceMs, type Store } from '@quorate/storage/stores/store';
import { localNodeName } from '../../format/on-store.ts';
import type { Environment } from '../../groups/environment.ts';
import { MemoryGuard } from '../../node/memory/memory-guard.ts';
import { shortageProblems } from '../../node/node-report.ts';
import { ServiceHost } from '../../node/service-host.ts';
import { Surveyor } from '../../node/surveyor.ts';
import type { MemoryGauge } from '../../platform/thread-memory.ts';
import type { RowMessage } from '../format/actor-rows.ts';
import { type EngineMessage, type OutageNotice, outageActorName } from '../format/messages.ts';
import { breakWarning, floorAt } from '../log/breaks.ts';
import { openPrefix, type Prefix, requireOwnCluster, requireSameHome } from '../log/open-prefix.ts';
import { SeenRecord } from '../log/seen-record.ts';
import type { NodeRows } from '../rows/node-rows.ts';
import type { SharedSlotParts } from './group-slot.ts';
import { InstanceClocks } from './instance-clocks.ts';
import { Instances } from './instances.ts';
import { noDisk } from './no-disk.ts';
import { scratchDiskOf } from './scratch.ts';
import { StoreGroups } from './store-groups.ts';
import { describeLoading, instancesOf, metricsOf, rolesOf } from './store-reports.ts';
import { isTemporary, WatchedStore } from './watched-store.ts';

export interface StoreNodeOptions
  extends Pick<
    SharedSlotParts,
    'onOpened' | 'nonce' | 'acceptReplayedState' | 'finishWithinMs' | 'isTool' | 'upgradeDelayMs'
  > {
  readonly store: Store;
  /** @internal Set if actors without `version` are rows. */
  readonly rows?: NodeRows | undefined;
  /** @internal For service actors. */
  readonly openRows?: Environment['openRows'];
  readonly engine: Engine;
  readonly prefix: string;
  readonly scratchDirectory: string | false | undefined;
  /** Outlives the thread: see `SeenRecord`. */
  readonly seenRecord: SharedArrayBuffer;
  /** For people: which process this is. */
  readonly name: string;
  /** After a restart of the thread, the id that the data had before. */
  readonly clusterId: string | undefined;
  readonly machine: StateMachineDefinition | undefined;
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  readonly machineOf?: MachineLookup['machineOf'];
  readonly tuning: ReplicaTuning;
  /** Default: memory is not limited. */
  readonly gauge?: MemoryGauge | undefined;
}

const tickMs = 100;
const retryMsMax = 1_000;
/** A larger difference between the log's time and the wall clock is reported. */
const skewMsMax = 10_000;

export class StoreNode {
  readonly services: ServiceHost;
  readonly #context: ActorContext;
  readonly #surveyor = new Surveyor();
  readonly #options: StoreNodeOptions;
  readonly #store: WatchedStore;
  readonly #writer: string;
  readonly #instances: Instances;
  readonly #clocks: InstanceClocks;
  readonly #memory: MemoryGuard | undefined;
  readonly #groups: StoreGroups;
  readonly #stopping = new AbortController();
  /** Resolves with the id of the data when group 0 has caught up. */
  readonly #opened: Promise<string>;
  #countFrom = 0;
  #isOpen = false;
  #toldOutage: string | undefined;
  #isSkewed = false;
  #isTrimming = false;

  constructor(context: ActorContext, options: StoreNodeOptions) {
    const { clock, timers } = context;
    const { tuning, loadMachine, name } = options;
    const keys = keysOf(options.prefix);
    const writer = options.nonce();
    const warn = (message: string): void => context.log.warn(message);
    const store = new WatchedStore({
      store: options.store,
      name: engineNames[options.engine],
      keys,
      clock,
      warn,
    });
    const instances = new Instances({ store, keys, writer, name, isTool: options.isTool });
    this.#context = context;
    this.#options = options;
    this.#store = store;
    this.#writer = writer;
    this.#instances = instances;
    const stopped = this.#stopping.signal;
    const storeWallMs = options.store.wallMs?.bind(options.store);
    this.#clocks = new InstanceClocks({ store, storeWallMs, instances, keys, writer, clock, stopped, warn });
    const release = (): Promise<unknown> => {
      for (const { replica } of this.#groups.slots) replica?.state.trials.releaseCopy();
      return Promise.allSettled(this.#groups.slots.map(({ replica }) => replica?.snapshotWritten));
    };
    const relieve = (): void => this.services.relieve(this.#states());
    this.#memory =
      options.gauge &&
      new MemoryGuard({ node: context.node, clock, gauge: options.gauge, warn, release, relieve });
    const prefix = this.#openPrefix();
    let settle = { onCurrent: (): void => undefined, onFailure: (_: unknown): void => undefined };
    const current = new Promise<void>((onCurrent, onFailure) => {
      settle = { onCurrent, onFailure };
    });
    this.#opened = Promise.all([prefix, current]).then(([{ identity }]) => {
      this.#isOpen = true;
      return identity.id;
    });
    // After a restart of the thread nothing waits for it, and the status of group 0 has the error.
    this.#opened.catch(() => undefined);
    const budgets = new NodeBudgets(clock);
    this.#groups = new StoreGroups(context, {
      ...options,
      ...settle,
      onOpened: (group, replica, entry) => {
        if (options.isTool !== true)
          this.services.background.watch(group, replica, replica.state, entry === undefined ? [] : [entry]);
        options.onOpened?.(group, replica, entry);
      },
      budgets,
      scratchDisk: scratchDiskOf({ clock, directory: options.scratchDirectory, budgets, warn }),
      store,
      seen: new SeenRecord(options.prefix, options.seenRecord),
      instances,
      clocks: this.#clocks,
      memory: store.quota.limit(this.#memory),
      writer,
      prefix,
      prefixName: options.prefix,
      machine: options.machine ?? noMachine,
      retrying: (work) => this.#retrying(work),
    });
    this.services = new ServiceHost(context, {
      memory: this.#memory,
      fileSystem: noDisk,
      directory: `/${localNodeName}`,
      isBackingUp: () => false,
      members: () => [localNodeName],
      loadMachine,
      tuning,
      openRows: options.openRows,
      admitGroup: options.rows?.admitGroup.bind(options.rows),
    });
    options.rows?.start({
      prefix: this.#opened.then(() => prefix),
      hasGroup: (group) => this.#groups.has(group),
      stamp: () => {
        const { ms, verdict } = this.#clocks.read(true);
        return { ms, isAgreed: verdict === 'agreed' };
      },
    });
    timers.every(tickMs, () => this.#tick());
    timers.every(presenceMs / 4, () => instances.renew());
  }

  behavior(): Behavior<unknown, unknown> {
    return {
      receive: (message) => this.#receive(message as EngineMessage | RowMessage | ReportMessage),
      stopped: () => {
        this.#stopping.abort(new CodedError('ERR_STOPPED', 'the cluster has stopped', {}));
        this.#options.rows?.link.end(this.#stopping.signal.reason);
        this.services.stop();
        this.#clocks.stop();
        return this.#store.close();
      },
    };
  }

  async #receive(message: EngineMessage | RowMessage | ReportMessage): Promise<unknown> {
    const { slots, first } = this.#groups;
    const { rows } = this.#options;
    switch (message.type) {
      case 'rows':
        return rows?.receive(message);
      case 'await-open':
        return this.#opened;
      case 'list-instances':
        return instancesOf(await this.#instances.list(), this.#writer, first.replica?.state.catalog);
      case 'report-metrics': {
        const metrics = metricsOf(slots, this.#store, this.#countFrom);
        if (message.groups === undefined) return metrics;
        const statuses = slots.map((slot) => [slot.group, slot.status()] as const);
        const states = this.#states();
        const actorsOf = (group: number) => states.get(group)?.actorTotals();
        return { ...metrics, survey: this.#surveyor.survey(statuses, message.groups, actorsOf) };
      }
      case 'report-roles': {
        const roles = rolesOf(slots, this.#store);
        if (typeof roles === 'string') return roles;
        if (roles.failure === null && rows?.link.outage !== undefined) return rows.link.outage;
        return {
          ...roles,
          warnings: [...(roles.warnings ?? []), ...(rows?.warnings ?? [])],
          problems: [
            ...(roles.problems ?? []),
            ...this.services.background.problems,
            ...(rows?.problems ?? []),
            ...shortageProblems(this.#context.clock),
            ...this.#clocks.problems(),
            ...(this.#memory?.check().problems ?? []),
          ],
        };
      }
      default:
        throw new CodedError('ERR_FRAME_INVALID', 'the node of an instance does not know this message', {});
    }
  }

  async #openPrefix(): Promise<Prefix> {
    const { prefix: name, clusterId, nonce, rows } = this.#options;
    const keys = keysOf(name);
    const founding =
      clusterId === undefined ? ({ id: nonce(), countFrom: 0, state: 'open' } as const) : undefined;
    const replaced = (): CodedError =>
      new CodedError(
        'ERR_FOREIGN_DATA',
        `the data under ${keys.root} in the store was removed or replaced`,
        {},
      );
    const prefix = await this.#retrying(() => openPrefix(this.#store, keys, founding, rows?.link)).catch(
      (error: unknown) => {
        throw hasCode(error, 'ERR_NOT_FOUND') ? replaced() : error;
      },
    );
    const { id, state } = prefix.identity;
    if (id !== (clusterId ?? id)) throw replaced();
    if (state !== 'open') {
      const why =
        state === 'closed'
          ? 'was closed by a backup: use the cluster into which that backup was restored'
          : 'is a restore that has not finished: wait for it, or run it again';
      throw new CodedError('ERR_FOREIGN_DATA', `the data under ${keys.root} in the store ${why}`, { state });
    }
    requireSameHome(keys, prefix, rows !== undefined);
    requireOwnCluster(keys, prefix, prefix.etcdCluster);
    // A user that may only read has to fail now, and not at the first command.
    await this.#retrying(() => this.#store.probe());
    this.#countFrom = floorAt(prefix, Number.POSITIVE_INFINITY);
    const warning = clusterId === undefined ? breakWarning(prefix, this.#context.clock.wallMs()) : undefined;
    if (warning !== undefined) this.#context.log.warn(warning);
    return prefix;
  }

  /** A wrong password or a missing permission fails the first start. Later an operator can still correct it. */
  #retrying<T>(work: () => Promise<T>): Promise<T> {
    const { signal } = this.#stopping;
    return retry({ clock: this.#context.clock, backoff: [25, retryMsMax], signal }, work, (error) => {
      const isStarting = !this.#isOpen && this.#options.clusterId === undefined;
      return isTemporary(error) && (!isStarting || error.code === 'ERR_NO_QUORUM');
    });
  }

  #tick(): void {
    const { slots } = this.#groups;
    this.#store.tick();
    this.#memory?.review();
    for (const slot of slots) slot.tick();
    if (slots.some(({ replica }) => replica !== undefined)) this.#clocks.tick();
    this.#trimHistories();
    this.#tellOfOutage();
    this.#checkSkew(slots.reduce((latest, { replica }) => Math.max(latest, replica?.state.timeMs ?? 0), 0));
  }

  #states(): ReadonlyMap<number, ReplicatedState | undefined> {
    return new Map(this.#groups.slots.map(({ group, replica }) => [group, replica?.state]));
  }

  #trimHistories(): void {
    const budget = this.#store.quota.historyBudget;
    if (budget === undefined || this.#isTrimming) return;
    if (this.#store.outage !== undefined || this.#options.isTool === true) return;
    this.#isTrimming = true;
    void this.services.trimHistories(this.#states(), budget).finally(() => {
      this.#isTrimming = false;
    });
  }

  /** The app adds it to the errors of calls whose deadline has passed. */
  #tellOfOutage(): void {
    const outage =
      this.#store.outage ??
      this.#options.rows?.link.outage ??
      describeLoading(this.#groups.slots) ??
      this.#store.delay ??
      this.#clocks.wait;
    if (outage === this.#toldOutage) return;
    this.#toldOutage = outage;
    this.#context.actor<OutageNotice>(`${clientNodeName}/${outageActorName}`).tell(outage ?? null);
  }

  #checkSkew(logTimeMs: number): void {
    const { clock, log } = this.#context;
    const aheadMs = logTimeMs - clock.wallMs();
    if (aheadMs > skewMsMax && !this.#isSkewed)
      log.warn(
        `the time in the log is ${Math.round(aheadMs / 1_000)} s ahead of this machine's clock. Synchronize the clocks of all instances: idle sessions expire by that time`,
      );
    this.#isSkewed = aheadMs > (this.#isSkewed ? 0 : skewMsMax);
  }
}
