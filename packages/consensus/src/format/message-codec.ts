/**
 * Encodes the messages of replicas and clients as arrays that begin with the kind of the message. Every field is checked
 * when a message is decoded, and a wrong one throws `ERR_FRAME_INVALID`.
 */
import {
  anything,
  assertNever,
  bytes,
  CodedError,
  type ErrorCode,
  encodableText,
  encodeValue,
  errorCodes,
  finite,
  flag,
  integer,
  list,
  type NodeId,
  optional,
  schemaViolation,
  text,
  tuple,
} from '@quorate/core';
import type { LogIndex, Reign } from '../protocol.ts';
import { decodeNamedGroup, decodePlaced, encodeNamedGroup, encodePlaced } from './group-catalog.ts';
import {
  type ClientMessage,
  consistencies,
  hashValueSchema,
  type ReplicaMessage,
  type ReplicaStatus,
} from './message.ts';
import { namedGroupsMax } from './tuning.ts';

/** The queries of a read that only confirms the leader. */
export const noQueries = encodeValue([]);

/** The length of an error's text, which may come from the app. */
const messageLengthMax = 4_096;

const kinds = {
  protocol: 0,
  'snapshot-offer': 1,
  'snapshot-chunk': 2,
  'snapshot-progress': 3,
  propose: 4,
  read: 5,
  'watch-status': 6,
  'ask-versions': 40,
  versions: 41,
  'ask-state': 42,
  learning: 7,
  'epoch-passed': 8,
  'left-behind': 9,
  'read-index': 10,
  'read-index-reply': 11,
  transfer: 12,
  reconfigure: 13,
  'state-hash': 14,
  'cancel-read': 15,
  results: 16,
  opened: 17,
  answers: 18,
  refused: 19,
  status: 20,
  reconfigured: 21,
  transferred: 22,
  closed: 23,
  'results-part': 24,
  waiting: 25,
  'list-groups': 26,
  groups: 27,
  'list-members': 28,
  members: 29,
  invite: 30,
  placed: 31,
  'read-version': 43,
  version: 44,
  'ask-clock': 50,
  clock: 51,
} as const satisfies Record<ReplicaMessage['type'] | ClientMessage['type'], number>;

export function encodeReplicaMessage(message: ReplicaMessage): unknown[] {
  const kind = kinds[message.type];
  switch (message.type) {
    case 'protocol':
    case 'learning':
      return [kind, message.group, message.epoch, message.wire];
    case 'epoch-passed':
    case 'left-behind':
    case 'invite':
      return [kind, message.group, message.epoch];
    case 'ask-state':
      return [kind, message.group, message.epoch, message.above];
    case 'read-index':
      return [kind, message.group, message.epoch, message.read];
    case 'read-index-reply':
      return [kind, message.group, message.epoch, message.read, message.index ?? null];
    case 'state-hash':
      return [
        kind,
        message.group,
        message.index,
        message.hash,
        message.origin ?? null,
        message.epoch,
        message.reign,
      ];
    case 'transfer':
      return [kind, message.request, message.to];
    case 'reconfigure': {
      const { fromEpoch, algorithm, acceptQuorum, members, renewed, disks = [], leader } = message.change;
      const change = [
        fromEpoch,
        algorithm,
        acceptQuorum ?? null,
        members,
        renewed,
        [...disks],
        leader ?? null,
      ];
      return [kind, message.request, message.withinMs, change];
    }
    case 'snapshot-offer': {
      const { group, epoch, transfer, brings, reign, leads, last, sizeBytes } = message;
      return [kind, group, epoch, transfer, brings, reign, leads, last.index, last.reign, sizeBytes];
    }
    case 'snapshot-chunk':
      return [kind, message.transfer, message.offset, message.chunk];
    case 'snapshot-progress':
      return [kind, message.transfer, message.nextOffset];
    case 'propose':
      return [kind, message.request, message.payload, message.version ?? null];
    case 'ask-clock':
      return [kind, message.group, message.askedAtMs, message.errorMs ?? null];
    case 'clock':
      return [kind, message.group, message.askedAtMs, message.wallMs];
    case 'ask-versions':
      return [kind, message.group];
    case 'versions':
      return [kind, message.group, message.versions, message.level];
    case 'read':
      return [
        kind,
        message.request,
        consistencies.indexOf(message.consistency),
        message.isLocal,
        message.atLeast,
        message.queries,
        message.waits === true,
        message.version ?? null,
      ];
    case 'cancel-read':
      return [kind, message.read];
    case 'placed':
      return [kind, encodePlaced(message.placed)];
    case 'list-groups':
    case 'list-members':
    case 'read-version':
      return [kind, message.request];
    case 'watch-status':
      return [kind];
    default:
      return assertNever(message, 'replica message');
  }
}

export function encodeClientMessage(message: ClientMessage): unknown[] {
  const kind = kinds[message.type];
  switch (message.type) {
    case 'results':
      return [kind, message.request, message.index, message.results, message.carried ?? null];
    case 'results-part':
      return [kind, message.request, message.index, message.from, message.results];
    case 'opened':
      return [kind, message.request, message.index, message.session];
    case 'reconfigured':
      return [kind, message.request, message.index, message.epoch];
    case 'transferred':
    case 'waiting':
    case 'closed':
      return [kind, message.request];
    case 'groups':
      return [kind, message.request, message.groups.map(encodeNamedGroup)];
    case 'members':
      return [kind, message.request, message.members.map(({ name, silentForMs }) => [name, silentForMs])];
    case 'version':
      return [kind, message.request, message.version ?? null];
    case 'answers':
      return [kind, message.request, message.index, message.answers];
    case 'refused':
      return [
        kind,
        message.request,
        message.code,
        encodableText(message.message, messageLengthMax),
        message.leader ?? null,
        message.isFinal,
      ];
    case 'status': {
      const { failure, ...told } = message.status;
      return [
        kind,
        told.node,
        roles.indexOf(told.role),
        told.leader ?? null,
        told.epoch,
        told.algorithm,
        told.acceptQuorum ?? null,
        told.members,
        told.reign,
        told.commitIndex,
        told.appliedIndex,
        told.position,
        told.mailboxDepth,
        failure === undefined ? null : [failure.code, encodableText(failure.message, messageLengthMax)],
        told.snapshotBytes ?? null,
      ];
    }
    default:
      return assertNever(message, 'client message');
  }
}

const roles = ['follower', 'candidate', 'leader', 'learner', 'failed', 'absent', 'removed'] as const;
const count = integer();
const index = integer<LogIndex>();
const reign = integer<Reign>();
const node = text<NodeId>(128);
const blob = bytes(2 ** 31);
const code = (value: unknown, path: string): ErrorCode => {
  if (typeof value === 'string' && Object.hasOwn(errorCodes, value)) return value as ErrorCode;
  throw schemaViolation(path, 'an error code', value);
};

const membersMax = 31;
const members = list(node, membersMax);
const disks = list(tuple(node, text(64)), membersMax);

const fields = {
  protocol: tuple(count, count, count, anything),
  inEpoch: tuple(count, count, count),
  askState: tuple(count, count, count, count),
  readIndex: tuple(count, count, count, count),
  readIndexReply: tuple(count, count, count, count, optional(index)),
  stateHash: tuple(count, count, index, hashValueSchema, optional(node), count, reign),
  transfer: tuple(count, count, node),
  reconfigure: tuple(
    count,
    count,
    integer(1),
    tuple(integer(1), text(4_096), optional(integer(1, membersMax)), members, members, disks, optional(node)),
  ),
  reconfigured: tuple(count, count, index, integer(1)),
  transferred: tuple(count, count),
  closed: tuple(count, count),
  waiting: tuple(count, count),
  cancelRead: tuple(count, count),
  offer: tuple(count, count, count, count, count, reign, flag, index, reign, count),
  chunk: tuple(count, count, count, blob),
  progress: tuple(count, count, integer(-1)),
  askClock: tuple(count, count, finite, optional(finite)),
  clock: tuple(count, count, finite, finite),
  askVersions: tuple(count, count),
  versions: tuple(count, count, list(count, 1 << 16), count),
  propose: tuple(count, count, blob, optional(count)),
  read: tuple(count, count, integer(0, consistencies.length - 1), flag, index, blob, flag, optional(count)),
  listGroups: tuple(count, count),
  groups: tuple(count, count, list(decodeNamedGroup, namedGroupsMax)),
  listMembers: tuple(count, count),
  members: tuple(count, count, list(tuple(node, count), membersMax)),
  readVersion: tuple(count, count),
  version: tuple(count, count, optional(integer(1))),
  placed: tuple(count, decodePlaced),
  bare: tuple(count),
  results: tuple(count, count, index, blob, optional(blob)),
  answers: tuple(count, count, index, blob),
  resultsPart: tuple(count, count, index, count, blob),
  opened: tuple(count, count, index, integer(1)),
  refused: tuple(count, count, code, text(messageLengthMax), optional(node), flag),
  status: tuple(
    count,
    node,
    integer(0, roles.length - 1),
    optional(node),
    count,
    text(4_096),
    optional(integer(1, membersMax)),
    members,
    reign,
    index,
    index,
    count,
    count,
    optional(tuple(code, text(messageLengthMax))),
    optional(count),
  ),
};

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeReplicaMessage(wire: unknown): ReplicaMessage {
  const at = 'replica message';
  switch (kindOf(wire)) {
    case kinds.protocol: {
      const [, group, epoch, body] = fields.protocol(wire, at);
      return { type: 'protocol', group, epoch, wire: body };
    }
    case kinds.learning: {
      const [, group, epoch, body] = fields.protocol(wire, at);
      return { type: 'learning', group, epoch, wire: body };
    }
    case kinds['epoch-passed']: {
      const [, group, epoch] = fields.inEpoch(wire, at);
      return { type: 'epoch-passed', group, epoch };
    }
    case kinds['left-behind']: {
      const [, group, epoch] = fields.inEpoch(wire, at);
      return { type: 'left-behind', group, epoch };
    }
    case kinds['ask-state']: {
      const [, group, epoch, above] = fields.askState(wire, at);
      return { type: 'ask-state', group, epoch, above };
    }
    case kinds['read-index']: {
      const [, group, epoch, read] = fields.readIndex(wire, at);
      return { type: 'read-index', group, epoch, read };
    }
    case kinds['read-index-reply']: {
      const [, group, epoch, read, from] = fields.readIndexReply(wire, at);
      return { type: 'read-index-reply', group, epoch, read, index: from };
    }
    case kinds['state-hash']: {
      const [, group, appliedIndex, hash, origin, epoch, atReign] = fields.stateHash(wire, at);
      return { type: 'state-hash', group, epoch, reign: atReign, index: appliedIndex, hash, origin };
    }
    case kinds.transfer: {
      const [, request, to] = fields.transfer(wire, at);
      return { type: 'transfer', request, to };
    }
    case kinds.reconfigure: {
      const [, request, withinMs, change] = fields.reconfigure(wire, at);
      const [fromEpoch, algorithm, acceptQuorum, wanted, renewed, known, leader] = change;
      return {
        type: 'reconfigure',
        request,
        withinMs,
        change: {
          fromEpoch,
          algorithm,
          acceptQuorum,
          members: wanted,
          renewed,
          disks: new Map(known),
          leader,
        },
      };
    }
    case kinds['snapshot-offer']: {
      const [, group, epoch, transfer, brings, standsAt, leads, lastIndex, lastReign, sizeBytes] =
        fields.offer(wire, at);
      const last = { index: lastIndex, reign: lastReign };
      return {
        type: 'snapshot-offer',
        group,
        epoch,
        transfer,
        brings,
        reign: standsAt,
        leads,
        last,
        sizeBytes,
      };
    }
    case kinds['snapshot-chunk']: {
      const [, transfer, offset, chunk] = fields.chunk(wire, at);
      return { type: 'snapshot-chunk', transfer, offset, chunk };
    }
    case kinds['snapshot-progress']: {
      const [, transfer, nextOffset] = fields.progress(wire, at);
      return { type: 'snapshot-progress', transfer, nextOffset };
    }
    case kinds.propose: {
      const [, request, payload, version] = fields.propose(wire, at);
      return { type: 'propose', request, payload, version };
    }
    case kinds['ask-clock']: {
      const [, group, askedAtMs, errorMs] = fields.askClock(wire, at);
      return { type: 'ask-clock', group, askedAtMs, errorMs };
    }
    case kinds.clock: {
      const [, group, askedAtMs, wallMs] = fields.clock(wire, at);
      return { type: 'clock', group, askedAtMs, wallMs };
    }
    case kinds['ask-versions']: {
      const [, group] = fields.askVersions(wire, at);
      return { type: 'ask-versions', group };
    }
    case kinds.versions: {
      const [, group, versions, level] = fields.versions(wire, at);
      return { type: 'versions', group, versions, level };
    }
    case kinds.read: {
      const [, request, level, isLocal, atLeast, queries, waits, version] = fields.read(wire, at);
      const consistency = consistencies[level] ?? 'linearizable';
      return {
        type: 'read',
        request,
        consistency,
        isLocal,
        atLeast,
        queries,
        version,
        ...(waits ? { waits } : {}),
      };
    }
    case kinds['cancel-read']: {
      const [, read] = fields.cancelRead(wire, at);
      return { type: 'cancel-read', read };
    }
    case kinds['list-groups']: {
      const [, request] = fields.listGroups(wire, at);
      return { type: 'list-groups', request };
    }
    case kinds['list-members']: {
      const [, request] = fields.listMembers(wire, at);
      return { type: 'list-members', request };
    }
    case kinds['read-version']: {
      const [, request] = fields.readVersion(wire, at);
      return { type: 'read-version', request };
    }
    case kinds.invite: {
      const [, group, epoch] = fields.inEpoch(wire, at);
      return { type: 'invite', group, epoch };
    }
    case kinds.placed: {
      const [, placed] = fields.placed(wire, at);
      return { type: 'placed', placed };
    }
    case kinds['watch-status']:
      fields.bare(wire, at);
      return { type: 'watch-status' };
    default:
      throw new CodedError('ERR_FRAME_INVALID', `${at}: unknown kind ${String(kindOf(wire))}`, {});
  }
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeClientMessage(wire: unknown): ClientMessage {
  const at = 'client message';
  switch (kindOf(wire)) {
    case kinds.results: {
      const [, request, applied, results, carried] = fields.results(wire, at);
      return { type: 'results', request, index: applied, results, carried };
    }
    case kinds['results-part']: {
      const [, request, applied, from, results] = fields.resultsPart(wire, at);
      return { type: 'results-part', request, index: applied, from, results };
    }
    case kinds.opened: {
      const [, request, applied, session] = fields.opened(wire, at);
      return { type: 'opened', request, index: applied, session };
    }
    case kinds.reconfigured: {
      const [, request, applied, epoch] = fields.reconfigured(wire, at);
      return { type: 'reconfigured', request, index: applied, epoch };
    }
    case kinds.transferred: {
      const [, request] = fields.transferred(wire, at);
      return { type: 'transferred', request };
    }
    case kinds.waiting: {
      const [, request] = fields.waiting(wire, at);
      return { type: 'waiting', request };
    }
    case kinds.closed: {
      const [, request] = fields.closed(wire, at);
      return { type: 'closed', request };
    }
    case kinds.groups: {
      const [, request, groups] = fields.groups(wire, at);
      return { type: 'groups', request, groups };
    }
    case kinds.members: {
      const [, request, all] = fields.members(wire, at);
      return { type: 'members', request, members: all.map(([name, silentForMs]) => ({ name, silentForMs })) };
    }
    case kinds.version: {
      const [, request, version] = fields.version(wire, at);
      return { type: 'version', request, version };
    }
    case kinds.answers: {
      const [, request, applied, answers] = fields.answers(wire, at);
      return { type: 'answers', request, index: applied, answers };
    }
    case kinds.refused: {
      const [, request, why, message, leader, isFinal] = fields.refused(wire, at);
      return { type: 'refused', request, code: why, message, leader, isFinal };
    }
    case kinds.status: {
      const [
        ,
        self,
        role,
        leader,
        epoch,
        algorithm,
        acceptQuorum,
        voters,
        current,
        commitIndex,
        appliedIndex,
        position,
        mailboxDepth,
        failed,
        snapshotBytes,
      ] = fields.status(wire, at);
      const failure = failed === undefined ? undefined : { code: failed[0], message: failed[1] };
      const status: ReplicaStatus = {
        node: self,
        role: roles[role] ?? 'failed',
        leader,
        epoch,
        algorithm,
        acceptQuorum,
        members: voters,
        reign: current,
        commitIndex,
        appliedIndex,
        position,
        mailboxDepth,
        failure,
        ...(snapshotBytes === undefined ? {} : { snapshotBytes }),
      };
      return { type: 'status', status };
    }
    default:
      throw new CodedError('ERR_FRAME_INVALID', `${at}: unknown kind ${String(kindOf(wire))}`, {});
  }
}

/** Whether this is a question that a replica answers without being woken. */
export function asksForMembers(wire: unknown): boolean {
  return kindOf(wire) === kinds['list-members'];
}

function kindOf(wire: unknown): unknown {
  return Array.isArray(wire) ? wire[0] : undefined;
}
