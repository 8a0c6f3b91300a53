/** The inbox in the health and in the metrics. */
import type { MetricFamily } from '@quorate/cluster/groups/metric-family';
import type { CallOptions } from '@quorate/consensus';
import { type Clock, messageOf } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import {
  describeEntry,
  type EntryCounts,
  entryStates,
  type InboxEntries,
  type NamedEntry,
  type Trouble,
  troubleNames,
} from './inbox-entries.ts';

interface Findings {
  readonly counts: readonly EntryCounts[];
  readonly problems: readonly string[];
}

const verbs: Readonly<Record<Trouble, string>> = {
  refused: 'refused',
  doubtful: 'doubtful',
  failing: 'failing',
  late: 'waiting for over a minute',
};
/** A look that took longer than this is reused for ten times as long, because the polls wait for it. */
const cheapMs = 50;

export function troubleText(entry: NamedEntry, error: string | null | undefined): string {
  const cause = error?.replace(/\.$/, '') ?? 'it is behind others, or no instance has that name';
  return `${describeEntry(entry)}: ${cause}. Run \`quorate inbox retry ${entry.key}\`, or \`drop\``;
}

export class InboxReport {
  readonly #entries: InboxEntries;
  readonly #clock: Clock;
  readonly #applies: (() => Promise<boolean>) | undefined;
  #latest: Findings = { counts: [], problems: [] };
  #looking: Promise<Findings> | undefined;
  #validUntilMs = 0;

  /** @param applies says whether the inbox is that of this cluster, if that is not known */
  constructor(entries: InboxEntries, clock: Clock, applies?: () => Promise<boolean>) {
    this.#applies = applies;
    this.#entries = entries;
    this.#clock = clock;
  }

  async problems(options: CallOptions): Promise<readonly string[]> {
    return (await this.#findings(options)).problems;
  }

  /** @param names these have a zero while they have no entries */
  async metrics(names: readonly string[], options: CallOptions): Promise<MetricFamily[]> {
    const { counts } = await this.#findings(options);
    const all = new Map<string, EntryCounts | undefined>(names.map((name) => [name, undefined]));
    for (const one of counts) all.set(one.name, one);
    return [
      {
        name: 'inbox_entries',
        type: 'gauge',
        help: 'Entries of the inbox.',
        samples: [...all].flatMap(([name, one]) =>
          entryStates.map((state) => [{ name, state }, one?.[state] ?? 0] as const),
        ),
      },
      {
        name: 'inbox_oldest_waiting_seconds',
        type: 'gauge',
        help: 'How long the oldest waiting entry has waited.',
        samples: Array.from(all, ([name, one]) => [{ name }, (one?.oldestWaitingMs ?? 0) / 1_000]),
      },
    ];
  }

  /** Falls back on the findings before, if the database is too slow. */
  async #findings({ timeoutMs = 1_000 }: CallOptions): Promise<Findings> {
    if (this.#clock.nowMs() < this.#validUntilMs) return this.#latest;
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return inTime(this.#clock, timeoutMs, this.#looking, () => this.#latest);
  }

  async #look(): Promise<Findings> {
    const beganMs = this.#clock.nowMs();
    try {
      const counts = (await this.#applies?.()) === false ? [] : await this.#entries.counts();
      const problems: string[] = [];
      for (const trouble of troubleNames) {
        const count = counts.reduce((sum, one) => sum + one[trouble], 0);
        const example = count > 0 ? await this.#entries.exampleOf(trouble) : undefined;
        if (example === undefined) continue;
        const what = `${count} ${count === 1 ? 'entry of the inbox is' : 'entries of the inbox are'} ${verbs[trouble]}`;
        problems.push(`${what}, such as ${troubleText(example, example.error)}`);
      }
      this.#latest = { counts, problems };
      const tookMs = this.#clock.nowMs() - beganMs;
      // A slow look at a small inbox has only waited for its turn.
      if (tookMs > cheapMs && counts.some(({ waiting, refused }) => waiting + refused > 1_000))
        this.#validUntilMs = beganMs + 11 * tookMs;
    } catch (error) {
      this.#latest = { ...this.#latest, problems: [`the inbox cannot be read: ${messageOf(error)}`] };
    }
    return this.#latest;
  }
}
