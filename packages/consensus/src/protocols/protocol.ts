/**
 * The interface that every consensus protocol implements.
 *
 * A protocol is a pure state machine: `step` takes its state, one input and the time, mutates only that state, and
 * describes everything else as effects. It has no access to a disk, a link or a clock, uses no randomness other than
 * its seed, and never awaits. The replica carries out the effects in the order in which they were emitted.
 *
 * The terms here are neutral; each protocol uses the terms of its paper internally. An *index* is Raft's index and
 * Paxos's slot. A *reign* is Raft's term and Paxos's ballot. `docs/reference/glossary.md` maps them.
 */
import type { Brand, NodeId } from '@quorate/core';
import type { LogEntry } from '@quorate/storage';

/**
 * The position of an entry in its group's log: 1 for the first, 0 for "before the first". An epoch continues counting
 * from the entry that ended the previous epoch.
 */
export type LogIndex = Brand<number, 'LogIndex'>;

/** Raft's term or Paxos's ballot as one number. It is 0 before the first leader and increases with each new one. */
export type Reign = Brand<number, 'Reign'>;

/** A log entry: its index, the reign in which it was proposed, and a payload that is opaque to the protocol. */
export type Entry = LogEntry & { readonly index: LogIndex; readonly reign: Reign };

/** A batch of commands to append to the log: opaque bytes and the leader's timestamp. */
export interface Proposal {
  /** Whole milliseconds since 1970. */
  readonly timeMs: number;
  /** Not empty: the empty payload is the no-op that only a protocol itself proposes. */
  readonly payload: Uint8Array;
}

/** The options that a protocol starts with. All durations are in milliseconds. */
export interface ProtocolOptions {
  readonly self: NodeId;
  /** The voters of the epoch, sorted; 1 to 31 of them, `self` included. */
  readonly members: readonly NodeId[];
  /** A follower that hears from no leader for a random time in [min, max) starts an election. */
  readonly electionTimeoutMs: readonly [min: number, max: number];
  readonly heartbeatMs: number;
  /** The maximum payload bytes of one replication message. A single larger entry is sent on its own. */
  readonly appendBytesMax: number;
  /** The maximum number of replication messages in flight to one peer. */
  readonly appendsInFlightMax: number;
  /** The uncommitted payload bytes that a leader may hold before it rejects proposals as overloaded. */
  readonly uncommittedBytesMax: number;
  /** Seeds the draw of election timeouts; differs between nodes and between restarts. */
  readonly seed: number;
  /**
   * How long a leader may answer reads from its lease after it has sent a round that was confirmed, measured on its own
   * clock. It is shorter than the minimum election timeout by the factor by which clock rates may differ. 0 disables
   * leases.
   */
  readonly leaseMs?: number;
  /**
   * For protocols with flexible quorums: how many acceptors must accept a value to choose it, from 1 to all members. An
   * election then needs `members.length + 1 - acceptQuorum` votes. Default: a majority.
   */
  readonly acceptQuorum?: number;
  /**
   * This node leads the first reign of the epoch without an election, as granted by the founding hard state that all
   * members start with. It is set only in the incarnation that wrote that hard state: a restarted node must win an
   * election, because it may have forgotten what it sent in that reign.
   */
  readonly isAppointed?: boolean;
  /** Whether an idle leader may stop sending heartbeats. Followers then rely on `peer-silent` to detect its failure. */
  readonly quiesces?: boolean;
  /** How long after its start this node first campaigns if it hears from no leader. Default: a random timeout. */
  readonly firstTurnMs?: number;
  /**
   * Whether a leader may save its followers work: it may hold back entries until the next heartbeat from those that its
   * quorum does not need, and quiesce right after a call that follows a pause.
   */
  readonly sparesFollowers?: boolean;
  /** The settings of a variant that the bench measures, such as `{ 'pre-vote': 'off' }` for `raft:pre-vote=off`. */
  readonly variant?: Readonly<Record<string, string>>;
}

/** What every member of a new epoch begins with. */
export interface Founding {
  /** As {@link ProtocolOptions.members}. */
  readonly members: readonly NodeId[];
  /** The member that leads the first reign. */
  readonly appointed: NodeId;
  /** The log of the epoch begins after this index. */
  readonly base: LogIndex;
  /** The highest known reign, for a member that joins later with a snapshot; 0 for a founding member. */
  readonly reign: Reign;
}

/** The durable state that the node had when it stopped. */
export interface RecoveredState {
  /** The protocol's own bytes, as last persisted; undefined on the first start. */
  readonly hardState: Uint8Array | undefined;
  readonly snapshot: { readonly index: LogIndex; readonly reign: Reign };
  /** Above the snapshot, ascending. */
  readonly entries: readonly Entry[];
  /**
   * If set, the entries up to this index are committed and already applied. A protocol may start with this commit
   * index. If it emits these entries as `committed` anyway, they are skipped.
   */
  readonly appliedIndex?: LogIndex;
}

/** The inputs of a protocol, which it receives one at a time. */
export type Input<Message> =
  /** Time has passed; given several times within a heartbeat. */
  | { readonly type: 'tick' }
  | { readonly type: 'receive'; readonly from: NodeId; readonly message: Message }
  /** Appended if this node leads (`accepted`), otherwise rejected as a whole (`refused`). */
  | { readonly type: 'propose'; readonly proposals: readonly Proposal[] }
  /** Every `persist` and `install` effect up to and including the one with this `mark` is durable. */
  | { readonly type: 'persisted'; readonly mark: number }
  /**
   * Requests the index from which a linearizable read may be served. `read` is unique per node. With `mayUseLease`, a
   * leader that holds a lease answers immediately; otherwise it confirms its leadership with a quorum.
   */
  | { readonly type: 'read'; readonly read: number; readonly mayUseLease?: boolean }
  /** The thread of this peer has ended. This hint may speed up an election, but never decides one. */
  | { readonly type: 'peer-down'; readonly peer: NodeId }
  /** The peer's node has been silent for an election timeout. Quiesced protocols rely on this input. */
  | { readonly type: 'peer-silent'; readonly peer: NodeId }
  /**
   * Transfer leadership to `to`. Until the transfer ends with a `role` or `transfer-failed` effect, proposals are
   * rejected as `handing-over`. A node that is not the leader ignores it.
   */
  | { readonly type: 'transfer'; readonly to: NodeId }
  /**
   * A command that ends this epoch is about to be proposed: from here on this leader holds no lease. The next
   * epoch elects its leader without regard to promises that were made to this one.
   */
  | { readonly type: 'seal' }
  /** Send the commit index to the other members now instead of with the next heartbeat. */
  | { readonly type: 'announce' }
  /** A snapshot of this node's own state, up to `index`, is durable: the log up to it may be forgotten. */
  | { readonly type: 'compacted'; readonly index: LogIndex }
  /**
   * A snapshot that `from` sent in `reign` is durable on this node and may be installed. `leads` says whether the
   * sender was the leader of that reign. Any member that has a snapshot may send it, so that a lagging member does not
   * depend on the leader alone.
   */
  | {
      readonly type: 'snapshot-received';
      readonly from: NodeId;
      readonly reign: Reign;
      readonly leads: boolean;
      readonly last: { readonly index: LogIndex; readonly reign: Reign };
    }
  /** The transfer asked for by a `send-snapshot` effect has ended; `delivered` false: try again later. */
  | { readonly type: 'snapshot-sent'; readonly to: NodeId; readonly delivered: boolean };

/** Why proposals were rejected. `handing-over` means that the next leader will accept them shortly. */
export type RefusalReason = 'not-leader' | 'overloaded' | 'handing-over';

/** A message and its recipient. */
export interface Outgoing<Message> {
  readonly to: NodeId;
  readonly message: Message;
}

/** The role of a replica. A learner has no vote; it copies what the others have committed. */
export type Role = 'follower' | 'candidate' | 'leader' | 'learner';

/** An action that a protocol requests. The caller of `step` must carry out all effects, in order. */
export type Effect<Message> =
  /**
   * Make durable, in this order: the hard state, the truncation, the entries. The messages in `thenSend` are sent only
   * when this and every earlier `persist` is durable, because they promise exactly that. An effect with nothing to
   * write still waits for the earlier ones. It is answered by a `persisted` input with `mark`, which increases by one
   * with each `persist` and `install`. One `persist` is atomic: after a crash, all of it is on disk or none of it.
   * The entries may leave gaps, and each replaces only the entry at its own index.
   */
  | {
      readonly type: 'persist';
      readonly mark: number;
      readonly hardState?: Uint8Array;
      readonly truncateAfter?: LogIndex;
      readonly entries: readonly Entry[];
      readonly thenSend: readonly Outgoing<Message>[];
    }
  /** Send immediately. The message must not promise anything that is not durable yet. */
  | { readonly type: 'send'; readonly to: NodeId; readonly message: Message }
  /** The next committed entries, in order and without gaps. Each index is emitted once per start. */
  | { readonly type: 'committed'; readonly entries: readonly Entry[] }
  /**
   * The proposals of this step's `propose` were appended at these indexes. They are not committed yet, and another
   * entry may be committed there, even while this node leads. The replica then has its clients retry.
   */
  | { readonly type: 'accepted'; readonly first: LogIndex; readonly last: LogIndex }
  /** The proposals of the last `propose` were not appended. */
  | { readonly type: 'refused'; readonly reason: RefusalReason }
  /** The leadership transfer has failed. This node is still the leader and accepts proposals again. */
  | { readonly type: 'transfer-failed'; readonly to: NodeId }
  /** The read may be served from a state that has applied at least `index`. */
  | { readonly type: 'read-ready'; readonly read: number; readonly index: LogIndex }
  | { readonly type: 'read-refused'; readonly read: number }
  /** Role, known leader or reign have changed. `leader` is undefined while none is known. */
  | { readonly type: 'role'; readonly role: Role; readonly leader: NodeId | undefined; readonly reign: Reign }
  /**
   * The peer needs entries that were compacted: send it the newest snapshot. Answered by `snapshot-sent`. A received
   * snapshot can be sent only once its `install` is durable, and the conformance suite fails a node that has none to send.
   */
  | { readonly type: 'send-snapshot'; readonly to: NodeId }
  /**
   * Replace the state with the received snapshot, first on disk and then in memory. With `discardsLog`, the entries
   * after it are discarded too. `mark` and `thenSend` work as in `persist`.
   */
  | {
      readonly type: 'install';
      readonly mark: number;
      readonly snapshot: { readonly index: LogIndex; readonly reign: Reign };
      readonly discardsLog: boolean;
      readonly thenSend: readonly Outgoing<Message>[];
    };

/** The status of a running protocol, in neutral terms. */
export interface ProtocolStatus {
  readonly role: Role;
  readonly leader: NodeId | undefined;
  readonly reign: Reign;
  /** Highest index known to be chosen together with everything below it. */
  readonly commitIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The entries up to this index have been compacted into a snapshot. */
  readonly snapshotIndex: LogIndex;
  /** Whether the protocol is quiesced: ticks change nothing until another input arrives. Default: false. */
  readonly rests?: boolean;
  /** @internal When this node last sent committed entries to a peer that lacked more of them than fit into the message. */
  readonly backlogSentAtMs?: number | undefined;
}

/**
 * What a protocol guarantees beyond agreement on one log. The conformance suite and the simulation check each property
 * that is `true`, which finds a bug long before two nodes commit different entries.
 */
export interface ProtocolProperties {
  /** A node has the role `leader` only with the durable promises of a quorum, and with every committed entry. */
  readonly electsByQuorum?: boolean;
  /** An election needs only enough promises to intersect every `acceptQuorum`, which may be less than a majority. */
  readonly flexibleQuorums?: boolean;
  /** As in Raft, logs have no gaps, and two logs with an entry of the same index and reign are equal up to it. */
  readonly logMatching?: boolean;
  /** As in Paxos, once a value is chosen at an index, every entry there with a higher reign has that value. */
  readonly reproposesChosen?: boolean;
  /** The commit index starts at {@link RecoveredState.appliedIndex}, so the applied state is never ahead of it. */
  readonly startsAtAppliedIndex?: boolean;
}

/**
 * A consensus protocol. `State` is owned by the protocol and opaque to the replica; `Message` is plain
 * data. Decoders throw `ERR_FRAME_INVALID` and nothing else.
 */
export interface Protocol<State, Message> {
  readonly name: string;
  /** Enables the safety checks that do not apply to every protocol. Default: none of them. */
  readonly properties?: ProtocolProperties;
  /** Whether a node may lead before it has every committed entry. By default the replica takes that for lost data, and stops. */
  readonly leadsWhileBehind?: boolean;
  /** @param nowMs the node's monotonic clock. The effects of starting, if any, come with the first `step`. */
  start(options: ProtocolOptions, recovered: RecoveredState, nowMs: number): State;
  /** Appends effects to `effects`. @param nowMs never smaller than in the step before */
  step(state: State, input: Input<Message>, nowMs: number, effects: Effect<Message>[]): void;
  status(state: State): ProtocolStatus;
  /** The hard state that every member of an epoch starts with. It grants the first reign to the appointed member. */
  foundingHardState(founding: Founding): Uint8Array;
  /**
   * Returns consecutive committed entries starting at `from`: as many as the limits allow, and at least one if any
   * exists. Returns undefined if some of them were compacted. Learners catch up through this.
   */
  committedFrom(state: State, from: LogIndex, limits: PageLimits): readonly Entry[] | undefined;
  /** A positional array of MessagePack values. */
  encodeMessage(message: Message): readonly unknown[];
  decodeMessage(wire: unknown): Message;
  /**
   * How a slow network treats a message. With `isUrgent`, a small message such as a heartbeat overtakes those that wait.
   * With `key`, a retransmission is dropped while a message with the same key is in transit. Default: neither.
   */
  deliveryOf?(message: Message): { readonly isUrgent?: boolean; readonly key?: string } | undefined;
  /** The view that the simulator's safety checks compare between nodes and over time. The health reads it too. */
  inspect(state: State): ProtocolInspection;
}

/** The limits of a page of entries. A page holds at least one entry if any exists. */
export interface PageLimits {
  /** The maximum payload bytes. A single larger entry is still returned. */
  readonly bytesMax: number;
  readonly entriesMax: number;
}

/** A view for checkers. */
export interface ProtocolInspection extends ProtocolStatus {
  /**
   * The log entries after `index` in ascending order, without those in the snapshot. It is a function because the
   * checks run after every step and mostly need only the end of the log. The result is valid until the next step.
   * Before the first step, it returns the recovered entries.
   */
  entriesAbove(index: LogIndex): readonly Entry[];
  /** The promise or vote that binds this node: reign, and for whom if the protocol knows. */
  readonly promisedReign: Reign;
  readonly votedFor: NodeId | undefined;
}
