/**
 * Gives the directory of a member its identity. A blank one exchanges greetings with the other members until
 * `network/founding.ts` has decided whether it founds a cluster with them or joins theirs. No node runs meanwhile.
 */

import { foundingText } from '@quorate/consensus/format/recognized-texts';
import { isMemberName } from '@quorate/consensus/format/roster';
import { CodedError, messageOf, type NodeId } from '@quorate/core';
import {
  type Hello,
  LinkAcceptor,
  LinkDialler,
  type NodeRuntime,
  RareWarnings,
  type Transport,
} from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { Changes } from '../../app/changes.ts';
import { type ClusterIdentity, writeIdentity } from '../../membership/cluster-directory.ts';
import { openMemberDirectory, type Unfounded, writeUnfounded } from '../../membership/member-directory.ts';
import {
  type FoundingStep,
  type FoundingView,
  greetingOf,
  nextFoundingStep,
  startAgainAdvice,
} from '../../node/network/founding.ts';
import { clusterIdOf, type FoundingTerms } from '../../node/network/founding-record.ts';
import {
  type FounderGreeting,
  founderGreetingSchema,
  isRejection,
  memberGreetingSchema,
} from '../../node/network/greeting.ts';
import type { CheckedNetwork } from '../../options/network-options.ts';
import { ClusterAnswers } from './cluster-answers.ts';

export interface FounderParts {
  /** Of the app's thread. No link is attached to it. */
  readonly runtime: NodeRuntime;
  readonly transport: Transport;
  readonly fileSystem: FileSystem;
  /** It has to be locked. */
  readonly directory: string;
  readonly network: Omit<CheckedNetwork, 'secrets' | 'tls'>;
  /** Those of `clientsFile`. A named client that comes early is told to wait, as any other is. */
  readonly keyIds?: readonly string[] | undefined;
  readonly terms: FoundingTerms;
  /** Loads `FoundingView.versions`. It is called only for a directory that is not part of a cluster yet. */
  readonly loadVersions?: () => Promise<readonly number[]>;
  readonly newDiskId: () => string;
  /** How long members keep their link to a machine that has vanished without closing it. They do not dial meanwhile. */
  readonly silenceMs: number;
  readonly timeoutMs: number;
  readonly stopped: AbortSignal;
  readonly warn: (message: string) => void;
}

type Waiting = FoundingStep & { readonly type: 'wait' };

/** After this time the log says whom the start is waiting for. */
const progressMs = 3_000;
/** A founder that has failed answers a little longer, so that the others can fail for the same reason. */
const lingerMs = 300;
/** Members dial at least once a second, so they call within this time after they have missed this member. */
const callMs = 2_000;

/**
 * @throws CodedError ERR_NO_QUORUM at the deadline; ERR_FOREIGN_DATA if the directory is not this member's, the
 *   founders disagree, the addresses lead to several clusters, or a cluster that they do not lead to expects this member;
 *   ERR_NOT_ALLOWED or ERR_INCOMPATIBLE if a member has rejected this one until the deadline;
 *   ERR_LISTEN_FAILED; the errors of the disk
 */
export async function foundOrJoin(parts: FounderParts): Promise<ClusterIdentity> {
  const { fileSystem, directory, network, terms, newDiskId } = parts;
  const found = await openMemberDirectory({
    fileSystem,
    directory,
    here: network.here,
    ...terms,
    newDiskId,
  });
  // A process that was killed may have replaced the file without syncing it, and a pledge must never be taken back.
  await fileSystem.syncDirectory(directory);
  return 'clusterId' in found ? found : new Founder(parts, found).run();
}

export class Founder {
  readonly #parts: FounderParts;
  readonly #addresses: ReadonlyMap<NodeId, string>;
  readonly #changes: Changes;
  readonly #warnings: RareWarnings;
  readonly #opened: { close(): void }[] = [];
  readonly #diallers: LinkDialler[] = [];
  readonly #founders = new Map<NodeId, FounderGreeting>();
  /** Why the latest attempt to reach each member has failed. */
  readonly #failures = new Map<NodeId, unknown>();
  readonly #answers: ClusterAnswers;
  #caller: FoundingView['caller'];
  #versions: FoundingView['versions'];
  /** Only what is durable, because the greetings are made from it. */
  #state: Unfounded;

  constructor(parts: FounderParts, state: Unfounded) {
    this.#parts = parts;
    this.#state = state;
    this.#addresses = new Map(parts.network.addresses);
    this.#changes = new Changes(parts.runtime.clock, parts.stopped);
    this.#warnings = new RareWarnings(parts.runtime.clock, parts.warn);
    const others = parts.network.addresses.flatMap(([node, address]) =>
      state.own.has(node) ? [] : [address],
    );
    this.#answers = new ClusterAnswers(others, this.#changes);
    this.#caller = state.caller;
  }

  async run(): Promise<ClusterIdentity> {
    const { runtime, timeoutMs, fileSystem, directory, loadVersions } = this.#parts;
    const deadlineMs = runtime.clock.nowMs() + timeoutMs;
    try {
      if (loadVersions !== undefined) this.#versions = await loadVersions();
      await this.#listen();
      this.#dial();
      const listenMs = Math.min(this.#parts.silenceMs + callMs, timeoutMs / 2);
      // With nobody to ask, only a call can show that the cluster has grown, and this directory was emptied since.
      if (this.#diallers.length === 0) await this.#changes.until(() => this.#caller !== undefined, listenMs);
      const identity = await this.#decide(deadlineMs);
      await writeIdentity(fileSystem, directory, identity);
      return identity;
    } finally {
      for (const one of [...this.#opened, ...this.#diallers]) one.close();
    }
  }

  get #view(): FoundingView {
    const { own, pledge } = this.#state;
    return {
      terms: pledge ?? this.#parts.terms,
      own,
      pledge,
      founders: this.#founders,
      caller: this.#caller,
      cluster: this.#answers.first,
      versions: this.#versions,
    };
  }

  async #decide(deadlineMs: number): Promise<ClusterIdentity> {
    const { runtime, stopped } = this.#parts;
    const hasNewCaller = (): boolean => this.#caller !== this.#state.caller;
    const isWaiting = (): boolean => !hasNewCaller() && nextFoundingStep(this.#view).type === 'wait';
    for (;;) {
      await this.#changes.until(() => !isWaiting(), Math.min(progressMs, deadlineMs - runtime.clock.nowMs()));
      // A supervisor repeats a start that has failed, and the caller may be down the next time.
      if (hasNewCaller()) {
        await this.#save({ caller: this.#caller });
        continue;
      }
      stopped.throwIfAborted();
      const step = nextFoundingStep(this.#view);
      if (step.type === 'found') return this.#identityAfter(step);
      if (step.type === 'join') {
        const cluster = await this.#answers.onlyCluster(deadlineMs - runtime.clock.nowMs());
        stopped.throwIfAborted();
        return this.#identityAfter({ ...step, ...cluster });
      }
      if (step.type === 'fail') {
        await this.#changes.until(() => false, lingerMs);
        throw step.error;
      }
      if (step.type === 'pledge') {
        await this.#save({ pledge: step.record });
        for (const dialler of this.#diallers) dialler.dialNow();
      } else if (runtime.clock.nowMs() >= deadlineMs) throw this.#lateError(step);
      else this.#warnings.warn('waiting', `waiting to found or join a cluster: ${this.#reasonsText(step)}`);
    }
  }

  async #save(change: Partial<Unfounded>): Promise<void> {
    const state = { ...this.#state, ...change };
    await writeUnfounded(this.#parts.fileSystem, this.#parts.directory, state);
    this.#state = state;
  }

  #identityAfter(step: FoundingStep & { readonly type: 'found' | 'join' }): ClusterIdentity {
    const { here, addresses } = this.#parts.network;
    if (step.type === 'found') {
      const { members, algorithm, acceptQuorum, groups, disks, version } = step.record;
      const firstDisks = Object.fromEntries(members.map((node, at) => [node, disks[at] ?? '']));
      const form = {
        epoch: 1,
        algorithm,
        ...(acceptQuorum !== undefined && { acceptQuorum }),
        groups,
        members,
        ...(version !== undefined && { firstVersion: version }),
      };
      return { clusterId: clusterIdOf(step.record), ...form, joining: [], here, firstDisks, addresses };
    }
    const { epoch, algorithm, acceptQuorum, groups, members, countFrom } = step.roster;
    return {
      clusterId: step.clusterId,
      ...{ epoch, algorithm, groups, members, joining: here },
      ...(acceptQuorum !== undefined && { acceptQuorum }),
      ...(countFrom !== undefined && { countFrom }),
      ...{ here, firstDisks: {}, addresses: step.roster.addresses },
    };
  }

  async #listen(): Promise<void> {
    const { runtime, transport, network, timeoutMs, stopped, warn } = this.#parts;
    const late = new AbortController();
    const timer = runtime.clock.after(timeoutMs, () => late.abort());
    this.#opened.push({ close: () => timer.cancel() });
    for (const [name, disk] of this.#state.own) {
      const admit = (hello: Hello) => {
        if (hello.role === 'member') this.#called(hello);
        if (hello.role !== 'founder')
          throw new CodedError('ERR_STOPPED', `${name} is ${foundingText} a cluster`);
        this.#heard(hello);
        return { about: greetingOf(this.#view, disk), terms: undefined };
      };
      const acceptor = new LinkAcceptor({ runtime, name, clusterId: undefined, admit, warn });
      this.#opened.push(acceptor);
      const listener = await transport.listen(network.listen ?? this.#addresses.get(name) ?? '', {
        onStream: (stream, access) => acceptor.accept(stream, access),
        keyIds: () => this.#parts.keyIds,
        onRejected: (error) => acceptor.rejected(error),
        signal: AbortSignal.any([stopped, late.signal]),
      });
      this.#opened.push(listener);
    }
  }

  /** One of the own members asks for all: the others hear the rest when they dial their addresses. */
  #dial(): void {
    const { runtime, transport } = this.#parts;
    const [[self, disk]] = [...this.#state.own] as [[NodeId, string]];
    for (const [peer, address] of this.#addresses) {
      if (this.#state.own.has(peer)) continue;
      const dialler = new LinkDialler({
        ...{ runtime, role: 'founder', self, peer, clusterId: undefined },
        connect: (signal) => transport.connect(address, signal),
        about: () => greetingOf(this.#view, disk),
        admit: (answer) => void this.#answered(peer, address, answer),
        onFailed: (error) => {
          this.#failures.set(peer, error);
          // It may come back on another disk, and a pledge for the old one could never be fulfilled.
          if (this.#founders.get(peer)?.pledge === undefined) this.#founders.delete(peer);
          if (isRejection(error)) this.#warnings.warn(peer, this.#whyUnheard(peer));
          this.#answers.note(address);
        },
      });
      this.#diallers.push(dialler);
    }
  }

  /** Only the answer from a configured address can make this member join, so that no stranger can recruit it. */
  #answered(peer: NodeId, address: string, answer: Hello): void {
    this.#failures.delete(peer);
    if (answer.clusterId === undefined) this.#heard(answer);
    this.#answers.note(address, answer);
  }

  /** A pledge cannot be taken back, so a call after it changes nothing. */
  #called({ name: node, clusterId, about }: Hello): void {
    if (clusterId === undefined || !isMemberName(node) || this.#state.pledge !== undefined) return;
    this.#caller ??= { node, address: memberGreetingSchema(about, 'hello').address, clusterId };
    this.#changes.happened();
  }

  #heard({ name, about }: Hello): void {
    const greeting = founderGreetingSchema(about, 'hello');
    if (this.#state.own.has(name) || !this.#view.terms.members.includes(name)) return;
    this.#founders.set(name, greeting);
    this.#changes.happened();
  }

  #whyUnheard(node: NodeId): string {
    const failure = this.#failures.get(node);
    const address = this.#addresses.get(node);
    if (address === undefined) return `${node} has no address in the option nodes`;
    if (failure !== undefined) return `${node} at ${address} was not reached (${messageOf(failure)})`;
    return `${node} at ${address} ${this.#founders.has(node) ? 'has not reached all others' : 'has not answered'}`;
  }

  #reasons({ unheard, conflicts }: Waiting): Record<string, string> {
    return Object.fromEntries([...unheard.map((node) => [node, this.#whyUnheard(node)]), ...conflicts]);
  }

  #reasonsText(step: Waiting): string {
    return Object.values(this.#reasons(step)).join('; ');
  }

  #lateError(step: Waiting): CodedError {
    const rejection = step.unheard.map((node) => this.#failures.get(node)).find(isRejection);
    const code = step.conflicts.size > 0 ? 'ERR_FOREIGN_DATA' : (rejection as CodedError | undefined)?.code;
    const advice =
      step.conflicts.size > 0 && this.#state.pledge !== undefined
        ? startAgainAdvice
        : 'A new cluster needs every member once; to join an existing cluster, one is enough';
    const line = `no cluster was founded or joined within ${this.#parts.timeoutMs} ms: ${this.#reasonsText(step)}. ${advice}`;
    return new CodedError(code ?? 'ERR_NO_QUORUM', line, { reasons: this.#reasons(step) });
  }
}
