/**
 * The nodes of a shared directory, in this process or in another. A call that needs the owner waits for one, and is
 * retried at the next owner if this one ends.
 */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { Addresses } from '@quorate/consensus/format/roster';
import { CodedError, hasCode, invariant, messageOf, type NodeInspection } from '@quorate/core';
import { abortedBy, inTime } from '@quorate/core/internal';
import type { Change, Host, HostCalls, HostView, Service } from '../../app/host.ts';
import type { MemorySources } from '../../app/service-memories.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import { type ChangeOptions, checkChangeOptions } from '../../groups/change-options.ts';
import { checkMembers } from '../../groups/epoch-order.ts';
import { requireNoGuestNames } from '../../options/options.ts';
import type { OwnNodes } from './ownership.ts';
import { Succession, type SuccessionParts } from './succession.ts';

/** How long a guest waits for the nodes to report a change that has been made. */
const reportMs = 1_000;

export interface SharedHostParts extends SuccessionParts {
  /** Imports a state machine in the app's thread, because a guest has no other. */
  readonly loadVersions: (module: string, signal: AbortSignal) => Promise<readonly number[]>;
}

/** For the calls that have no deadline of their own. */
const shortCallMs = 10_000;

export class SharedHost implements Host {
  readonly #succession: Succession;
  readonly #parts: SharedHostParts;

  constructor(parts: SharedHostParts) {
    this.#parts = parts;
    this.#succession = new Succession(parts);
  }

  /** See `Succession.join`. */
  async join(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    const { app, stateMachine } = this.#parts;
    // A process whose module cannot be loaded must not join, because it could never take over.
    if (stateMachine !== undefined) await app.modules.load(stateMachine, app.stopped);
    if (this.#parts.claim !== undefined)
      void app.modules.loadOwn(app.stopped).then(() => this.#succession.ownerLink?.offer());
    await this.#succession.join(timeoutMs, signal);
  }

  /** Undefined while this process is a guest. */
  get #own(): OwnNodes | undefined {
    return this.#succession.ownership?.nodes;
  }

  get identity(): HostView['identity'] {
    return this.#known.identity;
  }

  get tuning(): HostView['tuning'] {
    return this.#known.tuning;
  }

  get nodes(): HostView['nodes'] {
    return this.#own?.nodes ?? this.#succession.links;
  }

  get here(): HostView['here'] {
    return this.#own?.here ?? [];
  }

  get modules(): HostView['modules'] {
    return this.#own?.modules ?? new Map(this.#succession.roster?.modules);
  }

  get network(): HostView['network'] {
    return this.#known.network;
  }

  get sharedActors(): Host['sharedActors'] {
    return this.#own?.sharedActors;
  }

  get faults(): Host['faults'] {
    return this.#own?.faults;
  }

  get #known(): Pick<HostView, 'identity' | 'tuning' | 'network'> {
    const known = this.#own ?? this.#succession.roster;
    invariant(known !== undefined, 'the process has joined the directory');
    return known;
  }

  versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]> {
    return this.#parts.loadVersions(module, signal);
  }

  supply(key: string, module: string): void {
    const { ownership, ownerLink } = this.#succession;
    ownership?.nodes?.supply(key, module);
    ownership?.server.changed();
    ownerLink?.offer();
  }

  async spawn(service: Service, operation: AdminOperation): Promise<void> {
    const { name } = service.message;
    const late = () => new CodedError('ERR_ASK_TIMEOUT', `no node started ${name} in time`, { name });
    await operation.wait(
      () => this.#call((calls) => calls.spawn(service, operation), operation.untilGivenUp()),
      late,
    );
    this.#succession.ownership?.server.changed();
  }

  memories(): Promise<MemorySources> {
    return this.#shortCall((calls) => calls.memories());
  }

  inspect(node: string): Promise<NodeInspection> {
    return this.#shortCall((calls) => calls.inspect(node));
  }

  /** Every change may be repeated, and continues where the last attempt has ended. */
  async change(change: Change, options: ChangeOptions): Promise<number> {
    const { clock } = this.#parts.app;
    const { limits, terms } = checkChangeOptions(options);
    if (change.type === 'reconfigure')
      requireNoGuestNames('members', checkMembers(change.order?.members) ?? []);
    const deadlineMs = clock.nowMs() + (options.timeoutMs ?? Number.POSITIVE_INFINITY);
    let mayHaveHappened = false;
    const attempt = (calls: HostCalls): Promise<number> => {
      const left =
        options.timeoutMs === undefined ? {} : { timeoutMs: Math.max(1, deadlineMs - clock.nowMs()) };
      return calls.change(change, { ...options, ...left }).catch((error: unknown) => {
        mayHaveHappened ||= hasCode(error, 'ERR_OUTCOME_UNKNOWN');
        throw error;
      });
    };
    try {
      const epoch = await this.#call(attempt, limits, terms.stallTimeoutMs);
      // The owner's answer can overtake the reports of the nodes, and `status()` would then show the earlier epoch.
      if (this.#own === undefined)
        await this.#parts.app.clients
          .of(change.type === 'reconfigure-group' ? change.group : 0)
          .leaderIn(epoch, Math.min(deadlineMs, clock.nowMs() + reportMs), options.signal)
          .catch(() => undefined);
      return epoch;
    } catch (error) {
      if (!mayHaveHappened || hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
      const line = `an owner of the directory ended during the change, and the retry failed: ${messageOf(error)}`;
      throw new CodedError('ERR_OUTCOME_UNKNOWN', line, {}, { cause: error });
    }
  }

  firstGroupReported(status: ReplicaStatus): void {
    this.#own?.firstGroupReported?.(status);
  }

  groupReported(status: ReplicaStatus): void {
    this.#own?.groupReported?.(status);
  }

  problems(): readonly string[] {
    return this.#own?.problems?.() ?? [];
  }

  addressesLearned(addresses: Addresses): void {
    this.#own?.addressesLearned?.(addresses);
  }

  replicaFailed(): void {
    this.#succession.resignIfOutdated();
  }

  stop(error: CodedError): Promise<void> {
    return this.#succession.stop(error);
  }

  #shortCall<T>(task: (calls: HostCalls) => Promise<T>): Promise<T> {
    const { app, directory } = this.#parts;
    return inTime(app.clock, shortCallMs + 1_000, this.#call(task, { timeoutMs: shortCallMs }), () => {
      throw new CodedError('ERR_ASK_TIMEOUT', `the process that owns ${directory} has not answered`, {
        directory,
      });
    });
  }

  /** @param waitMsMax for each wait for an owner. The task has to observe the deadline and the signal itself. */
  async #call<T>(
    task: (calls: HostCalls) => Promise<T>,
    { timeoutMs = shortCallMs, signal }: CallOptions,
    waitMsMax = timeoutMs,
  ): Promise<T> {
    const { app, directory } = this.#parts;
    const succession = this.#succession;
    const deadlineMs = app.clock.nowMs() + timeoutMs;
    for (;;) {
      const waitMs = Math.min(waitMsMax, deadlineMs - app.clock.nowMs());
      if (succession.tenure === undefined)
        await succession.changes.until(() => succession.tenure !== undefined, waitMs, signal);
      app.stopped.throwIfAborted();
      if (signal?.aborted === true) throw abortedBy(signal);
      const { tenure } = succession;
      if (tenure === undefined)
        throw new CodedError('ERR_NO_QUORUM', `no process serves ${directory}`, { directory });
      try {
        return await task(tenure.calls);
      } catch (error) {
        if (!tenure.ending.signal.aborted || app.stopped.aborted) throw error;
      }
    }
  }
}
