/**
 * The limits on the messages and jobs of one sending definition. It counts what waits after it has added a hundredth of a
 * limit, and regularly while a limit is near. So each instance may exceed a limit by what it adds between two counts.
 */

import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { RowBacklog, RowContents } from '@quorate/cluster/store/format/row-contents';
import type { Load } from '../message.ts';
import type { ProposerState } from '../proposer/proposer-state.ts';
import { uncountedMax } from '../replicated/inbox.ts';
import { busyLoadOf, stuckLaneMax } from '../replicated/lanes.ts';
import { loadMax, noLoad, reaches } from '../replicated/message-queue.ts';
import { requireRoomForJobs } from '../replicated/outbox.ts';
import { textOf } from '../replicated/pages/bytes.ts';
import { type InboxLoad, type MailLoad, requireRoomForMessages } from '../replicated/send-limits.ts';
import { laneKeyOf } from './row-format.ts';

export interface BacklogsParts {
  readonly host: RowHost;
  readonly name: string;
  readonly kind: number;
}

const partOfLimit = (part: number): Load => ({ count: part * loadMax.count, bytes: part * loadMax.bytes });
const [step, largeStep, near] = [partOfLimit(0.01), partOfLimit(0.1), partOfLimit(0.5)];
/** Between two counts lies a multiple of the time that the last one took. */
const rest = { factor: 20, msMin: 200, msMax: 5_000 };
/** Leaves the instances time to open their definitions. */
const warnAfterMs = 3_000;
const nothing: RowBacklog = { isOpened: true, all: noLoad, stuck: noLoad, receivers: [] };

export class Backlogs implements MailLoad {
  readonly name: string;
  readonly inboxes = new Map<string, CountedInbox>();
  readonly #parts: BacklogsParts;
  #jobs = { ...noLoad };
  #added = { ...noLoad };
  #isNear = false;
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  /** The definitions that have been sent to. The empty name stands for jobs. */
  readonly #targets = new Set<string>();
  #hasNewTarget = false;

  constructor(parts: BacklogsParts) {
    this.name = parts.name;
    this.#parts = parts;
    this.inboxes.set(parts.name, new CountedInbox(nothing));
  }

  get inbox(): InboxLoad {
    return this.inboxes.get(this.name) as InboxLoad;
  }

  /** If so, `count` has to precede the next round. */
  get isOutdated(): boolean {
    if (this.#hasNewTarget || reaches(this.#added, largeStep)) return true;
    return (
      (this.#isNear || reaches(this.#added, step)) && this.#parts.host.clock.nowMs() >= this.#restsUntilMs
    );
  }

  loadFor(to: string): Load | undefined {
    return this.inboxes.get(to)?.load;
  }

  readonly requireRoomFor: ProposerState['requireRoomFor'] = (jobs, messages, inFlight, factor) => {
    const count = inFlight.reduce((sum, output) => sum + output.jobs, this.#jobs.count);
    if (jobs > 0) requireRoomForJobs(jobs, { count, bytes: this.#jobs.bytes });
    requireRoomForMessages(this, messages, inFlight, factor);
  };

  noteStored({ sent, jobs }: Pick<RowContents, 'sent' | 'jobs'>): void {
    for (const { body } of jobs) this.#add('', this.#jobs, body.length);
    for (const { to, body } of sent) {
      if (!this.inboxes.has(to)) {
        this.inboxes.set(to, new CountedInbox(nothing));
        this.#parts.host.clock.after(warnAfterMs, () => void this.#warnIfUnknown(to));
      }
      this.#add(to, this.loadFor(to) as Load, body.length);
    }
  }

  async count(): Promise<void> {
    const { host, kind } = this.#parts;
    const names = [...this.inboxes.keys()];
    const beganAtMs = host.clock.nowMs();
    const { jobs, messages } = await host.rows.measure(kind, names, stuckLaneMax);
    const nowMs = host.clock.nowMs();
    for (const [at, backlog] of messages.entries())
      this.inboxes.set(names[at] as string, new CountedInbox(backlog));
    this.#jobs = { ...jobs };
    this.#added = { ...noLoad };
    this.#hasNewTarget = false;
    // A receiver that is only busy is no reason to count again, which would read all its lanes each time.
    const hasManyStuck = ({ stuck }: RowBacklog['receivers'][number]) => reaches(stuck, stuckLaneMax);
    this.#isNear =
      reaches(jobs, near) ||
      messages.some(({ all, receivers }) => reaches(all, near) || receivers.some(hasManyStuck));
    this.#restsUntilMs =
      nowMs + Math.min(rest.msMax, Math.max(rest.msMin, rest.factor * (nowMs - beganAtMs)));
  }

  #add(target: string, waiting: Load, bytes: number): void {
    this.#hasNewTarget ||= !this.#targets.has(target);
    this.#targets.add(target);
    for (const load of [waiting, this.#added]) {
      load.count += 1;
      load.bytes += bytes;
    }
  }

  async #warnIfUnknown(to: string): Promise<void> {
    const { host, kind } = this.#parts;
    const counted = await host.rows.measure(kind, [to], stuckLaneMax).catch(() => undefined);
    const [{ isOpened, all } = nothing] = counted?.messages ?? [];
    if (!isOpened && all.count > 0)
      host.warn(
        `durable actors "${this.name}": messages to "${to}" cannot be delivered, and wait. Check that stateMachines lists "${to}" as a durable actor without version`,
      );
  }
}

/** Answers like an `Inbox`. */
class CountedInbox implements InboxLoad {
  /** What counts towards the limit of the definition. */
  readonly load: Load;
  readonly #receivers: ReadonlyMap<string, RowBacklog['receivers'][number]>;

  constructor({ all, stuck, receivers }: RowBacklog) {
    const counted = (unit: keyof Load): number => {
      const exempt = receivers.reduce((sum, one) => sum + busyLoadOf(one)[unit], stuck[unit]);
      return all[unit] - Math.min(exempt, uncountedMax[unit]);
    };
    this.load = { count: counted('count'), bytes: counted('bytes') };
    this.#receivers = new Map(receivers.map((one) => [textOf(one.id), one]));
  }

  busyLoadOf(id: string): Readonly<Load> {
    return busyLoadOf(this.#receivers.get(id));
  }

  isReceiverStuck(id: string): boolean {
    return reaches(this.#receivers.get(id)?.stuck ?? noLoad, loadMax);
  }

  isLaneFull(pair: Parameters<InboxLoad['isLaneFull']>[0]): boolean {
    return this.#receivers.get(pair.toId)?.fullLanes.includes(laneKeyOf(pair)) === true;
  }
}
