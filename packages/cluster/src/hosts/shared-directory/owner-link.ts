/** A guest's link to whichever process owns the directory. It redials until it is closed. */

import {
  CodedError,
  hasCode,
  messageOf,
  type NodeId,
  type NodeInspection,
  optionInvalid,
  type Random,
} from '@quorate/core';
import {
  type ByteStream,
  checkName,
  delayMsMax,
  inTime,
  LinkDialler,
  pause,
  whenAborted,
} from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import type { Change, HostCalls, Service } from '../../app/host.ts';
import type { MemorySources } from '../../app/service-memories.ts';
import type { Versions } from '../../format/guest-versions.ts';
import { requireFloor } from '../../format/peer-floor.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import { type ChangeOptions, type ChangeProgress, checkChangeOptions } from '../../groups/change-options.ts';
import { checkOrder, groupOrderNames, orderNames } from '../../groups/epoch-order.ts';
import type { NodeLinks } from './node-links.ts';
import { type OutgoingCall, RemoteCalls } from './remote-calls.ts';
import { lendingHandlers, receiveMemory } from './remote-services.ts';
import { type Offer, ownerName, ownerSocket, type Roster } from './roster.ts';

export interface OwnerLinkParts {
  readonly app: App;
  readonly links: NodeLinks;
  readonly self: NodeId;
  readonly random: Random;
  readonly connect: (socket: string) => Promise<ByteStream>;
  readonly offer: () => Offer;
  readonly versions: () => Versions;
  readonly onRoster: (roster: Roster) => void;
  readonly onLost: () => void;
  /** Called when `isLinked` or `failure` has changed. */
  readonly onChange: () => void;
}

/** How long the owner has to say what became of a change, once its deadline has passed or it was aborted. */
const answerMs = 2_000;

export class OwnerLink implements HostCalls {
  /** Why the latest attempt to connect has failed. */
  failure: unknown;
  readonly #parts: OwnerLinkParts;
  readonly #calls: RemoteCalls;
  readonly #dialler: LinkDialler;
  /** Undefined while there is no link. */
  #link: AbortController | undefined;
  #offered: string | undefined;

  constructor(parts: OwnerLinkParts) {
    const { app, self, random, connect, onChange } = parts;
    this.#parts = parts;
    this.#calls = new RemoteCalls(
      { node: self, clock: app.clock, random },
      {
        ...lendingHandlers(app, parts.links),
        roster: (json) => {
          // It may have waited in the mailbox while its link was lost.
          if (this.isLinked) parts.onRoster(JSON.parse(json as string));
        },
        event: (json) => {
          const [name, event] = JSON.parse(json as string);
          app.emit(name, event);
        },
      },
    );
    this.#dialler = new LinkDialler({
      runtime: this.#calls.runtime,
      self,
      peer: ownerName,
      // The roster names the cluster, and a guest has to learn that it is another one.
      clusterId: undefined,
      connect: () => connect(ownerSocket),
      admit: (hello) => {
        requireFloor(hello, 'the owner of the directory');
        return { isGuest: false };
      },
      onLinked: () => {
        this.#link = new AbortController();
        this.failure = undefined;
        this.offer();
        onChange();
      },
      onUnlinked: () => this.#lost(),
      onFailed: (error) => {
        if (hasCode(error, 'ERR_INCOMPATIBLE') && !hasCode(this.failure, 'ERR_INCOMPATIBLE'))
          app.emit('warning', { message: messageOf(error) });
        this.failure = error;
        onChange();
      },
    });
  }

  get isLinked(): boolean {
    return this.#link !== undefined;
  }

  dialNow(): void {
    this.#dialler.dialNow();
  }

  /** Tells the owner what this process has, if that has changed. The owner answers the first offer with its roster. */
  offer(): void {
    const offer = this.#parts.offer();
    const versions = this.#parts.versions();
    const json = JSON.stringify([offer, versions]);
    if (!this.isLinked || json === this.#offered) return;
    this.#offered = json;
    this.#calls.notify(ownerName, 'versions', versions);
    this.#calls.notify(ownerName, 'offer', offer);
  }

  close(): void {
    this.#dialler.close();
    this.#calls.stop();
    if (this.isLinked) this.#lost();
  }

  async spawn({ message, handOver, memory }: Service, operation: AdminOperation): Promise<void> {
    const { name, module, argument } = message;
    const hasOwnTimeouts = handOver === undefined ? null : handOver.hasOwnTimeouts === true;
    const given = [name, module, argument, hasOwnTimeouts, memory !== undefined];
    await operation.wait(
      () => this.#call('spawn', given, { signal: operation.signal }),
      () =>
        new CodedError('ERR_ASK_TIMEOUT', `the owner of the directory did not start ${name} in time`, {
          name,
        }),
    );
  }

  async memories(): Promise<MemorySources> {
    const names = (await this.#call('list-memories', null)) as string[];
    return new Map(
      names.map((name) => [
        name,
        (saving) => receiveMemory((options) => this.#call('save-memory', name, options), saving),
      ]),
    );
  }

  async change(change: Change, options: ChangeOptions): Promise<number> {
    const { clock } = this.#parts.app;
    const { signal, onProgress: _, ...plain } = options;
    const { terms } = checkChangeOptions(options);
    const link = this.#link;
    const onCallback = (progress: unknown): void => terms.onProgress(progress as ChangeProgress);
    const answer = this.#call('change', JSON.stringify([checkChange(change), plain]), { signal, onCallback });
    const unanswered = (why: string): never => {
      throw new CodedError(
        'ERR_OUTCOME_UNKNOWN',
        `the owner of the directory ${why}: the change may still take effect`,
      );
    };
    // The owner enforces the deadline and the signal, because it knows how far the change got. But it may hang.
    const impatient = new AbortController();
    const stopListening = signal && whenAborted(signal, () => impatient.abort());
    const waited = pause(clock, Math.min(plain.timeoutMs ?? delayMsMax, delayMsMax), impatient.signal);
    try {
      await Promise.race([answer, waited]);
      return (await inTime(clock, answerMs, answer, () => unanswered('has not answered'))) as number;
    } catch (error) {
      return link?.signal.aborted === true ? unanswered('has ended') : Promise.reject(error);
    } finally {
      stopListening?.();
      impatient.abort();
    }
  }

  async inspect(node: string): Promise<NodeInspection> {
    checkName('node', node);
    return (await this.#call('inspect', node)) as NodeInspection;
  }

  #call(method: string, argument: unknown, options?: OutgoingCall): Promise<unknown> {
    // The call may depend on a module or a service that this process has imported since its last offer.
    this.offer();
    return this.#calls.call(ownerName, method, argument, options);
  }

  #lost(): void {
    this.#link?.abort();
    this.#link = undefined;
    this.#offered = undefined;
    this.failure = undefined;
    this.#calls.unlinked(ownerName);
    this.#parts.onLost();
  }
}

/** JSON drops some invalid values and turns others into null, so the owner would take them for omitted ones. */
function checkChange(change: Change): object {
  if (change.type === 'replace') {
    checkName('node', change.node);
    return change;
  }
  // Only the owner knows which algorithms its nodes have.
  const rules = { protocols: undefined, isNetworked: false };
  const order = checkOrder(change.order, change.type === 'reconfigure' ? orderNames : groupOrderNames, rules);
  if (!Number.isInteger(order.acceptQuorum ?? 1))
    throw optionInvalid('acceptQuorum', order.acceptQuorum, 'a whole number');
  return { ...change, order };
}
