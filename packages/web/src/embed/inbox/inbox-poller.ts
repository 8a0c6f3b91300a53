/** Takes entries from the inbox, and passes on those of each receiver in their order. */
import type { Clock, Timer } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { repeat } from '@quorate/services/client/repeat';
import type { DeliveryWaits, Progress } from './delivery-waits.ts';
import { failuresBeforeReport, type InboxEntries } from './inbox-entries.ts';
import { troubleText } from './inbox-report.ts';
import type { Entry, Outcome, Receivers } from './receivers.ts';

export interface PollerParts {
  readonly schema: string;
  readonly owner: string;
  readonly entries: InboxEntries;
  readonly receivers: Receivers;
  readonly waits: DeliveryWaits;
  readonly clock: Clock;
  warn(message: string): void;
}

/** What this instance holds for one name. Each has its own limits, so that one that is stuck delays no other. */
interface Load {
  /** The id at which the next claim continues. */
  after: string;
  receivers: number;
  entries: number;
  bytes: number;
}

/** As `serve` returns it. */
interface Answer {
  readonly claimed: readonly { name: string; after: string; bytes: number; entries: Entry[] }[];
  readonly awaited: Readonly<Record<string, Progress>>;
  /** Without the network and the commit. */
  readonly tookMs: number;
}

const claimMs = 4_000;
const claimedAtOnce = 512;
const loadMax = { receivers: 512, entries: 4_096, bytes: 2 ** 24 };
const pollMs = { min: 4, whileScanning: 50, max: 250 };
/** What a poll may take for each entry and each wait. The rest of its time is spent on dead or blocked rows. */
const workMs = 0.25;
/** So much of the time without polls counts as rest for later ones. A lone entry needs two, and waits before neither. */
const savedRestMsMax = 50;
const warnEveryMs = 10_000;

export class InboxPoller {
  /** Why the latest poll has failed. */
  failure: string | undefined;
  readonly #parts: PollerParts;
  readonly #loads: ReadonlyMap<string, Load>;
  readonly #serving = new Set<Promise<void>>();
  readonly #done: string[] = [];
  readonly #others: object[] = [];
  readonly #warnedAtMs = new Map<string, number>();
  #pollMs = pollMs.min;
  #woken = new AbortController();
  #wakeTimer: Timer | undefined;
  /** No poll begins before this time. */
  #restedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: PollerParts) {
    this.#parts = parts;
    this.#loads = new Map(
      parts.receivers.names.map((name) => [name, { after: '', receivers: 0, entries: 0, bytes: 0 }]),
    );
  }

  /** The next poll is likely to have work. */
  readonly wake = (): void => {
    this.#pollMs = pollMs.min;
    this.#woken.abort(null);
  };

  /** For an entry whose transaction is still open. A poll now would miss it, and delay the one that finds it. */
  readonly wakeSoon = (): void => {
    this.#pollMs = pollMs.min;
    this.#wakeTimer ??= this.#parts.clock.after(pollMs.min, this.wake);
  };

  /** After the signal, it lets the calls in flight end, and hands the other entries back. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, warn } = this.#parts;
    signal.addEventListener('abort', this.wake);
    const report = (): void => warn(this.failure as string);
    await repeat({ clock, signal, warn, report, retriesNotFound: true }, () => this.#poll(signal));
    await Promise.all(this.#serving);
    if (this.#done.length + this.#others.length > 0) await this.#exchange([]).catch(() => undefined);
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { clock, waits } = this.#parts;
    this.#woken = new AbortController();
    this.#wakeTimer?.cancel();
    this.#wakeTimer = undefined;
    const deadlineMs = clock.nowMs() + claimMs / 2;
    const askedAtMs = clock.wallMs();
    const wanted = [...this.#loads].filter(
      ([, load]) =>
        load.receivers < loadMax.receivers && load.entries < loadMax.entries && load.bytes < loadMax.bytes,
    );
    const wasScanning = wanted.some(([, { after }]) => after !== '');
    let work = this.#done.length + this.#others.length + waits.size;
    const { claimed, tookMs } = await this.#exchange(wanted);
    let isBusy = false;
    for (const { name, after, bytes, entries } of claimed) {
      const load = this.#loads.get(name) as Load;
      load.after = after;
      work += entries.length + bytes / 10_000;
      isBusy ||= entries.length > 0;
      for (const own of byReceiver(entries)) {
        const mayGoOn = (): boolean => !signal.aborted && clock.nowMs() < deadlineMs;
        const serving = this.#serve(name, load, own, mayGoOn, askedAtMs).finally(() =>
          this.#serving.delete(serving),
        );
        this.#serving.add(serving);
      }
    }
    const isScanning = wasScanning || claimed.some(({ after }) => after !== '');
    this.#pollMs = isBusy
      ? pollMs.min
      : Math.min(2 * this.#pollMs, isScanning ? pollMs.whileScanning : pollMs.max);
    // Beside an old snapshot, no dead row is removed, and every poll has to step over all of them.
    const restMs = Math.max(pollMs.min, 10 * (tookMs - work * workMs));
    const nowMs = clock.nowMs();
    this.#restedAtMs = Math.max(this.#restedAtMs, nowMs - savedRestMsMax) + restMs;
    const owedMs = Math.max(0, this.#restedAtMs - nowMs);
    if (owedMs > 0) await pause(clock, owedMs, signal);
    if (this.#pollMs > owedMs) await pause(clock, this.#pollMs - owedMs, this.#woken.signal);
  }

  /** One statement stores the outcomes, claims entries, and looks at the awaited transactions. */
  async #exchange(wanted: readonly (readonly [string, Load])[]): Promise<Answer> {
    const { schema, owner, entries, waits } = this.#parts;
    const [done, others] = [this.#done.slice(), this.#others.slice()];
    const [awaited, noteProgress] = waits.next();
    const cursors = Object.fromEntries(wanted.map(([name, { after }]) => [name, after]));
    const request = JSON.stringify({ owner, done, others, cursors, room: claimedAtOnce, claimMs, awaited });
    const rows = await entries.database
      .select(`CALL "${schema}".exchange($1, NULL)`, [request])
      .catch((thrown) => {
        const error = entries.errorOf(thrown);
        this.failure = `the inbox cannot be read: ${error.message}`;
        throw error;
      });
    this.failure = undefined;
    this.#done.splice(0, done.length);
    this.#others.splice(0, others.length);
    const answer: Answer = JSON.parse(rows[0]?.[0] as string);
    noteProgress(answer.awaited);
    return answer;
  }

  /** An entry counts only when the one before it has counted or was refused. */
  async #serve(
    name: string,
    load: Load,
    entries: readonly Entry[],
    mayGoOn: () => boolean,
    askedAtMs: number,
  ): Promise<void> {
    const bytes = entries.reduce((sum, { packed, args }) => sum + (packed ?? JSON.stringify(args)).length, 0);
    const add = (sign: number): void => {
      load.receivers += sign;
      load.entries += sign * entries.length;
      load.bytes += sign * bytes;
    };
    add(1);
    const { receivers } = this.#parts;
    // Many receivers share their commits anyway, and more calls in flight would delay those of the app.
    const goTogether =
      load.entries <= loadMax.receivers && mayGoOn() && receivers.takesTogether(name, entries);
    const attempts = goTogether
      ? entries.map((entry, at) => receivers.deliver(name, entry, askedAtMs, entries[at - 1]))
      : [];
    let isBlocked = false;
    for (const [at, entry] of entries.entries()) {
      const { key, claims, round, doubtMs } = entry;
      let outcome = await attempts[at];
      // A follower may have failed only because it did not share the commit of the one before.
      if (outcome === undefined || (at > 0 && outcome.verdict === 'failed')) {
        const isCertain = outcome === undefined || outcome.isCertain === true;
        isBlocked ||= !isCertain || !mayGoOn();
        outcome = isBlocked
          ? { verdict: 'untried', isCertain }
          : await receivers.deliver(name, entry, askedAtMs);
      }
      const { verdict, isUnkept, isCertain }: Outcome = outcome;
      if (verdict === 'done') this.#done.push(key);
      else
        this.#others.push({
          ...outcome,
          key,
          claims,
          round,
          isCertain: isCertain === true && doubtMs === null,
        });
      isBlocked ||= verdict !== 'done' && (verdict !== 'refused' || isUnkept === true);
      this.#warnOf(name, entry, outcome);
    }
    add(-1);
    this.wake();
  }

  #warnOf(name: string, entry: Entry, { verdict, error }: Outcome): void {
    if (error === undefined || (verdict === 'failed' && entry.failures + 1 !== failuresBeforeReport)) return;
    const nowMs = this.#parts.clock.nowMs();
    if (nowMs < (this.#warnedAtMs.get(verdict) ?? Number.NEGATIVE_INFINITY) + warnEveryMs) return;
    this.#warnedAtMs.set(verdict, nowMs);
    const state = verdict === 'failed' ? 'failing' : verdict;
    this.#parts.warn(`an entry of the inbox is ${state}: ${troubleText({ ...entry, name }, error)}`);
  }
}

function byReceiver(entries: readonly Entry[]): Entry[][] {
  const groups: Entry[][] = [];
  for (const entry of entries) {
    const last = groups.at(-1);
    if (last?.[0]?.id === entry.id) last.push(entry);
    else groups.push([entry]);
  }
  return groups;
}
