/**
 * The waits of the first opening of a named group, whose data is loaded only after `Cluster.start` has resolved. Loading
 * may take as long as a start, whereas a missing quorum should be reported as soon as for any call.
 */

import type { Client } from '@quorate/consensus/client/client';
import { callTimeoutMsMax, timeoutMsOf, unanswered } from '@quorate/consensus/client/waiting-call';
import { type CodedError, hasCode, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import type { AdminOperation } from './admin-operation.ts';

export interface GroupLoadingParts {
  readonly name: string;
  readonly operation: AdminOperation;
  /** Those of the members of a group that are loading. See `Client.loadingNodes`. */
  readonly loadingNodes: (client: Client) => readonly NodeId[];
  /** How long the operation may take in all, if members are loading. Undefined if its deadline is fixed. */
  readonly limitMs: number | undefined;
  /** A group on a store lacks a leader only until it is loaded. */
  readonly isOnStore: boolean;
}

/** The reports of an idle group are old at first. While a caller waits, they are renewed every second. */
const firstLookMs = 2_000;
const lookEveryMs = 500;
/** A new leader has to commit an entry before its report shows what it has yet to apply. */
const calmLooksMin = 4;

export class GroupLoading {
  readonly operation: AdminOperation;
  readonly #parts: GroupLoadingParts;
  readonly #beganMs: number;

  constructor(parts: GroupLoadingParts) {
    this.operation = parts.operation;
    this.#parts = parts;
    this.#beganMs = parts.operation.clock.nowMs();
  }

  /** Runs a step that needs the group of `client`, and postpones the deadline while one of its members is loading. */
  async extendDuring<T>(client: Client, step: () => Promise<T>): Promise<T> {
    const { operation, loadingNodes, limitMs } = this.#parts;
    if (limitMs === undefined) return step();
    const { clock } = operation;
    const look = (): void => {
      if (loadingNodes(client).length > 0)
        operation.extendTo(Math.min(clock.nowMs() + timeoutMsOf({}), this.#beganMs + limitMs));
      timer = clock.after(lookEveryMs, look);
    };
    let timer = clock.after(Math.min(firstLookMs, (operation.deadlineMs - clock.nowMs()) / 2), look);
    try {
      return await step();
    } finally {
      timer.cancel();
    }
  }

  /**
   * Waits for the leader of a group that exists.
   * @param mayReplay whether the leader may still have a log to apply, which is then waited for too
   */
  async untilServing(client: Client, mayReplay: boolean): Promise<void> {
    const { operation } = this;
    const late = (): CodedError => this.#lateError(client);
    try {
      await this.extendDuring(client, async () => {
        await operation.wait(() => client.serving(operation.signal), late);
        if (mayReplay) await this.#untilApplied(client, late);
      });
    } catch (error) {
      // The group is known to exist, so no outcome is in doubt.
      const isLate = hasCode(error, 'ERR_OUTCOME_UNKNOWN') && operation.clock.nowMs() >= operation.deadlineMs;
      throw isLate ? late() : error;
    }
  }

  /** A leader may hold back reads for other reasons, such as a migration. The calls report those, so they end this wait. */
  async #untilApplied(client: Client, late: () => CodedError): Promise<void> {
    const { operation, loadingNodes } = this.#parts;
    operation.check();
    const ended = new AbortController();
    const applied = client.barrier({ timeoutMs: callTimeoutMsMax, signal: ended.signal }).then(() => true);
    try {
      for (let calmLooks = 0; calmLooks < calmLooksMin; ) {
        if (await operation.wait(() => inTime(operation.clock, lookEveryMs, applied, () => false), late))
          return;
        calmLooks = client.leader !== undefined && loadingNodes(client).length === 0 ? calmLooks + 1 : 0;
      }
    } finally {
      ended.abort();
    }
  }

  #lateError(client: Client): CodedError {
    const { name, loadingNodes, isOnStore } = this.#parts;
    const loading = loadingNodes(client).map((node) => `${node} is still loading, or hangs`);
    const line =
      isOnStore || loading.length > 0
        ? `group ${name} was not loaded within timeoutMs, whose default here is the option startTimeoutMs`
        : `group ${name} exists, but had no leader with a quorum in time`;
    return unanswered('ERR_NO_QUORUM', line, [...loading, ...client.outages()], { name });
  }
}
