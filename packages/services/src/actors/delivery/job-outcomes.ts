/**
 * Brings the outcomes of jobs back to the actors that await them. The actors take only the first outcome of a job, and
 * the queues keep it until then. So any number of processes may do this, and each may crash between any two steps.
 */
import { environmentOf } from '@quorate/consensus/internal';
import { messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../../client/call.ts';
import { repeat } from '../../client/repeat.ts';
import { ServiceGroup, servicesGroupName } from '../../client/service-group.ts';
import { outboxNameOf } from '../../format/queue-messages.ts';
import { JobWaits } from '../../jobs/queue/job-waits.ts';
import { infoOf } from '../../jobs/queue/queue-client.ts';
import {
  type AwaitedPage,
  type Backlog,
  actorCommandKind as kind,
  messageKind,
  type ReplyBody,
} from '../message.ts';
import { errorBody, noLoad } from '../replicated/message-queue.ts';
import { Duty } from './duty.ts';
import type { RelayParts } from './relay.ts';

const fullInboxPauseMs = 1_000;
const warnAfterMs = 10_000;

/** Runs until the signal aborts or the group is removed. It never rejects. */
export function keepSettling(parts: RelayParts, signal: AbortSignal): Promise<void> {
  const { cluster, name, group } = parts;
  const { clock } = cluster;
  const { warn } = environmentOf(cluster);
  const duty = new Duty(clock, environmentOf(cluster).nonce());
  /** Whether the group has a leader of release 0.3.0, as far as this process knows. */
  let isLeaderOld = false;
  let stuck = noLoad;
  let hasWarned = false;
  const report = (error: unknown): void => {
    if (!hasWarned)
      warn(`durable actors "${name}": the outcomes of their jobs are waiting: ${messageOf(error)}`);
    hasWarned = true;
  };

  /** These queries only save work, so a failure means that nothing is known. */
  async function ask<Answer>(...query: unknown[]): Promise<Answer | undefined> {
    return isLeaderOld
      ? undefined
      : ((await group.query(query, { signal }).catch(() => undefined)) as Answer);
  }

  async function isSettledByOther(number: number): Promise<boolean> {
    const settler = await ask<string | null>('settler', number);
    if (!duty.isOfOther(settler)) return settler === null;
    await duty.standBy(signal);
    return (await ask('settler', number)) === null;
  }

  async function settle(number: number, id: string): Promise<unknown> {
    const outcome = await outcomeOf(parts, id, signal);
    if (await isSettledByOther(number)) return 'done';
    if (!(await group.propose([kind.settleJob, number, outcome, duty.name, stuck], { signal }))) {
      stuck = (await ask<Backlog>('backlog', name))?.stuck ?? noLoad;
      return pause(clock, fullInboxPauseMs, signal);
    }
    await parts.queues.release(id, { signal });
    await group.propose([kind.forgetJob, number], { signal });
    hasWarned = false;
    return 'done';
  }

  let after = 0;
  return repeat({ clock, signal, warn }, async () => {
    const [createdAtMs, numbers, settler] = (await group.query(['awaited', after], {
      wait: true,
      signal,
    })) as AwaitedPage;
    isLeaderOld = settler === undefined;
    const outbox = outboxNameOf(name, createdAtMs);
    if (after === 0)
      void repeat({ clock, signal, warn }, async () => {
        await parts.queues.markIfLocal(outbox, environmentOf(cluster), { signal });
        return 'done';
      });
    for (const number of numbers)
      void repeat({ clock, signal, warn, report }, () => settle(number, `${outbox}-${number}`));
    after = numbers.at(-1) ?? after;
  });
}

/** For a process without `jobs`. It warns once, if the outcome of the oldest awaited job is not delivered. It never rejects. */
export function warnOfWaitingOutcomes(
  { cluster, name, group }: Pick<RelayParts, 'cluster' | 'name' | 'group'>,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = cluster;
  const { versionInForceOf, warn } = environmentOf(cluster);
  const oldest = async (): Promise<string> => {
    const [createdAtMs, numbers] = (await group.query(['awaited', 0], { wait: true, signal })) as AwaitedPage;
    return `${outboxNameOf(name, createdAtMs)}-${numbers[0]}`;
  };
  const staysOldest = async (id: string): Promise<boolean> => {
    await pause(clock, warnAfterMs, signal);
    return (await oldest()) === id;
  };
  return repeat({ clock, signal, warn }, async () => {
    const id = await oldest();
    if (!(await staysOldest(id))) return undefined;
    // The jobs can be in another cluster, and looking for them must not create the services in this one.
    if ((await versionInForceOf?.(servicesGroupName, { signal })) === undefined) return 'done';
    const root = await ServiceGroup.open(cluster, servicesGroupName, { signal });
    using call = new Call(clock, {}, cluster).endsWith(signal);
    const [, , view] = await new JobWaits(root).finished(id, call);
    if (view === null || !(await staysOldest(id))) return undefined;
    warn(
      `durable actors "${name}": the outcome of the job "${id}" is waiting. Check that a running process has passed the option jobs to DurableActors.open`,
    );
    return 'done';
  });
}

/** @throws if the job's outcome could not be read */
async function outcomeOf(
  { cluster, queues }: RelayParts,
  id: string,
  signal: AbortSignal,
): Promise<ReplyBody> {
  using call = new Call(cluster.clock, {}, cluster).endsWith(signal);
  const [, result, view] = await queues.finished(id, call);
  if (view === undefined) return [messageKind.value, result];
  if (view === null)
    return errorBody(`the job "${id}" was removed before its outcome was delivered`, 'ERR_OUTCOME_UNKNOWN');
  const error = view.state === 'failed' ? infoOf(view).error : undefined;
  if (error === undefined) return errorBody(`the job "${id}" was cancelled`, 'ERR_ABORTED');
  const { message, code = null } = (error.cause ?? error) as Error & { code?: string | number };
  const properties = Object.entries(error.cause ?? {}).filter(([key]) => key !== 'name' && key !== 'code');
  return errorBody(message, code, properties.length === 0 ? null : Object.fromEntries(properties));
}
