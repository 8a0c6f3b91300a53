/**
 * An independent variant of QuePaxa [QuePaxa], for experiments: randomized consensus in each slot, with a fast path for
 * one proposer and without elections. `register.ts` and `round.ts` hold the algorithm for one slot.
 *
 * This folder uses only the public API, and is loaded like any custom protocol. `docs/internals/papers.md` says
 * where it differs from the paper.
 */
import type { Input, LogIndex, Protocol, ProtocolStatus } from '@quorate/consensus';
import { assertNever, type NodeId } from '@quorate/core';
import { joinStalledSlots, onLeaderDown, repeatRequests, watchLeader } from './hedging.ts';
import { answerReads, bidForSlots, lead, propose, pursueTransfer, stepDownIfIsolated } from './leader.ts';
import { commit, onDecision, onEntries, onFetch, onSnapshot } from './learner.ts';
import {
  commitIndex,
  committedFrom,
  compact,
  type Effects,
  encodeHardState,
  entriesAbove,
  persist,
} from './log.ts';
import { decodeMessage, encodeMessage, type Message } from './message.ts';
import { onPing, onPong, ping } from './pings.ts';
import { onReply, sendOutbox, takeOwnReplies } from './proposer.ts';
import { onRecord } from './recorder.ts';
import { claimReign, noteSlot, reignAbove, type Server, start } from './server.ts';

function step(server: Server, input: Input<Message>, nowMs: number, effects: Effects): void {
  const { log, options } = server;
  const before = status(server);
  server.nowMs = nowMs;
  if (!server.hasStepped) {
    server.hasStepped = true;
    if (log.committed.length > 0) effects.push({ type: 'committed', entries: [...log.committed] });
    if (options.isAppointed) lead(server, 'appointed', effects);
  }
  handle(server, input, effects);
  commit(server, effects);
  if (server.role.name === 'leader') {
    bidForSlots(server, server.role);
    answerReads(server, server.role, effects);
  }
  sendOutbox(server, effects);
  if (log.isDirty) persist(log, [], effects);
  const { role, leader, reign } = status(server);
  if (role !== before.role || leader !== before.leader || reign !== before.reign)
    effects.push({ type: 'role', role, leader, reign });
}

function handle(server: Server, input: Input<Message>, effects: Effects): void {
  const { log, role, peers, options } = server;
  switch (input.type) {
    case 'tick':
      return tick(server, effects);
    case 'receive':
      return receive(server, input.from, input.message, effects);
    case 'propose':
      return propose(server, input.proposals, effects);
    case 'persisted':
      log.marks.durable = input.mark;
      takeOwnReplies(server);
      if (role.name === 'candidate' && input.mark >= role.mark) lead(server, 'claimed', effects);
      return;
    case 'read':
      if (role.name === 'leader') {
        ping(server, effects);
        role.reads.push({ read: input.read, probe: role.probe });
      } else effects.push({ type: 'read-refused', read: input.read });
      return;
    case 'announce':
      return ping(server, effects);
    case 'transfer':
      if (role.name !== 'leader') return;
      if (peers.has(input.to)) {
        role.transfer = { to: input.to, untilMs: server.nowMs + options.electionTimeoutMs[1] };
        pursueTransfer(server, role, effects);
      } else effects.push({ type: 'transfer-failed', to: input.to });
      return;
    case 'compacted':
      return compact(log, input.index);
    case 'snapshot-received':
      return onSnapshot(server, input.last, input.reign, effects);
    case 'snapshot-sent':
      server.snapshotsInFlight.delete(input.to);
      return;
    case 'peer-down':
      if (role.name === 'follower' && role.leader === input.peer) onLeaderDown(server, role, effects);
      return;
    case 'peer-silent':
    case 'seal':
      // The pings never stop, and there are no leases.
      return;
    default:
      assertNever(input, 'input');
  }
}

function tick(server: Server, effects: Effects): void {
  const { role, options } = server;
  const pingEveryMs = (role.name === 'leader' ? 1 : 2) * options.heartbeatMs;
  if (server.nowMs - server.pingedMs >= pingEveryMs) ping(server, effects);
  repeatRequests(server);
  joinStalledSlots(server);
  if (role.name === 'follower') watchLeader(server, role, effects);
  if (role.name !== 'leader') return;
  pursueTransfer(server, role, effects);
  stepDownIfIsolated(server, role, effects);
}

function receive(server: Server, from: NodeId, message: Message, effects: Effects): void {
  const peer = server.peers.get(from);
  if (peer === undefined) return;
  switch (message.type) {
    case 'record':
      return onRecord(server, from, message.requests, effects);
    case 'recorded':
      for (const reply of message.replies) onReply(server, from, reply);
      return;
    case 'decided':
      for (const decision of message.decisions) onDecision(server, decision);
      return;
    case 'ping':
      return onPing(server, from, peer, message, effects);
    case 'pong':
      return onPong(server, from, peer, message);
    case 'fetch':
      return onFetch(server, from, message.from, effects);
    case 'entries':
      return onEntries(server, from, message.entries, effects);
    case 'take-over':
      noteSlot(server, message.lastSlot);
      if (message.reign === server.log.reign) claimReign(server, effects);
      return;
    default:
      assertNever(message, 'message');
  }
}

function status({ role, log, lastSlot, options }: Server): ProtocolStatus {
  const followed = role.name === 'follower' ? role.leader : undefined;
  return {
    role: role.name,
    leader: role.name === 'leader' ? options.self : followed,
    reign: log.reign,
    commitIndex: commitIndex(log),
    lastIndex: lastSlot as LogIndex,
    snapshotIndex: log.snapshot.index,
  };
}

const quePaxa: Protocol<Server, Message> = {
  name: 'quepaxa',
  leadsWhileBehind: true,
  start,
  step,
  status,
  encodeMessage,
  decodeMessage,
  foundingHardState: ({ members, appointed, reign }) =>
    encodeHardState(Math.max(reign, reignAbove({ members, self: appointed }, 0))),
  committedFrom: ({ log }, from, limits) => committedFrom(log, from, limits),
  inspect: (server) => ({
    ...status(server),
    entriesAbove: (index) => entriesAbove(server.log, index),
    promisedReign: server.log.reign,
    votedFor: undefined,
  }),
};

export default quePaxa;
