/**
 * Protocol instances in one thread, in virtual time. Each is stepped as a replica would step it: effects are carried
 * out, writes become durable later, a crash loses what was not synced, and messages pass through the protocol's own
 * encoding. `SafetyChecks` sees every step.
 *
 * `ProtocolCluster` adds what a test does with them.
 */
import { assertNever, invariant, type NodeId, type Random, seededRandom } from '@quorate/core';
import type {
  Effect,
  Entry,
  Input,
  LogIndex,
  Protocol,
  ProtocolOptions,
  ProtocolStatus,
  Reign,
} from '../protocol.ts';
import { checkingClaims } from './claims/checking-claims.ts';
import {
  type AskedRead,
  type ClusterNode,
  type ClusterSettings,
  type Envelope,
  type ProposeOutcome,
  type ReadOutcome,
  stoppedNode,
} from './cluster-settings.ts';
import { EventQueue } from './event-queue.ts';
import { InvariantMemory } from './invariants/index.ts';
import { LocalClock } from './local-clock.ts';
import { drawBetween, perfectNetwork, SimulatedNetwork } from './network.ts';
import { copyOfPlainData } from './plain-data.ts';
import { SafetyChecks } from './safety-checks.ts';

/** What happens at some later time. */
type Due<M> =
  | { readonly type: 'message'; readonly envelope: Envelope<M> }
  | { readonly type: 'sync'; readonly node: NodeId; readonly incarnation: number }
  | { readonly type: 'tick'; readonly node: NodeId; readonly incarnation: number }
  | { readonly type: 'snapshot'; readonly transfer: SnapshotTransfer }
  | { readonly type: 'snapshot-sent'; readonly transfer: SnapshotTransfer; readonly delivered: boolean };

/** A snapshot on its way to another node: it arrives whole or not at all. */
interface SnapshotTransfer {
  readonly from: NodeId;
  /** Of the sender: after a restart it is not told how the transfer ended. */
  readonly incarnation: number;
  readonly to: NodeId;
  readonly reign: Reign;
  readonly leads: boolean;
  readonly last: { readonly index: LogIndex; readonly reign: Reign };
  readonly prefix: readonly Entry[];
}

/** Steps the protocol of every node and does what a replica would do with its effects. */
export class SimulatedReplicas<S, M> {
  readonly protocol: Protocol<S, M>;
  readonly members: readonly NodeId[];
  readonly options: Omit<ProtocolOptions, 'self' | 'seed'>;
  readonly random: Random;
  readonly safety: SafetyChecks;
  readonly nodes = new Map<NodeId, ClusterNode<S>>();
  readonly reads = new Map<number, AskedRead>();
  syncMs: readonly [min: number, max: number];
  /** How fast the nodes' clocks run; each start draws one. */
  readonly clockRates: readonly [min: number, max: number];
  nowMs = 0;
  /** Called with every effect just before it is carried out. */
  onEffect: (node: NodeId, effect: Effect<M>) => void = () => {};
  protected readonly links: SimulatedNetwork<M>;
  readonly #checked: Protocol<S, M>;
  readonly #designatedLeader: NodeId | undefined;
  readonly #eventQueue = new EventQueue<Due<M>>();
  readonly #receivedSnapshots = new Map<NodeId, SnapshotTransfer>();
  #readCount = 0;
  #lastOutcome: ProposeOutcome | undefined;

  constructor(settings: ClusterSettings<S, M>) {
    this.protocol = settings.protocol;
    this.#checked = checkingClaims(settings.protocol);
    const names =
      typeof settings.nodes === 'number'
        ? Array.from({ length: settings.nodes }, (_, at) => `n${at + 1}`)
        : [...settings.nodes];
    this.members = names.sort() as NodeId[];
    this.random = seededRandom(settings.seed ?? 1);
    this.links = new SimulatedNetwork(this.members, this.random, { ...perfectNetwork, ...settings.network });
    this.syncMs = settings.syncMs ?? [0, 0];
    this.clockRates = settings.clockRates ?? [1, 1];
    this.options = {
      members: this.members,
      electionTimeoutMs: [150, 300],
      heartbeatMs: 50,
      appendBytesMax: 64 * 1024,
      appendsInFlightMax: 8,
      uncommittedBytesMax: 16 * 1024 * 1024,
      ...settings.options,
    };
    this.#designatedLeader = settings.appointed as NodeId | undefined;
    this.safety = new SafetyChecks(
      new InvariantMemory({
        algorithm: this.protocol.name,
        properties: this.protocol.properties ?? {},
        members: this.members,
        acceptQuorum: this.options.acceptQuorum,
        designatedLeader: this.#designatedLeader,
      }),
    );
    for (const id of this.members) {
      const node = stoppedNode<S>(id);
      node.store.hardState = this.#initialHardState();
      this.nodes.set(id, node);
      this.restart(id);
    }
  }

  node(id: string): ClusterNode<S> {
    const node = this.nodes.get(id as NodeId);
    invariant(node !== undefined, `no node ${id}`);
    return node;
  }

  isUp(id: string): boolean {
    return this.node(id).state !== undefined;
  }

  status(id: string): ProtocolStatus {
    return this.protocol.status(this.stateOf(id));
  }

  stateOf(id: string): S {
    const { state } = this.node(id);
    invariant(state !== undefined, `${id} is down`);
    return state;
  }

  /** Hands one node a batch of proposals. Texts must be unique over a run. */
  propose(id: string, ...texts: string[]): ProposeOutcome {
    const timeMs = Math.floor(this.nowMs);
    const proposals = texts.map((text) => ({ timeMs, payload: new TextEncoder().encode(text) }));
    this.#lastOutcome = undefined;
    this.input(id, { type: 'propose', proposals });
    const outcome: ProposeOutcome | undefined = this.#lastOutcome;
    invariant(outcome !== undefined, 'a propose is answered in its own step');
    return outcome;
  }

  /** @returns the number under which `reads` will hold the outcome */
  read(id: string, { mayUseLease = false }: { readonly mayUseLease?: boolean } = {}): number {
    const read = ++this.#readCount;
    const { incarnation } = this.node(id);
    this.reads.set(read, { node: id as NodeId, incarnation, outcome: 'waiting' });
    this.safety.readAsked(read);
    this.input(id, { type: 'read', read, mayUseLease });
    return read;
  }

  readOutcome(read: number): ReadOutcome {
    const asked = this.reads.get(read);
    invariant(asked !== undefined, `no read ${read}`);
    return asked.outcome;
  }

  /** One step of one node, with all checks. */
  input(id: string, input: Input<M>): void {
    const node = this.node(id);
    const state = this.stateOf(id);
    const effects: Effect<M>[] = [];
    const before = this.protocol.status(state);
    this.#checked.step(state, input, node.clock.at(this.nowMs), effects);
    this.safety.afterStep({
      node: node.id,
      input: input as Input<unknown>,
      before,
      after: this.protocol.inspect(state),
      effects: effects as Effect<unknown>[],
    });
    for (const effect of effects) {
      this.onEffect(node.id, effect);
      this.#carryOut(node, effect);
    }
  }

  /** Delivers a message now, whatever the network's state; may be called twice for a duplicate. */
  deliver(envelope: Envelope<M>): void {
    if (!this.isUp(envelope.to)) return;
    const message = this.protocol.decodeMessage(envelope.wire);
    this.input(envelope.to, { type: 'receive', from: envelope.from, message });
  }

  /** Lets `durationMs` pass; 0 handles everything that is due now. */
  run(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const next = this.#eventQueue.take(endMs);
      if (next === undefined) break;
      this.nowMs = next.atMs;
      this.#handle(next.what);
    }
    this.nowMs = endMs;
  }

  /** Stops the node as a power loss would: what its disk has not synced is gone. */
  crash(id: string): void {
    const node = this.node(id);
    if (node.state === undefined) return;
    node.state = undefined;
    node.paused = false;
    node.diskHeld = false;
    node.store.loseUnsynced();
    this.safety.stopped(node.id);
  }

  restart(id: string): void {
    const node = this.node(id);
    invariant(node.state === undefined, `${id} runs already`);
    node.incarnation += 1;
    const startMs = this.random.below(1_000_000);
    const rate = drawBetween(this.random, this.clockRates);
    node.clock = new LocalClock({ startMs, sinceMs: this.nowMs, rate });
    const recovered = node.store.recover();
    node.committed = node.committed.slice(0, recovered.snapshot.index);
    const seed = this.random.below(2 ** 31);
    const isAppointed = node.incarnation === 1 && id === this.#designatedLeader;
    node.state = this.#checked.start(
      { ...this.options, self: node.id, seed, isAppointed },
      recovered,
      node.clock.at(this.nowMs),
    );
    this.safety.started(node, this.protocol.inspect(node.state));
    const { incarnation } = node;
    this.#schedule(this.random.next() * this.#tickMs(), { type: 'tick', node: node.id, incarnation });
  }

  /** One sync, at once, makes the oldest `count` writes of a node durable; the protocol hears of the last mark. */
  syncWrites(id: string, count: number): void {
    const { store } = this.node(id);
    let mark: number | undefined;
    let compacted: LogIndex | undefined;
    for (let write = 0; write < count; write++) {
      const written = store.syncNext();
      if (written.type === 'compaction') {
        compacted = written.snapshot.index;
        continue;
      }
      mark = written.mark;
      for (const { to, message } of written.thenSend) this.#send(id as NodeId, to, message as M);
    }
    if (mark !== undefined) {
      this.safety.durable(id as NodeId, mark);
      this.input(id, { type: 'persisted', mark });
    }
    if (compacted !== undefined) this.input(id, { type: 'compacted', index: compacted });
  }

  protected scheduleSync({ id, incarnation }: ClusterNode<S>): void {
    this.#schedule(drawBetween(this.random, this.syncMs), { type: 'sync', node: id, incarnation });
  }

  protected sendSnapshot(from: NodeId, to: NodeId): void {
    const { incarnation, committed, store } = this.node(from);
    const last = store.snapshot;
    invariant(last.index > 0, `${from} has no snapshot to send`);
    const { reign, role } = this.status(from);
    const prefix = committed.slice(0, last.index);
    const transfer = { from, incarnation, to, reign, leads: role === 'leader', last, prefix };
    const delayMs = drawBetween(this.random, this.links.conditions.delayMs) * 2;
    this.#schedule(delayMs, { type: 'snapshot', transfer });
  }

  /** With a designated leader all members begin with a hard state that has granted it the first reign. */
  #initialHardState(): Uint8Array | undefined {
    const appointed = this.#designatedLeader;
    if (appointed === undefined) return undefined;
    const { members } = this;
    return this.protocol.foundingHardState({ members, appointed, base: 0 as LogIndex, reign: 0 as Reign });
  }

  #tickMs(): number {
    return this.options.heartbeatMs / 5;
  }

  #schedule(delayMs: number, due: Due<M>): void {
    this.#eventQueue.add(this.nowMs + delayMs, due);
  }

  #handle(due: Due<M>): void {
    switch (due.type) {
      case 'tick': {
        const node = this.node(due.node);
        if (node.incarnation !== due.incarnation || node.state === undefined) return;
        if (!node.paused && node.ticking) this.input(due.node, { type: 'tick' });
        this.#schedule(this.#tickMs(), due);
        return;
      }
      case 'message': {
        const { from, to } = due.envelope;
        if (this.links.isCut(from, to)) return;
        if (this.node(to).paused) this.#schedule(5, due);
        else this.deliver(due.envelope);
        return;
      }
      case 'sync':
        this.#completeSyncs(due);
        return;
      case 'snapshot':
        this.#receiveSnapshot(due.transfer);
        return;
      case 'snapshot-sent': {
        const { from, to, incarnation } = due.transfer;
        const isSameLife = this.isUp(from) && this.node(from).incarnation === incarnation;
        if (isSameLife) this.input(from, { type: 'snapshot-sent', to, delivered: due.delivered });
        return;
      }
    }
  }

  /** Completes one sync and, as a group commit would, sometimes those queued behind it. */
  #completeSyncs(due: Due<M> & { readonly type: 'sync' }): void {
    const node = this.node(due.node);
    if (node.incarnation !== due.incarnation || node.state === undefined) return;
    if (node.diskHeld || node.store.unsyncedCount === 0) return;
    if (node.paused) {
      this.#schedule(5, due);
      return;
    }
    let writes = 1;
    while (writes < node.store.unsyncedCount && this.random.chance(0.5)) writes += 1;
    this.syncWrites(node.id, writes);
  }

  #receiveSnapshot(transfer: SnapshotTransfer): void {
    const { from, to, reign, leads, last } = transfer;
    const { delayMs, lossChance } = this.links.conditions;
    const isLost = this.links.isCut(from, to) || this.random.chance(lossChance);
    const delivered = this.isUp(to) && !this.node(to).paused && !isLost;
    this.#schedule(drawBetween(this.random, delayMs), { type: 'snapshot-sent', transfer, delivered });
    if (!delivered) return;
    this.#receivedSnapshots.set(to, transfer);
    this.input(to, { type: 'snapshot-received', from, reign, leads, last });
  }

  #carryOut(node: ClusterNode<S>, effect: Effect<M>): void {
    switch (effect.type) {
      case 'send':
        this.#send(node.id, effect.to, effect.message);
        return;
      case 'install': {
        const { index } = effect.snapshot;
        const received = this.#receivedSnapshots.get(node.id);
        invariant(received?.last.index === index, `${node.id} installs the snapshot it received last`);
        node.committed = [...received.prefix];
        this.safety.installed(node.id, index);
        this.#write(node, effect);
        return;
      }
      case 'persist':
        this.#write(node, effect);
        return;
      case 'committed':
        for (const entry of effect.entries) node.committed.push(entry);
        this.safety.committed(node.id, effect.entries, [...this.nodes.values()]);
        return;
      case 'accepted':
      case 'refused':
        this.#lastOutcome = effect;
        return;
      case 'read-ready':
      case 'read-refused': {
        const asked = this.reads.get(effect.read);
        invariant(asked?.outcome === 'waiting', `read ${effect.read} is answered once`);
        asked.outcome = effect.type === 'read-ready' ? effect.index : 'refused';
        return;
      }
      case 'send-snapshot':
        this.sendSnapshot(node.id, effect.to);
        return;
      case 'role':
      case 'transfer-failed':
        return;
      default:
        assertNever(effect, 'an effect');
    }
  }

  #write(node: ClusterNode<S>, effect: Effect<M> & { readonly type: 'persist' | 'install' }): void {
    node.store.write(effect);
    this.scheduleSync(node);
  }

  #send(from: NodeId, to: NodeId, message: M): void {
    const wire = copyOfPlainData(this.protocol.encodeMessage(message));
    const envelope = { from, to, wire, message: this.protocol.decodeMessage(wire) };
    for (const delayMs of this.links.send(envelope)) this.#schedule(delayMs, { type: 'message', envelope });
  }
}
