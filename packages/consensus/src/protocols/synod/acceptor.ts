/**
 * The acceptor: it promises, it accepts, and it never forgets either. [PaxosSimple §2.2]
 *
 * "An acceptor needs to remember only the highest-numbered proposal that it has ever accepted and the number
 * of the highest-numbered prepare request to which it has responded": those are its record. It may ignore
 * any request without harm to safety, which is what makes losing messages harmless.
 */
import type { NodeId } from '@quorate/core';
import { type Ballot, isHigher } from './ballot.ts';
import type { AcceptorRecord, Outgoing, Step } from './effect.ts';
import type { Accept, Prepare } from './message.ts';

/** The state of a running acceptor. */
export interface Acceptor<Value> extends AcceptorRecord<Value> {
  /** The learners that it notifies when it accepts a proposal. */
  readonly learners: readonly NodeId[];
}

/**
 * Creates an acceptor from its stored state.
 * @param record The last durable record, or `undefined` if the acceptor has never written one.
 */
export function recoverAcceptor<Value>(
  learners: readonly NodeId[],
  record: AcceptorRecord<Value> | undefined,
): Acceptor<Value> {
  return { role: 'acceptor', promised: record?.promised, accepted: record?.accepted, learners };
}

/**
 * Phase 1(b): an acceptor promises a number "greater than that of any prepare request to which it has
 * already responded", and no other. [PaxosSimple §2.2]
 */
export function mayPromise(ballot: Ballot, promised: Ballot | undefined): boolean {
  return isHigher(ballot, promised);
}

/**
 * P1a: "An acceptor can accept a proposal numbered n iff it has not responded to a prepare request having a
 * number greater than n." With nothing promised it accepts whatever comes first, which is P1.
 * [PaxosSimple §2.2]
 */
export function mayAccept(ballot: Ballot, promised: Ballot | undefined): boolean {
  return promised === undefined || !isHigher(promised, ballot);
}

/**
 * Returns the promise after accepting `ballot`: accepting a proposal also promises its number. Otherwise, an acceptor
 * that missed phase 1 could accept 5 and then promise and accept 4, and would no longer report its highest proposal.
 * The paper avoids this by remembering the highest of each. Ignoring prepare 4 is simpler and always allowed.
 * [PaxosSimple §2.2], [Lampson]
 */
export function promiseAfterAccept(ballot: Ballot, promised: Ballot | undefined): Ballot {
  return promised !== undefined && isHigher(promised, ballot) ? promised : ballot;
}

/** Handles a prepare request, phase 1(b). The promise is sent only after it is durable. */
export function onPrepare<Value>(
  acceptor: Acceptor<Value>,
  from: NodeId,
  { ballot }: Prepare,
): Step<Acceptor<Value>, Value> {
  if (!mayPromise(ballot, acceptor.promised)) return refuse(acceptor, from, ballot);
  const { accepted } = acceptor;
  const message = { type: 'promise', ballot, accepted } as const;
  return keep({ ...acceptor, promised: ballot }, [{ to: from, message }]);
}

/**
 * Handles an accept request, phase 2(b). The acceptor notifies every learner, which the paper calls "the obvious
 * algorithm". Learners find out as early as possible, at the cost of one message per acceptor and learner. A
 * distinguished learner would need fewer messages, but adds a delay and a point of failure. [PaxosSimple §2.3]
 */
export function onAccept<Value>(
  acceptor: Acceptor<Value>,
  from: NodeId,
  { proposal }: Accept<Value>,
): Step<Acceptor<Value>, Value> {
  const { ballot } = proposal;
  if (!mayAccept(ballot, acceptor.promised)) return refuse(acceptor, from, ballot);
  const promised = promiseAfterAccept(ballot, acceptor.promised);
  const message = { type: 'accepted', proposal } as const;
  return keep(
    { ...acceptor, promised, accepted: proposal },
    acceptor.learners.map((to) => ({ to, message })),
  );
}

function keep<Value>(
  state: Acceptor<Value>,
  thenSend: readonly Outgoing<Value>[],
): Step<Acceptor<Value>, Value> {
  const { role, promised, accepted } = state;
  return { state, effects: [{ type: 'persist', record: { role, promised, accepted }, thenSend }] };
}

/**
 * A refusal changes nothing and promises nothing, so it need not wait for the disk. A prepare that came twice
 * was answered the first time: to refuse it would make its proposer give up for no reason.
 */
function refuse<Value>(acceptor: Acceptor<Value>, to: NodeId, ballot: Ballot): Step<Acceptor<Value>, Value> {
  const { promised } = acceptor;
  if (promised === undefined || !isHigher(promised, ballot)) return { state: acceptor, effects: [] };
  return { state: acceptor, effects: [{ type: 'send', to, message: { type: 'nack', ballot, promised } }] };
}
