/** What each message of Raft may claim. The rules do not call the code that they check. [Raft fig. 2] */
import { decodeHardState } from '../../raft/hard-state.ts';
import type { AppendAccepted, RaftMessage, VoteReply } from '../../raft/message.ts';
import type { DurableStore } from '../durable-store.ts';
import type { Sender } from './sender.ts';

type Server = Sender<RaftMessage>;

export function falseRaftClaim(message: RaftMessage, sender: Server): string | undefined {
  const { request, status, disk } = sender;
  // A pre-vote binds nobody.
  if (message.type === 'pre-vote-request' || message.type === 'pre-vote-reply') return undefined;
  if (message.term !== status.reign) return `it is in term ${status.reign}`;
  const durable = disk.hardState && decodeHardState(disk.hardState);
  if (message.term !== durable?.currentTerm) return 'that term is not durable';
  switch (message.type) {
    case 'vote-request': {
      const { index, reign } = lastOf(disk);
      const isOwn = message.lastIndex === index && message.lastTerm === reign;
      return isOwn ? undefined : `its log ends at ${index} in term ${reign}`;
    }
    case 'vote-reply':
      if (!message.granted) return undefined;
      return durable.votedFor === sender.to ? falseVote(message, sender) : 'that vote is not durable';
    case 'append-accepted':
      return falseMatch(message, sender);
    case 'append-rejected':
      return request?.type === 'append' && request.prevIndex === message.prevIndex
        ? undefined
        : 'it received no such append';
    case 'heartbeat-reply': {
      const round = request?.type === 'heartbeat' && request.term === message.term ? request.round : 0;
      return message.round === round ? undefined : 'it received no such round';
    }
    case 'append':
    case 'heartbeat':
      return message.commitIndex > status.commitIndex
        ? `it has committed only ${status.commitIndex}`
        : undefined;
    case 'timeout-now':
      return undefined;
  }
}

function falseVote({ term }: VoteReply, { request, disk }: Server): string | undefined {
  if (request?.type !== 'vote-request' || request.term !== term) return 'it received no such request';
  const { index, reign } = lastOf(disk);
  const isAhead = (reign - request.lastTerm || index - request.lastIndex) > 0;
  return isAhead ? "its log is ahead of the candidate's" : undefined;
}

function falseMatch({ term, matchIndex }: AppendAccepted, sender: Server): string | undefined {
  const { input, request, status, disk } = sender;
  const isAppend = request?.type === 'append' && request.term === term;
  const isSnapshot = input.type === 'snapshot-received' && input.reign === term && input.from === sender.to;
  if (!isAppend && !isSnapshot) return 'it received no append or snapshot of that term';
  // What is committed is in the log of every later leader.
  if (matchIndex <= disk.snapshot.index) return undefined;
  if (!disk.entries.has(matchIndex)) return `entry ${matchIndex} is not durable`;
  const known = isAppend ? request.prevIndex + request.entries.length : status.commitIndex;
  if (matchIndex > known) return `its log is known to match only up to ${known}`;
  if (!isAppend) return undefined;
  const missing = [{ index: request.prevIndex, reign: request.prevTerm }, ...request.entries].find(
    ({ index, reign }) => index > disk.snapshot.index && disk.entries.get(index)?.reign !== reign,
  );
  return missing && `the leader's entry ${missing.index} is not durable`;
}

/** A log of Raft has no gaps. */
function lastOf({ entries, snapshot }: DurableStore): DurableStore['snapshot'] {
  return entries.get(snapshot.index + entries.size) ?? snapshot;
}
