/** The named groups for code that runs on a node: clients like those of the app, as children of the node's actor. */
import { setMaxListeners } from 'node:events';
import {
  type ActorContext,
  type Clock,
  CodedError,
  defineActor,
  invariant,
  type NodeId,
  optionInvalid,
} from '@quorate/core';
import { Client } from '../client/client.ts';
import type { CallOptions } from '../client/waiting-call.ts';
import type { MemberStatus } from '../format/message.ts';
import { replicaActorName } from '../format/names.ts';
import type { ReplicaTuning } from '../format/tuning.ts';
import { statusOf } from '../groups/cluster-status.ts';
import type { GroupSource } from '../groups/group-source.ts';
import { NamedGroups, type OpenGroupOptions } from '../groups/named-groups.ts';
import type { StateMachineDefinition } from '../state-machine.ts';

export interface NodeGroupsParts {
  /** Of the cluster, in the newest epoch that this node has entered. */
  readonly members: () => readonly NodeId[];
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  readonly tuning: ReplicaTuning;
}

type OpenedGroup = Awaited<ReturnType<GroupSource['openGroup']>>;

export class NodeGroups implements GroupSource {
  readonly clock: Clock;
  readonly #context: ActorContext;
  readonly #parts: NodeGroupsParts;
  readonly #named: NamedGroups;
  readonly #stopping = new AbortController();
  readonly #clients = new Map<number, Client>();
  readonly #groups = new Map<number, OpenedGroup>();

  constructor(context: ActorContext, parts: NodeGroupsParts) {
    this.clock = context.clock;
    this.#context = context;
    this.#parts = parts;
    setMaxListeners(0, this.stopped);
    this.#named = new NamedGroups({
      client: (group) => this.#client(group),
      machines: {
        keys: () => [],
        // The app supplies the modules, and the opening waits until it has.
        resolve: (key) => ({
          version: async () => (await parts.loadMachine(key)).version,
          supply: () => undefined,
        }),
      },
      clock: context.clock,
    });
  }

  get stopped(): AbortSignal {
    return this.#stopping.signal;
  }

  members(options: CallOptions = {}): Promise<readonly MemberStatus[]> {
    return this.#named.members(options);
  }

  async openGroup(name: string, options: OpenGroupOptions): Promise<OpenedGroup> {
    this.stopped.throwIfAborted();
    const number = await this.#named.open(name, options);
    const group = this.#groups.get(number) ?? this.#group(number);
    this.#groups.set(number, group);
    return group;
  }

  stop(): void {
    this.#stopping.abort(new CodedError('ERR_STOPPED', `node ${this.#context.node} has stopped`, {}));
  }

  #group(number: number): OpenedGroup {
    const client = this.#client(number);
    const session = client.lastingSession();
    return {
      propose: (command, options) => session.propose(command, options),
      query: (query, options) => session.query(query, options),
      session: (name) => client.session(name),
      status: () => {
        const members = this.#parts.members();
        const threads = {
          nodes: members,
          isUp: () => true,
          isBeginning: () => false,
          failureOf: () => undefined,
        };
        const algorithm = client.epoch?.algorithm ?? '';
        return statusOf(client, { epoch: 1, algorithm, members }, threads, this.#named.placementOf(number));
      },
      reconfigure: async (order, options = {}) => {
        if (this.#named.placementOf(number) === undefined)
          throw optionInvalid(
            'group',
            this.#named.nameOf(number),
            'a placed group; the app changes the others',
          );
        return this.#named.placed.reconfigure(number, order, options);
      },
    };
  }

  #client(group: number): Client {
    const { members, tuning } = this.#parts;
    const { node, random } = this.#context;
    if (!this.#clients.has(group)) {
      const definition = defineActor<unknown, void>((context) => {
        const client = new Client(context, {
          nodes: members(),
          replica: (from, to) => from.actor(`${to}/${replicaActorName(group)}`),
          nonce: () => `${random.next()} ${random.next()}`,
          retryAfterMs: 2 * tuning.electionTimeoutMs[1],
          backOffMs: tuning.heartbeatMs / 2,
          clusterNodes: members,
          opensLate: group > 0,
        });
        this.#clients.set(group, client);
        return client.behavior();
      });
      this.#context.spawn(`client-${group}`, definition, { mailbox: { capacity: 1_000_000 } });
    }
    const client = this.#clients.get(group);
    invariant(client !== undefined, `an actor of ${node} begins its life when it is spawned`);
    return client;
  }
}
