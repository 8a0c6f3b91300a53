/**
 * An independent variant of Omni-Paxos [OmniPaxos], for experiments: ballot leader election chooses a server, and
 * Sequence Paxos replicates its log.
 *
 * This folder uses only the public API, and is loaded like any custom protocol. `docs/internals/papers.md` says
 * which of the authors' descriptions it was compared with, and where it differs. The paper's text was not among them.
 */
import type { Input, LogIndex, Protocol, ProtocolStatus } from '@quorate/consensus';
import { assertNever, type NodeId } from '@quorate/core';
import { advance, broadcast, lead, onAccept, onAccepted, propose } from './accept-phase.ts';
import {
  ballotAbove,
  endRound,
  onHeartbeat,
  onHeartbeatReply,
  ownerOf,
  raiseBallot,
  recordCandidacy,
} from './ballot-election.ts';
import {
  compact,
  type Effects,
  encodeHardState,
  entriesAbove,
  install,
  lastIndex,
  pageAbove,
} from './log.ts';
import { decodeMessage, encodeMessage, type Message } from './message.ts';
import { campaign, isStalled, leadIfPrepared, onPrepare, onPromise, sendPrepare } from './prepare-phase.ts';
import { promise, type Server, start, stepDown } from './server.ts';

function step(server: Server, input: Input<Message>, nowMs: number, effects: Effects): void {
  const before = status(server);
  // All members start an epoch with an empty log and a promise to the appointed one, which so skips the prepare phase.
  if (server.options.isAppointed && server.log.acceptedIn === 0) lead(server, new Map(), effects);
  handle(server, input, nowMs, effects);
  if (server.role.name === 'candidate') leadIfPrepared(server, server.role, effects);
  const { role, leader, reign } = status(server);
  if (role !== before.role || leader !== before.leader || reign !== before.reign)
    effects.push({ type: 'role', role, leader, reign });
  if (server.role.name === 'leader') advance(server, server.role, effects);
}

function handle(server: Server, input: Input<Message>, nowMs: number, effects: Effects): void {
  const { log, role, peers, options } = server;
  switch (input.type) {
    case 'tick':
      return tick(server, nowMs, effects);
    case 'receive':
      if (peers.includes(input.from)) receive(server, input.from, input.message, effects);
      return;
    case 'propose':
      return propose(server, input.proposals, effects);
    case 'persisted':
      log.marks.durable = input.mark;
      return;
    case 'read':
      if (role.name === 'leader') {
        broadcast(server, role, effects);
        role.reads.push({ read: input.read, probe: role.probe });
      } else effects.push({ type: 'read-refused', read: input.read });
      return;
    case 'announce':
      if (role.name === 'leader') broadcast(server, role, effects);
      return;
    case 'transfer':
      if (role.name !== 'leader') return;
      if (peers.includes(input.to)) {
        role.transfer = { to: input.to, untilMs: nowMs + options.electionTimeoutMs[1] };
        retry(server, nowMs, effects);
      } else effects.push({ type: 'transfer-failed', to: input.to });
      return;
    case 'compacted':
      return compact(log, input.index);
    case 'snapshot-received':
      return onSnapshot(server, input, effects);
    case 'snapshot-sent':
      server.snapshotsInFlight.delete(input.to);
      return;
    case 'peer-down':
    case 'peer-silent':
    case 'seal':
      // Only heartbeats detect failures, and there are no leases.
      return;
    default:
      assertNever(input, 'input');
  }
}

function tick(server: Server, nowMs: number, effects: Effects): void {
  const { election, options } = server;
  if (nowMs >= server.roundEndsMs) {
    server.roundEndsMs = nowMs + options.electionTimeoutMs[0];
    const isProposer = server.role.name !== 'follower';
    const isElected = endRound(election, options, isProposer);
    const hasLostLeader = isProposer ? !election.isQuorumConnected : election.top < server.log.promised;
    if (hasLostLeader) stepDown(server, effects);
    if (isStalled(server)) election.isQuorumConnected = false;
    retry(server, nowMs, effects);
    if (isElected) campaign(server, effects);
  } else if (nowMs >= server.retryDueMs) retry(server, nowMs, effects);
}

/** The paper assumes reliable links. Here, every request is repeated once per heartbeat interval. */
function retry(server: Server, nowMs: number, effects: Effects): void {
  const { role, log } = server;
  const { replies, round, ballot, isQuorumConnected } = server.election;
  server.retryDueMs = nowMs + server.options.heartbeatMs;
  for (const to of server.peers) {
    if (!replies.has(to))
      effects.push({ type: 'send', to, message: { type: 'heartbeat', round, ballot, isQuorumConnected } });
    if (role.name === 'candidate') sendPrepare(server, role, to, effects);
  }
  if (role.name !== 'leader') return;
  broadcast(server, role, effects);
  if (role.transfer === undefined) return;
  const { to, untilMs } = role.transfer;
  if (nowMs < untilMs)
    effects.push({ type: 'send', to, message: { type: 'take-over', ballot: log.promised } });
  else {
    role.transfer = undefined;
    effects.push({ type: 'transfer-failed', to });
  }
}

function receive(server: Server, from: NodeId, message: Message, effects: Effects): void {
  const { log, election } = server;
  const { ballot } = message;
  switch (message.type) {
    case 'heartbeat':
      effects.push({ type: 'send', to: from, message: onHeartbeat(election, from, message) });
      return;
    case 'heartbeat-reply':
      return onHeartbeatReply(election, from, message);
    case 'prepare':
    case 'accept':
      if (ballot < log.promised) {
        effects.push({ type: 'send', to: from, message: { type: 'rejected', ballot: log.promised } });
        return;
      }
      // After a transfer, the new leader's reply in this round still has its old ballot.
      if (ballot > log.promised) recordCandidacy(election, from, { ballot, isQuorumConnected: true });
      promise(server, ballot, effects);
      if (message.type === 'prepare') return onPrepare(server, from, message, effects);
      return onAccept(server, from, message, effects);
    case 'promise':
      return onPromise(server, from, message, effects);
    case 'accepted':
      return onAccepted(server, from, message, effects);
    case 'rejected':
      if (ballot <= log.promised || server.role.name === 'follower') return;
      election.rejectedBy = ballot;
      election.hasRival = true;
      return stepDown(server, effects);
    case 'take-over':
      if (ballot !== log.promised) return;
      raiseBallot(election, server.options);
      return campaign(server, effects);
    default:
      assertNever(message, 'message');
  }
}

function onSnapshot(
  server: Server,
  input: Input<Message> & { type: 'snapshot-received' },
  effects: Effects,
): void {
  if (input.last.index <= server.log.decided || input.reign < input.last.reign) return;
  // The snapshot may have been chosen in the sender's ballot, and the log of a lower ballot could contradict it.
  promise(server, input.reign, effects);
  const { role, log } = server;
  if (role.name === 'leader') return;
  install(log, input.last, effects);
  // The pages that have arrived so far continue the log that was just replaced.
  if (role.name === 'candidate') role.promises.clear();
  else if (role.leader !== undefined) server.role = { name: 'follower', leader: role.leader };
}

function status({ role, log, options }: Server): ProtocolStatus {
  const followed = role.name === 'follower' ? role.leader : undefined;
  return {
    role: role.name,
    leader: role.name === 'leader' ? options.self : followed,
    reign: log.promised,
    commitIndex: log.decided as LogIndex,
    lastIndex: lastIndex(log),
    snapshotIndex: log.snapshot.index,
  };
}

const omniPaxos: Protocol<Server, Message> = {
  name: 'omni-paxos',
  properties: { electsByQuorum: true, logMatching: true },
  start,
  step,
  status,
  encodeMessage,
  decodeMessage,
  deliveryOf: ({ type }) =>
    type === 'heartbeat' || type === 'heartbeat-reply' ? { isUrgent: true } : undefined,
  foundingHardState: ({ members, appointed, reign }) =>
    encodeHardState(Math.max(reign, ballotAbove({ members, self: appointed }, 0)), 0),
  committedFrom: ({ log }, from, limits) =>
    from <= log.snapshot.index ? undefined : pageAbove(log, from - 1, limits, log.decided),
  inspect: (server) => ({
    ...status(server),
    entriesAbove: (index) => entriesAbove(server.log, index),
    promisedReign: server.log.promised,
    votedFor: ownerOf(server.options, server.log.promised),
  }),
};

export default omniPaxos;
