/**
 * The messages of the Synod: one union of plain data. A message may be lost, duplicated, delayed or
 * reordered, but is never altered. [PaxosSimple §2.1]
 */
import type { Ballot } from './ballot.ts';

/** A value with its proposal number. Each number has at most one value. */
export interface Proposal<Value> {
  readonly ballot: Ballot;
  readonly value: Value;
}

/** Phase 1(a), proposer to acceptor. */
export interface Prepare {
  readonly type: 'prepare';
  readonly ballot: Ballot;
}

/** Phase 1(b), acceptor to proposer: a promise not to accept any proposal below `ballot`. */
export interface Promised<Value> {
  readonly type: 'promise';
  readonly ballot: Ballot;
  /** The highest-numbered proposal that the acceptor has accepted, if any. */
  readonly accepted: Proposal<Value> | undefined;
}

/** Phase 2(a), proposer to acceptor. */
export interface Accept<Value> {
  readonly type: 'accept';
  readonly proposal: Proposal<Value>;
}

/** Phase 2(b), acceptor to learner. */
export interface Accepted<Value> {
  readonly type: 'accepted';
  readonly proposal: Proposal<Value>;
}

/**
 * An acceptor's rejection. It is an optimization that safety does not depend on: "It is probably a good idea to
 * abandon a proposal if some proposer has begun trying to issue a higher-numbered one" [PaxosSimple §2.2].
 */
export interface Nack {
  readonly type: 'nack';
  readonly ballot: Ballot;
  /** The ballot that the acceptor has already promised. */
  readonly promised: Ballot;
}

/** Any message between participants. Messages are plain data. */
export type SynodMessage<Value> = Prepare | Promised<Value> | Accept<Value> | Accepted<Value> | Nack;
