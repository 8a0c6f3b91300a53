/** Builds and connects the parts that take commands and queries to an `Order`, whether that is a protocol or a store. */
import type { Clock, NodeId } from '@quorate/core';
import type { ReplicatedState } from '../state/replicated-state.ts';
import type { WaitingClients } from './clients.ts';
import { Admission, type AdmissionParts } from './flow/admission.ts';
import type { CurrentOrder } from './order.ts';
import { Proposals, type ProposalsParts } from './proposals.ts';
import { Reads, type ReadsParts } from './reads.ts';
import { VersionGate, type VersionGateParts } from './version-gate.ts';
import { WaitingReads } from './waiting-reads.ts';
import { LogTime } from './wall-time/log-time.ts';
import { WallClock, type WallClockParts } from './wall-time/wall-clock.ts';

export interface RequestParts<Lease> {
  readonly logTime: LogTime;
  readonly wallClock: WallClock;
  readonly leaseClock: Lease;
  readonly waitingReads: WaitingReads;
  readonly reads: Reads;
  readonly proposals: Proposals;
}

interface Common {
  readonly node: NodeId;
  readonly group: number;
  readonly clock: Clock;
  readonly state: ReplicatedState;
  readonly clients: WaitingClients;
  readonly epochs: CurrentOrder;
}

/** The options of a part that depend on the kind of order. */
type Own<Parts> = Omit<Parts, keyof Common | keyof RequestParts<unknown> | 'gate' | 'admission' | 'release'>;

export interface RequestOptions<Lease> extends Common {
  readonly upgrade: VersionGateParts['upgrade'];
  /** What is committed and not yet applied. */
  readonly backlog: AdmissionParts['applyQueue'];
  readonly warnOfTime?: (message: string) => void;
  readonly wallClock: Omit<Own<WallClockParts>, 'backlog'>;
  readonly leaseClock: (wallClock: WallClock) => Lease;
  readonly reads: Own<ReadsParts>;
  readonly proposals: Own<ProposalsParts>;
}

export function buildRequestParts<Lease extends ProposalsParts['leaseClock']>(
  options: RequestOptions<Lease>,
): RequestParts<Lease> {
  const { node, group, clock, state, clients, epochs, backlog } = options;
  const release = (): void => proposals.release();
  const logTime = new LogTime(clock, options.wallClock.source, state.timeMs, options.warnOfTime);
  const wallClock = new WallClock({ clock, state, logTime, backlog, release, ...options.wallClock });
  const leaseClock = options.leaseClock(wallClock);
  const waitingReads = new WaitingReads({ clock, state, applyQueue: options.reads.applyQueue });
  state.listenToTopics(waitingReads);
  const gate = new VersionGate({ node, state, upgrade: options.upgrade });
  const common = { node, state, epochs, gate, wallClock };
  const reads = new Reads({ group, clock, waitingReads, ...common, ...options.reads });
  const admission = new Admission({ clock, state, clients, applyQueue: backlog, release });
  const proposals = new Proposals({
    clients,
    logTime,
    leaseClock,
    admission,
    ...common,
    ...options.proposals,
  });
  return { logTime, wallClock, leaseClock, waitingReads, reads, proposals };
}
