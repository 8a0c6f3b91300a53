/**
 * The client: the actor through which an app, or the simulator, talks to one group of replicas.
 *
 * It finds the leader, sends requests until they are answered, and hands out sessions. The cluster does not depend on
 * it: of a client that dies only its sessions remain, and they expire.
 */
import {
  type ActorContext,
  type ActorRef,
  atDeadline,
  type Behavior,
  CodedError,
  invariant,
  type NodeId,
  nodeOf,
  onAbort,
  optionInvalid,
  type Timer,
} from '@quorate/core';
import type { GroupId, NamedGroup, WantedGroup } from '../format/group-catalog.ts';
import type { EpochChange, MemberStatus, ReplicaStatus } from '../format/message.ts';
import { decodeClientMessage, encodeReplicaMessage, noQueries } from '../format/message-codec.ts';
import { acceptOption } from '../format/mismatch.ts';
import { encodeCreateGroup, encodeRemoveGroup } from '../format/payload.ts';
import type { LogIndex } from '../protocol.ts';
import { majoritySize } from '../quorum/majority.ts';
import { type ClientRequest, ClientRequests } from './client-requests.ts';
import { type Elected, LeaderView, type PresentEpoch } from './leader-view.ts';
import { Session } from './session.ts';
import {
  type BatchCount,
  defaultSessionLimitsOfClient,
  type SessionLimitsOfClient,
} from './session-limits.ts';
import type { Traffic } from './traffic.ts';
import {
  type CallOptions,
  expire,
  fail,
  refusalError,
  succeed,
  unanswered,
  type WaitingCall,
  waitFor,
} from './waiting-call.ts';

/** Durations in milliseconds. */
export interface ClientOptions {
  readonly nodes: readonly NodeId[];
  readonly replica: (context: ActorContext, node: NodeId) => ActorRef;
  /** A fresh random string on each call. */
  readonly nonce: () => string;
  /** How long to wait for an answer before a request is sent again. Required, unless `patienceMs` is given. */
  readonly retryAfterMs?: number;
  /** @deprecated Use `retryAfterMs`. */
  readonly patienceMs?: number;
  readonly backOffMs: number;
  readonly limits?: SessionLimitsOfClient;
  /** Shared with the clients of the other groups. */
  readonly batches?: BatchCount;
  readonly traffic?: Traffic;
  readonly onStatus?: (status: ReplicaStatus) => void;
  readonly onLeader?: (leader: Elected) => void;
  /** Why a whole node cannot answer, such as `is down (killed)`; undefined when that is not known. */
  readonly outageOf?: (node: NodeId) => string | undefined;
  /** The replicas are opened some time after their nodes, as those of a named group are. Default false. */
  readonly opensLate?: boolean;
  /** The nodes of the cluster, which are asked where the group is when its known members do not answer. */
  readonly clusterNodes?: () => readonly NodeId[];
}

/** How often replicas are asked again for status reports while a caller waits: the first message may have been lost. */
const renewWatchMs = 1_000;

/** A caller that waits until the status reports fulfil a condition. */
interface ReportWaiter {
  readonly isFulfilled: () => boolean;
  readonly timeoutError: () => CodedError;
  readonly signal: AbortSignal | undefined;
  readonly deadline: Timer;
  readonly resolve: () => void;
  readonly reject: (error: CodedError) => void;
}

/** The client of one group, with any number of sessions. Apps use a `Cluster`, which has one for each group. */
export class Client {
  readonly #context: ActorContext;
  readonly #options: ClientOptions & { readonly retryAfterMs: number };
  readonly #view: LeaderView;
  readonly #requests: ClientRequests;
  readonly #replicas = new Map<NodeId, ActorRef>();
  /** Sessions with calls that were not sent yet. An idle session is not kept here, so it can be collected. */
  readonly #unsent = new Set<Pick<Session, 'rejectUnsent' | 'commandsQueued'>>();
  readonly #waiters = new Set<ReportWaiter>();
  /** For the replicas that may not be open yet: see {@link watch}. */
  readonly #watchTimers = new Map<NodeId, Timer>();
  /** Why there is no quorum, for as long as a majority of the replicas has failed. */
  #failure: CodedError | undefined;
  readonly #startedMs: number;
  #renewal: Timer | undefined;
  #announced = '';
  #stopError: CodedError | undefined;

  constructor(context: ActorContext, options: ClientOptions) {
    this.#context = context;
    const { retryAfterMs = options.patienceMs } = options;
    if (retryAfterMs === undefined)
      throw optionInvalid('retryAfterMs', retryAfterMs, 'a number of milliseconds');
    this.#options = { ...options, retryAfterMs };
    this.#startedMs = context.clock.nowMs();
    this.#view = new LeaderView(options.nodes);
    this.#requests = new ClientRequests({
      clock: context.clock,
      view: this.#view,
      replica: (node) => this.#replica(node),
      firstRequestId: 1 + context.random.below(2 ** 32) * 2 ** 20,
      random: context.random,
      retryAfterMs,
      backOffMs: options.backOffMs,
      outages: () => this.outages(),
      onBusy: () => this.#renewSoon(),
    });
    for (const node of options.nodes) this.watch(node);
  }

  /** The timer runs only while somebody waits, so that the client of an idle group costs nothing. */
  #renewSoon(): void {
    if (this.#renewal !== undefined || this.#stopError !== undefined) return;
    const { clock, timers } = this.#context;
    const leftMs = renewWatchMs - ((clock.nowMs() - this.#startedMs) % renewWatchMs);
    // A timer may fire a little early, and must not run twice for that.
    this.#renewal = timers.after(leftMs < 1 ? leftMs + renewWatchMs : leftMs, () => {
      this.#renewal = undefined;
      this.#settleWaiters();
      if (this.#isIdle) return;
      for (const node of new Set([...this.#view.nodes, ...(this.#options.clusterNodes?.() ?? [])]))
        this.watch(node);
      this.#renewSoon();
    });
  }

  /** After a majority has failed no request is under way, but the client still has to notice when it is back. */
  get #isIdle(): boolean {
    return this.#requests.size + this.#waiters.size === 0 && this.#failure === undefined;
  }

  /**
   * Says which version of the state machine the caller has: its commands and queries are served under no other. Until
   * then each replica assumes the version of its own module.
   */
  callUnder(version: number | undefined): void {
    this.#requests.version = version;
  }

  /** As given to `callUnder`. */
  get version(): number | undefined {
    return this.#requests.version;
  }

  /** Whether the group is known to be removed. */
  get isRemoved(): boolean {
    return this.#stopError?.code === 'ERR_NOT_FOUND';
  }

  /** The latest status report of each replica. */
  get statuses(): ReadonlyMap<NodeId, ReplicaStatus> {
    return this.#view.statuses();
  }

  /** Commands of all sessions that were not sent yet. */
  get commandsQueued(): number {
    return [...this.#unsent].reduce((sum, session) => sum + session.commandsQueued, 0);
  }

  get leader(): NodeId | undefined {
    return this.#view.leader;
  }

  /** The newest epoch that any replica has reported; undefined before the first report. */
  get epoch(): PresentEpoch | undefined {
    return this.#view.present;
  }

  /**
   * Resolves when a leader of `epoch` or a later one is known.
   * @param signal ends the wait before the deadline, within a second and with the same error; so in the methods below
   * @throws CodedError ERR_NO_QUORUM at the deadline
   */
  leaderIn(epoch: number, deadlineMs: number, signal?: AbortSignal): Promise<void> {
    return this.#await({
      isFulfilled: () => this.#isLedIn(epoch),
      timeoutError: () => unanswered('ERR_NO_QUORUM', 'no leader in time', this.outages()),
      deadlineMs,
      signal,
    });
  }

  /**
   * Resolves when `node` has reported, since its last start, that it is in the newest known epoch, as a voter or a
   * learner.
   * @throws CodedError ERR_NO_QUORUM at the deadline
   */
  heardIn(node: NodeId, deadlineMs: number, signal?: AbortSignal): Promise<void> {
    return this.#await({
      isFulfilled: () => this.statuses.get(node)?.epoch === this.#view.epoch,
      timeoutError: () =>
        new CodedError('ERR_NO_QUORUM', `${node} did not enter the newest epoch in time`, { node }),
      deadlineMs,
      signal,
    });
  }

  /**
   * Resolves when `epoch` or a later one has a leader and a majority of its members has entered it. A leader alone is
   * not enough to stop the members that leave: the designated leader of an epoch leads at once, and may be the only new
   * member that holds what the previous epoch acknowledged. @throws CodedError ERR_OUTCOME_UNKNOWN at the deadline
   */
  establishedIn(epoch: number, deadlineMs: number, signal?: AbortSignal): Promise<void> {
    const line = `epoch ${epoch} was decided, and a majority of its members was not seen to enter it in time`;
    return this.#await({
      isFulfilled: () => this.#isLedIn(epoch) && this.#isEntered(),
      timeoutError: () => new CodedError('ERR_OUTCOME_UNKNOWN', line, { epoch }),
      deadlineMs,
      signal,
    });
  }

  /**
   * Resolves when a leader is known.
   * @throws CodedError why a majority of the replicas has failed; ERR_NO_QUORUM when `signal` was aborted
   */
  async serving(signal: AbortSignal): Promise<void> {
    await this.#await({
      isFulfilled: () => this.#isLedIn(0) || this.#majorityFailure() !== undefined,
      timeoutError: () => unanswered('ERR_NO_QUORUM', 'no leader in time', this.outages()),
      deadlineMs: Number.POSITIVE_INFINITY,
      signal,
    });
    if (this.#failure !== undefined) throw this.#failure;
  }

  #await({
    deadlineMs,
    ...wanted
  }: Pick<ReportWaiter, 'isFulfilled' | 'timeoutError' | 'signal'> & {
    readonly deadlineMs: number;
  }): Promise<void> {
    if (!this.isRemoved && wanted.isFulfilled()) return Promise.resolve();
    if (this.#stopError !== undefined) return Promise.reject(this.#stopError);
    const { clock } = this.#context;
    return new Promise((resolve, reject) => {
      const deadline = atDeadline(clock, deadlineMs - clock.nowMs(), () => {
        this.#waiters.delete(waiter);
        reject(wanted.timeoutError());
      });
      const waiter: ReportWaiter = { ...wanted, deadline, resolve, reject };
      this.#waiters.add(waiter);
      this.#renewSoon();
    });
  }

  #isLedIn(epoch: number): boolean {
    const { leader, epoch: newest } = this.#view;
    return leader !== undefined && newest >= epoch;
  }

  /**
   * Whether a majority of its members is in the newest epoch. Learners do not count: they may hold nothing of it yet.
   */
  #isEntered(): boolean {
    const members = this.epoch?.members ?? [];
    const entered = members.filter((member) => {
      const status = this.statuses.get(member);
      return status?.epoch === this.#view.epoch && status.role !== 'learner' && status.role !== 'absent';
    });
    return members.length > 0 && entered.length >= majoritySize(members.length);
  }

  #settleWaiters(): void {
    for (const waiter of this.#waiters) {
      const isFulfilled = waiter.isFulfilled();
      if (!isFulfilled && waiter.signal?.aborted !== true && this.#stopError === undefined) continue;
      this.#waiters.delete(waiter);
      waiter.deadline.cancel();
      if (isFulfilled) waiter.resolve();
      else waiter.reject(this.#stopError ?? waiter.timeoutError());
    }
  }

  /**
   * Ends the present epoch; resolves with the number of the next one when that has begun.
   *
   * The leader decides whether joining nodes have caught up. It is given less time than the caller has, so that its
   * `ERR_NO_QUORUM`, which means that nothing was changed, still arrives in time. `ERR_OUTCOME_UNKNOWN` at the deadline
   * means that the leader did not answer: it is gone, or it has proposed the change and not seen it committed.
   */
  reconfigure(change: EpochChange, options: CallOptions): Promise<number> {
    return this.#call(options, (call, answered) => ({
      target: 'leader',
      message: (requestId) => {
        const leftMs = call.deadlineMs - this.#context.clock.nowMs();
        const withinMs = Math.max(1, Math.floor(leftMs - answerTakesMs(leftMs, this.#options.retryAfterMs)));
        return { type: 'reconfigure', request: requestId, withinMs, change };
      },
      answered: (answer) => {
        invariant(answer.type === 'reconfigured', 'a change of epoch is answered by the next epoch');
        answered(answer.epoch);
      },
    })) as Promise<number>;
  }

  /** Asks the leader to transfer its leadership to `to`; resolves when `to` leads. */
  transfer(to: NodeId, options: CallOptions): Promise<void> {
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'transfer', request: requestId, to }),
      answered: () => answered(undefined),
    })) as Promise<void>;
  }

  /** Resolves when a quorum of the present epoch has confirmed its leader, as for a linearizable read, with the applied index. */
  barrier(options: CallOptions): Promise<LogIndex> {
    const read = {
      consistency: 'linearizable',
      isLocal: false,
      atLeast: 0 as LogIndex,
      queries: noQueries,
    } as const;
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'read', request: requestId, ...read }),
      answered: (answer) => {
        invariant(answer.type === 'answers', 'a read is answered by its answers');
        answered(answer.index);
      },
    })) as Promise<LogIndex>;
  }

  /** For group 0: adds a group to the catalog unless its name is taken. Resolves with the group of that name. */
  createGroup(wanted: WantedGroup, options: CallOptions, members?: readonly NodeId[]): Promise<NamedGroup> {
    const payload = encodeCreateGroup(wanted, undefined, members);
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'propose', request: requestId, payload }),
      answered: (answer) => {
        invariant(answer.type === 'groups', 'the creation of a group is answered by the group');
        answered(answer.groups[0]);
      },
    })) as Promise<NamedGroup>;
  }

  /** For group 0: takes a group out of the catalog. */
  removeGroup(group: GroupId, options: CallOptions): Promise<void> {
    const payload = encodeRemoveGroup(group);
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'propose', request: requestId, payload }),
      answered: () => answered(undefined),
    })) as Promise<void>;
  }

  /** For group 0: its members, and which of them take part. */
  listMembers(options: CallOptions): Promise<readonly MemberStatus[]> {
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'list-members', request: requestId }),
      answered: (answer) => {
        invariant(answer.type === 'members', 'a question for the members is answered by them');
        answered(answer.members);
        // This call is repeated in an idle cluster, where each timer wakes the thread.
        if (!this.#isIdle) return;
        this.#renewal?.cancel();
        this.#renewal = undefined;
      },
    })) as Promise<readonly MemberStatus[]>;
  }

  /** For group 0: the catalog, with every group whose creation was committed before the call. */
  listGroups(options: CallOptions): Promise<readonly NamedGroup[]> {
    return this.#call(options, (_, answered) => ({
      target: 'leader',
      message: (requestId) => ({ type: 'list-groups', request: requestId }),
      answered: (answer) => {
        invariant(answer.type === 'groups', 'a read of the catalog is answered by its groups');
        answered(answer.groups);
      },
    })) as Promise<readonly NamedGroup[]>;
  }

  #call(
    options: CallOptions,
    request: (
      call: WaitingCall,
      answered: (value: unknown) => void,
    ) => Pick<ClientRequest, 'target' | 'message' | 'answered'>,
  ): Promise<unknown> {
    return waitFor(undefined, options, this.#context.clock.nowMs(), (call) => {
      if (this.#stopError !== undefined) throw this.#stopError;
      const { signal } = call;
      if (signal !== undefined) {
        call.unwatch = onAbort(signal, () =>
          fail(call, new CodedError('ERR_OUTCOME_UNKNOWN', 'aborted; it may yet happen', {})),
        );
      }
      this.#requests.start({
        ...request(call, (value) => succeed(call, value)),
        rejected: (refusal, mayHaveHappened) =>
          fail(call, refusalError(refusal.code, refusal.message, mayHaveHappened)),
        tick: (nowMs, progress) => expire([call], nowMs, progress) !== Number.POSITIVE_INFINITY,
      });
    });
  }

  /** A session that opens at its first command. A named one replaces the former holder of that name. */
  session(name?: string): Session {
    return this.#session(name, false);
  }

  /** A session that is opened anew when it has expired. */
  lastingSession(): Session {
    return this.#session(undefined, true);
  }

  #session(name: string | undefined, opensAnew: boolean): Session {
    return new Session(name, {
      clock: this.#context.clock,
      requests: this.#requests,
      nonce: this.#options.nonce,
      limits: this.#options.limits ?? defaultSessionLimitsOfClient,
      failure: () => this.#stopError ?? this.#failure,
      batches: this.#options.batches,
      traffic: this.#options.traffic,
      unsent: this.#unsent,
      opensAnew,
    });
  }

  /** Asks the replica of `node` for status reports; needed again after each start of the node. */
  watch(node: NodeId): void {
    // No call waits for a node that is no member, and each that joins the cluster is asked by the clients of all groups.
    this.#watchUntilHeard(
      node,
      this.#view.nodes.includes(node) ? this.#options.backOffMs / 2 : renewWatchMs / 2,
    );
  }

  /** A message to a replica that is not open yet is lost, so it is repeated at growing intervals. */
  #watchUntilHeard(node: NodeId, pauseMs: number): void {
    if (this.isRemoved) return;
    this.#replica(node).tell(encodeReplicaMessage({ type: 'watch-status' }));
    if (this.#options.opensLate !== true) return;
    this.#watchTimers.get(node)?.cancel();
    const timer = this.#context.timers.after(pauseMs, () => {
      if (this.statuses.has(node) || this.#view.isDown(node)) return;
      if (pauseMs === renewWatchMs && !this.#view.nodes.includes(node)) return;
      this.#watchUntilHeard(node, Math.min(1.5 * pauseMs, renewWatchMs));
    });
    this.#watchTimers.set(node, timer);
  }

  nodeDown(node: NodeId): void {
    this.#view.wentDown(node);
    this.#requests.nodeDown(node);
  }

  /** The node has left the cluster. */
  nodeRemoved(node: NodeId): void {
    this.#view.forget(node);
    this.#requests.nodeChanged(node);
    this.#replicas.delete(node);
    this.#watchTimers.get(node)?.cancel();
    this.#watchTimers.delete(node);
  }

  nodeUp(node: NodeId): void {
    this.#view.cameUp(node);
    this.#requests.nodeChanged(node);
    this.#failure = this.#majorityFailure();
    this.watch(node);
  }

  behavior(): Behavior<unknown, void> {
    return { receive: (wire, from) => this.#receive(wire, from), stopped: () => this.stop() };
  }

  /** Rejects all waiting calls: `ERR_STOPPED` if they were not sent, `ERR_OUTCOME_UNKNOWN` if they were. */
  stop(error = this.#stopError): void {
    this.#end(error ?? new CodedError('ERR_STOPPED', 'the cluster has stopped', {}));
  }

  /** As {@link stop}, with `ERR_NOT_FOUND`. */
  removed(): void {
    this.#end(new CodedError('ERR_NOT_FOUND', 'the group was removed', {}));
  }

  #end(error: CodedError): void {
    this.#stopError = error;
    this.#settleWaiters();
    this.#requests.rejectAll(error);
    for (const session of this.#unsent) session.rejectUnsent(error);
  }

  #receive(wire: unknown, from: ActorRef): void {
    // Throws for an invalid message. It came from this process, so that is a bug.
    const message = decodeClientMessage(wire);
    if (message.type !== 'status') {
      return this.#requests.received(message, nodeOf(from));
    }
    if (message.status.role === 'removed') return this.removed();
    const nodesBefore = this.#view.nodes;
    if (this.#view.heard(message.status)) this.#requests.leaderChanged();
    for (const node of this.#view.nodes) if (!nodesBefore.includes(node)) this.watch(node);
    this.#announce();
    this.#settleWaiters();
    this.#failure = this.#majorityFailure();
    if (this.#failure !== undefined) this.#giveUp(this.#failure);
    this.#options.onStatus?.(message.status);
  }

  #giveUp(failure: CodedError): void {
    this.#renewSoon();
    this.#requests.rejectAll(failure);
    for (const session of this.#unsent) session.rejectUnsent(failure);
  }

  #announce(): void {
    const { elected } = this.#view;
    if (elected === undefined) return;
    const { node, reign, epoch } = elected;
    const announced = `${node}/${reign}/${epoch}`;
    if (announced === this.#announced) return;
    this.#announced = announced;
    this.#options.onLeader?.(elected);
  }

  /** The nodes that cannot answer, each with its reason. */
  outages(): readonly string[] {
    return this.#view.nodes.flatMap((node) => {
      const failure = this.statuses.get(node)?.failure;
      const why =
        this.#options.outageOf?.(node) ?? (failure && `has failed (${failure.code}: ${failure.message})`);
      return why === undefined ? [] : [`${node} ${why}`];
    });
  }

  /** The error for all calls once a majority of the replicas has failed, because waiting cannot help then. */
  #majorityFailure(): CodedError | undefined {
    const { nodes } = this.#view;
    const failed = [...this.statuses.values()].filter(
      ({ node, role }) => role === 'failed' && nodes.includes(node),
    );
    const first = failed[0]?.failure;
    if (first === undefined || nodes.length - failed.length >= majoritySize(nodes.length)) return undefined;
    const names = failed.map(({ node }) => node).join(', ');
    // A status carries no details, but the message names the option wherever that is a way out.
    const details = { nodes: names, ...(first.message.includes(acceptOption) && { option: acceptOption }) };
    return new CodedError(first.code, `no quorum: ${names} failed: ${first.message}`, details);
  }

  #replica(node: NodeId): ActorRef {
    let ref = this.#replicas.get(node);
    if (ref === undefined) {
      ref = this.#options.replica(this.#context, node);
      this.#replicas.set(node, ref);
    }
    return ref;
  }
}

/** The part of the remaining time that is left for the leader's answer to arrive. */
function answerTakesMs(leftMs: number, retryAfterMs: number): number {
  return Math.min(retryAfterMs, leftMs / 4);
}
