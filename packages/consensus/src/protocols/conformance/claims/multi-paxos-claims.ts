/** What each message of Multi-Paxos may claim. The rules do not call the code that they check. [PaxosSimple §2.2, §2.5] */
import type { Ballot } from '../../multi-paxos/ballot.ts';
import { decodeHardState } from '../../multi-paxos/hard-state.ts';
import type { Accepted, MultiPaxosMessage, Promised } from '../../multi-paxos/message.ts';
import type { Sender } from './sender.ts';

type Member = Sender<MultiPaxosMessage>;

export function falseMultiPaxosClaim(message: MultiPaxosMessage, sender: Member): string | undefined {
  const { request, status } = sender;
  if (calledChosen(message) > status.commitIndex) return `it knows only ${status.commitIndex} to be chosen`;
  switch (message.type) {
    case 'prepare':
    case 'accept':
    case 'heartbeat':
      return falseBallot(message.ballot, sender);
    case 'promise':
      return falseBallot(message.ballot, sender) ?? falseReport(message, sender);
    case 'accepted':
      return falseBallot(message.ballot, sender) ?? falseAcceptance(message, sender);
    case 'heartbeat-reply':
      return request?.type === 'heartbeat' &&
        request.ballot === message.ballot &&
        request.round === message.round
        ? falseBallot(message.ballot, sender)
        : 'it received no such round';
    // These bind nobody.
    case 'nack':
    case 'pre-vote':
    case 'pre-vote-reply':
    case 'catch-up-request':
    case 'catch-up':
    case 'transfer':
      return undefined;
  }
}

function calledChosen(message: MultiPaxosMessage): number {
  if (message.type === 'catch-up') return message.entries.at(-1)?.index ?? 0;
  return 'chosenUpTo' in message ? message.chosenUpTo : 0;
}

function falseBallot(ballot: Ballot, { status, disk }: Member): string | undefined {
  if (ballot !== status.reign) return `it has promised ${status.reign}`;
  const durable = disk.hardState && decodeHardState(disk.hardState);
  return ballot === durable?.promised ? undefined : 'that promise is not durable';
}

function falseReport(promise: Promised, { request, disk }: Member): string | undefined {
  const { ballot, fromSlot, nextPage = Number.POSITIVE_INFINITY, accepted } = promise;
  if (request?.type !== 'prepare' || request.ballot !== ballot || request.fromSlot !== fromSlot)
    return 'it received no such prepare';
  if (fromSlot <= disk.snapshot.index) return `it has forgotten slot ${fromSlot}`;
  const invented = accepted.find(
    (entry) => disk.entries.get(entry.index)?.reign !== entry.reign || !disk.holds(entry),
  );
  if (invented !== undefined) return `its value in slot ${invented.index} is not durable`;
  const reported = new Set<number>(accepted.map(({ index }) => index));
  const omitted = [...disk.entries.keys()].find(
    (slot) => slot >= fromSlot && slot < nextPage && !reported.has(slot),
  );
  return omitted === undefined ? undefined : `it omits its value in slot ${omitted}`;
}

function falseAcceptance(
  { ballot, first, last }: Accepted,
  { request, status, disk }: Member,
): string | undefined {
  if (request?.type !== 'accept' || request.ballot !== ballot) return 'it received no such accept';
  const proposed = request.entries.filter(({ index }) => index >= first && index <= last);
  if (proposed.length !== last - first + 1) return 'it was not sent all of those slots';
  // A value that is known to be chosen keeps the ballot under which it was written.
  const missing = proposed.find(
    (entry) =>
      !disk.holds(entry) ||
      (entry.index > status.commitIndex && disk.entries.get(entry.index)?.reign !== ballot),
  );
  return missing && `the value in slot ${missing.index} is not durable under that ballot`;
}
