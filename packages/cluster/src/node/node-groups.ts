/** The named groups for code that runs on a node: clients like those of the app, as children of the node's actor. */
import { setMaxListeners } from 'node:events';
import { type CallOptions, callTimeoutMsDefault } from '@quorate/consensus/client/waiting-call';
import { effectsVersion, logsEffects } from '@quorate/consensus/format/effects-version';
import type { MemberStatus } from '@quorate/consensus/format/message';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import { servedVersionsOf } from '@quorate/consensus/state/machine-versions';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type ActorContext, type Clock, CodedError, type NodeId, optionInvalid } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import { storeLeaseSlackMs } from '../format/on-store.ts';
import { Connection } from '../groups/connection.ts';
import type { Environment } from '../groups/environment.ts';
import { GroupClients } from '../groups/group-clients.ts';
import type { Capabilities, GroupSource } from '../groups/group-source.ts';
import type { OpenGroupOptions } from '../groups/named-groups.ts';

export interface NodeGroupsParts {
  /** Of the cluster, in the newest epoch that this node has entered. */
  readonly members: () => readonly NodeId[];
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  readonly tuning: ReplicaTuning;
  /** @internal Rejects if a group must not be opened. */
  readonly admitGroup?:
    | ((name: string, stateMachine: unknown, timeoutMs: number) => Promise<void>)
    | undefined;
  /** @internal */
  readonly openRows?: Environment['openRows'];
}

type OpenedGroup = Awaited<ReturnType<GroupSource['openGroup']>>;

/** A module that takes longer to load is found by a later attempt. */
const loadWithinMs = 1_000;

export class NodeGroups implements GroupSource {
  readonly clock: Clock;
  readonly isOnStore: boolean;
  readonly environment: Partial<Capabilities>;
  readonly leaseSlackMs: number;
  readonly #node: NodeId;
  readonly #connection: Connection;
  readonly #clients: GroupClients;
  readonly #loadMachine: NodeGroupsParts['loadMachine'];
  readonly #admitGroup: NodeGroupsParts['admitGroup'];
  /** By key. Loading an unknown key never ends, so it is begun only once. */
  readonly #loading = new Map<string, Promise<StateMachineDefinition>>();
  readonly #stopping = new AbortController();

  constructor(
    context: ActorContext,
    { members, loadMachine, tuning, admitGroup, openRows }: NodeGroupsParts,
  ) {
    const { node, clock, random } = context;
    this.clock = clock;
    this.isOnStore = tuning.isOnStore === true;
    this.leaseSlackMs = this.isOnStore ? storeLeaseSlackMs : 0;
    const nonce = (): string => `${random.next()} ${random.next()}`;
    this.environment = { nonce, sharesPaths: tuning.isNetworked !== true, ...(openRows && { openRows }) };
    this.#node = node;
    setMaxListeners(0, this.stopped);
    const clients = new GroupClients({
      spawn: (name, definition, options) => context.spawn(name, definition, options),
      members,
      // Of the numbered groups, a service actor uses only the one that holds the catalog.
      groups: 1,
      tuning,
      nonce,
      onRemoved: (group) => this.#connection.forget(group),
    });
    this.#clients = clients;
    this.#loadMachine = loadMachine;
    this.#admitGroup = admitGroup;
    this.#connection = new Connection({
      clock,
      client: (group) => clients.of(group),
      algorithms: () => ({ protocols: undefined, isNetworked: tuning.isNetworked === true }),
      machines: {
        keys: () => [],
        // The app supplies the modules, and the opening waits until it has.
        resolve: (key) => ({
          version: async () => (await loadMachine(key)).version,
          servedVersions: async () => servedVersionsOf(await loadMachine(key)),
          supply: () => undefined,
        }),
      },
      nodes: () => ({
        nodes: members(),
        isUp: () => true,
        isBeginning: () => false,
        failureOf: () => undefined,
      }),
      recorded: () => ({ epoch: 1, algorithm: '', members: members() }),
      reconfigure: (group) => {
        const name = this.#connection.named.nameOf(group);
        throw optionInvalid('group', name, 'a placed group; the app changes the others');
      },
    });
  }

  get stopped(): AbortSignal {
    return this.#stopping.signal;
  }

  members(options: CallOptions = {}): Promise<readonly MemberStatus[]> {
    return this.#connection.named.members(options);
  }

  async openGroup(name: string, options: OpenGroupOptions): Promise<OpenedGroup> {
    this.stopped.throwIfAborted();
    if (this.#admitGroup !== undefined)
      await this.#admitGroup(name, options.stateMachine, options.timeoutMs ?? callTimeoutMsDefault);
    return this.#connection.open(name, options);
  }

  /** See `BackgroundHost`. Unlike `openGroup`, it needs no module, which a node may lack if the group is placed elsewhere. */
  async findActors(name: string, options: CallOptions): Promise<OpenedGroup | undefined> {
    const { named } = this.#connection;
    const version = await named.versionInForceOf(name, options);
    const number = named.numberOf(name);
    if (version === undefined || number === undefined) return undefined;
    if (!logsEffects(version)) throw new Error(`"${name}" still has version ${version}`);
    if (named.placementOf(number) !== undefined) named.placed.note(number);
    // A service actor may have opened the group before its upgrade.
    this.#clients.of(number).callUnder(effectsVersion);
    return this.#connection.numbered(number, effectsVersion);
  }

  /** See `BackgroundHost`. @param version that of other actors, which the cluster has therefore reached */
  async createActors(name: string, version: number, options: CallOptions): Promise<void> {
    const loading =
      this.#loading.get(name) ?? this.#loadMachine(name).finally(() => this.#loading.delete(name));
    this.#loading.set(name, loading);
    const own = await inTime(this.clock, loadWithinMs, loading, () => {
      throw new Error(`node ${this.#node} has no module for "${name}"`);
    });
    if (!logsEffects(own.version)) throw new Error(`"${name}" has version ${own.version}`);
    await this.#clients.of(0).createGroup({ name, key: name, version }, options);
  }

  stop(): void {
    this.#stopping.abort(new CodedError('ERR_STOPPED', `node ${this.#node} has stopped`, {}));
  }
}
