/** The caller's part of a call with an idempotency key. */
import { createHash } from 'node:crypto';
import type { CallOptions, GroupSource } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';
import { CodedError, decodeCopy, encodeWithin, hasCode } from '@quorate/core';
import { pause, typedLimits } from '@quorate/core/internal';
import { Call } from '../../client/call.ts';
import { ServiceGroup, servicesGroupName } from '../../client/service-group.ts';
import { checkName, invalid } from '../../format/limits.ts';
import {
  type ActorGroup,
  actorCommandKind,
  type CallCommand,
  describeAwaitedUpgrade,
  type KeyedCall,
  keptRejectionsVersion,
} from '../message.ts';
import { idempotencyKeyBytesMax } from '../replicated/pages/idempotency-keys.ts';
import type { ActorCall } from './call-queue.ts';

const [askAgainMsMin, askAgainMsMax] = [10, 250];

/** @throws CodedError ERR_OPTION_INVALID */
export function withKey(
  [, id, method, args]: CallCommand,
  key: unknown,
  hasVersion: boolean,
  keepsRejection = false,
): KeyedCall {
  if (hasVersion)
    throw invalid(
      'idempotencyKey',
      key,
      'a definition without version',
      'idempotencyKey cannot be used with version',
    );
  checkName('idempotencyKey', key, 1, idempotencyKeyBytesMax);
  const kind = keepsRejection ? actorCommandKind.keepingCall : actorCommandKind.keyedCall;
  return [kind, id, method, args, 0, key, fingerprintOf(method, args)];
}

/** It is stored, so every release has to compute the same. It covers the arguments as the handler receives them. */
function fingerprintOf(method: string, args: readonly unknown[]): string {
  const received = decodeCopy(encodeWithin(typedLimits, args), typedLimits);
  const bytes = encodeWithin(typedLimits, [method, withSortedFields(received)]);
  return createHash('sha256').update(bytes).digest().toString('base64url', 0, 16);
}

function withSortedFields(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withSortedFields);
  if (value instanceof Set) return new Set(Array.from(value, withSortedFields));
  if (value instanceof Map) return new Map(Array.from(value, withSortedFields) as [unknown, unknown][]);
  if (value instanceof Date || ArrayBuffer.isView(value)) return value;
  const fields = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(fields.map(([name, field]) => [name, withSortedFields(field)]));
}

/** Holds back the calls that a process of an earlier release could get or misread. */
export class KeyGate {
  readonly #cluster: GroupSource;
  readonly #group: ActorGroup;
  /** The kinds of calls that are known to be supported. */
  readonly #passing = new Set<number>();

  constructor(cluster: GroupSource, group: ActorGroup) {
    this.#cluster = cluster;
    this.#group = group;
  }

  admits({ 0: kind }: KeyedCall): boolean {
    return this.#passing.has(kind);
  }

  /**
   * An earlier release would reject the call, but would also print its arguments in a warning, and fail the other calls
   * in the batch of a restricted client.
   * @throws CodedError ERR_UPGRADE_PENDING, or the errors of a query
   */
  async untilAdmitted(command: KeyedCall, { options, deadlineMs, reserveMs }: ActorCall): Promise<void> {
    const { clock } = this.#cluster;
    const leftMs = (): number => deadlineMs - clock.nowMs();
    const ask = () => this.#isSupported(command, { ...options, timeoutMs: Math.max(1, leftMs()) });
    let answer = await ask();
    for (let pauseMs = askAgainMsMin; !answer; pauseMs = Math.min(2 * pauseMs, askAgainMsMax)) {
      if (leftMs() < pauseMs + reserveMs)
        throw new CodedError(
          'ERR_UPGRADE_PENDING',
          `the call had no effect: ${describeAwaitedUpgrade(command)}`,
          {},
        );
      await pause(clock, pauseMs, options.signal);
      // If the deadline cuts a question short, the previous answer names the cause.
      answer = await ask().catch((error: unknown) => {
        if (hasCode(error, 'ERR_NO_QUORUM')) return false;
        throw error;
      });
    }
    this.#passing.add(command[0]).add(actorCommandKind.keyedCall);
  }

  async #isSupported({ 0: kind }: KeyedCall, limits: CallOptions): Promise<boolean> {
    // These are forms of `name`, because an earlier release would warn of a new query too.
    if (kind === actorCommandKind.keyedCall)
      return (await this.#group.query(['name', true], limits)) === true;
    const cluster = this.#cluster;
    if (environmentOf(cluster).openRows === undefined) {
      const version = await this.#group.query(['name', true, true], limits);
      return typeof version === 'number' && version >= keptRejectionsVersion;
    }
    // Rows have no version. Once that of the services has been raised, no instance of an earlier release is left.
    using call = new Call(cluster.clock, limits, cluster);
    const services = await ServiceGroup.open(cluster, servicesGroupName, call.remaining());
    return await services.supports(['version'], call);
  }
}
