/**
 * Decides about each envelope of a restricted client, before it reaches a mailbox. What is not listed here is denied, so a
 * new kind of message is closed to such clients until it is added.
 */

import {
  may,
  type NamedClient,
  type Right,
  type ServiceResource,
} from '@quorate/consensus/format/client-list';
import type { WantedGroup } from '@quorate/consensus/format/group-catalog';
import type { ReplicaMessage } from '@quorate/consensus/format/message';
import { decodeReplicaMessage, noQueries } from '@quorate/consensus/format/message-codec';
import { groupOfReplicaActor, nodeActorName, reservedKeyOf } from '@quorate/consensus/format/names';
import { decodePayload, isBatch, payloadIdentity } from '@quorate/consensus/format/payload';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { askToRetry, reject } from '@quorate/consensus/replica/clients';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { CodedError, type NodeId } from '@quorate/core';
import { type Envelope, envelopeKinds, errorToData, isName, type NodeRuntime } from '@quorate/core/internal';
import { serviceActorName } from '../../groups/service-actor.ts';

export interface GateParts {
  readonly runtime: Pick<NodeRuntime, 'node' | 'refFrom' | 'refuse'>;
  /** Undefined unless the replica is open on this node. */
  readonly stateOf: (group: number) => Pick<ReplicatedState, 'catalog' | 'isPlainCall'> | undefined;
  readonly resources: () => readonly ServiceResource[];
  readonly onDenied: (client: NamedClient, line: string) => void;
}

/** Health, metrics and the names of groups need no right. */
const reports: readonly unknown[] = [
  'report-metrics',
  'report-roles',
  'report-roster',
  'report-modules',
  'report-problems',
];
const statusRequests: readonly ReplicaMessage['type'][] = [
  'watch-status',
  'list-groups',
  'list-members',
  'read-version',
  'cancel-read',
];
const servicePrefix = serviceActorName('');
const administration = 'administer the cluster';

/** This node cannot tell yet, so the client has to ask again. */
const undecided = Symbol('undecided');

/** What the client may not do, as the end of a sentence. Undefined allows the message. */
type Verdict = string | undefined | typeof undecided;

/** The name under which the file grants rights to a named group. Only `*` covers a service that was not declared. */
export function resourceOfGroup(name: string, resources: readonly ServiceResource[]): string {
  const declared = resources.find(({ groups }) => groups !== undefined && new RegExp(groups).test(name));
  return declared?.name ?? (reservedKeyOf(name) === undefined ? name : `@${name}`);
}

export class ClientGate {
  readonly #parts: GateParts;
  readonly #peer: NodeId;
  readonly #client: NamedClient;
  /** A number is never given to a second group. */
  readonly #groups = new Map<number, WantedGroup>();

  constructor(parts: GateParts, peer: NodeId, client: NamedClient) {
    this.#parts = parts;
    this.#peer = peer;
    this.#client = client;
  }

  /** Whether the envelope may reach its actor. A request that may not gets its answer here. */
  readonly lets = ({ 0: kind, 1: to, 2: from, 3: ask, 4: body }: Envelope): boolean => {
    // A node takes these only for its own questions to this client.
    if (kind === envelopeKinds.answer || kind === envelopeKinds.refusal) return true;
    const group = groupOfReplicaActor(to);
    let message: ReplicaMessage | undefined;
    let verdict: Verdict;
    try {
      if (kind !== envelopeKinds.tell && kind !== envelopeKinds.ask) verdict = administration;
      else if (group === undefined) verdict = this.#ofActor(to, body);
      else {
        message = decodeReplicaMessage(body);
        verdict = this.#ofReplica(group, message);
      }
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      verdict = 'send a malformed message';
    }
    if (verdict === undefined) return true;
    const { runtime, onDenied } = this.#parts;
    const client = runtime.refFrom(to, this.#peer, from, true);
    const requester = message && 'request' in message ? { client, request: message.request } : undefined;
    if (verdict === undecided) {
      if (requester)
        askToRetry(requester, 'ERR_NOT_LEADER', `${runtime.node} has not opened the group`, undefined);
      return false;
    }
    const line = `the client ${this.#client.name} may not ${verdict}`;
    onDenied(this.#client, line);
    if (requester) reject(requester, 'ERR_NOT_ALLOWED', line);
    else if (kind === envelopeKinds.ask) {
      const letter = { fromNode: this.#peer, fromName: from, ask, message: body, isFromGuest: true };
      runtime.refuse(letter, to, errorToData(new CodedError('ERR_NOT_ALLOWED', line)));
    }
    return false;
  };

  #ofActor(to: string, body: unknown): Verdict {
    if (to === nodeActorName && reports.includes(Object(body).type)) return undefined;
    if (!to.startsWith(servicePrefix)) return administration;
    const actor = to.slice(servicePrefix.length);
    const declared = this.#parts.resources().find((resource) => resource.actor === actor);
    const type = Array.isArray(body) ? body[0] : (Object(body).type ?? body);
    return this.#unless(
      declared?.reads?.includes(type) ? 'read' : 'write',
      declared?.name ?? `@actor:${actor}`,
    );
  }

  #ofReplica(group: number, message: ReplicaMessage): Verdict {
    if (statusRequests.includes(message.type)) return undefined;
    if (message.type === 'read') {
      // A read without queries only confirms the leader, and does not reach the state machine.
      if (message.waits !== true && Buffer.compare(noQueries, message.queries) === 0) return undefined;
      return this.#ofGroup('read', group);
    }
    if (message.type !== 'propose') return administration;
    const { payload } = message;
    if (isBatch(payload)) return this.#ofGroup('write', group) ?? this.#ofCommands(group, payload);
    const identity = payloadIdentity(payload);
    if ('nonce' in identity || 'closes' in identity) return this.#ofGroup('write', group);
    if (!('creates' in identity) || group !== 0) return administration;
    const { name } = identity.creates.wanted;
    if (!isName(name)) return 'create a group with an invalid name';
    const denial = this.#unless('write', resourceOfGroup(name, this.#parts.resources()));
    return denial && `${denial}, so it cannot create that group`;
  }

  /** The other commands of durable actors name handlers of other groups, and so would reach beyond this one. */
  #ofCommands(group: number, payload: Uint8Array): Verdict {
    const state = this.#parts.stateOf(group);
    if (state === undefined) return undecided;
    const { isPlainCall } = state;
    if (isPlainCall === undefined) return undefined;
    const batch = decodePayload(payload);
    const { name = '@default', key = name } = this.#groups.get(group) ?? {};
    if (batch.type !== 'batch' || !batch.commands.every(isPlainCall))
      return `move or drop the messages and jobs of ${name}, but only call its actors`;
    // Under a name of its own, the client could otherwise run any definition, and send what that sends.
    return this.#unless('write', key);
  }

  #ofGroup(right: Right, group: number): Verdict {
    if (group < groupsMax) return this.#unless(right, '@default');
    if (!this.#groups.has(group))
      for (const entry of this.#parts.stateOf(0)?.catalog.entries() ?? [])
        if (entry.number === group) this.#groups.set(group, entry);
    const name = this.#groups.get(group)?.name;
    return name === undefined
      ? undecided
      : this.#unless(right, resourceOfGroup(name, this.#parts.resources()));
  }

  #unless(right: Right, resource: string): string | undefined {
    return may(this.#client, right, resource) ? undefined : `${right} ${resource}`;
  }
}
