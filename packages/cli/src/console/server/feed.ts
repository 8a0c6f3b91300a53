/** Keeps the recent samples and events, and sends them to the open pages. All pages share one series of samples. */
import type { ClusterLogger } from '@quorate/cluster';
import { shortened } from '../../short-text.ts';
import {
  historyMax,
  type LoggedEvent,
  type Overview,
  type Sample,
  silenceMs,
  type Update,
} from '../page/messages.ts';
import { reignName } from '../page/vocabulary.ts';

/** The text of an election is completed when an overview tells the algorithm of its epoch. */
interface UnsentEvent extends LoggedEvent {
  readonly elected?: { readonly term: number; readonly epoch: number };
}

/** A page takes whatever arrives for the present, so it must not get what was measured before the process was suspended. */
function isCurrent(sample: Sample | undefined): boolean {
  return sample !== undefined && Date.now() - sample.atMs < silenceMs;
}

export class Feed {
  /** For the option `log` of the cluster. It omits the leaders of groups other than 0, of which there may be thousands. */
  readonly log: ClusterLogger = {
    debug: () => undefined,
    info: (fields, message) => this.#logged('info', fields, message),
    warn: (fields, message) => this.#logged('warn', fields, message),
    error: (fields, message) => this.#logged('error', fields, message),
  };
  /** For each listener, whether it has received the history. */
  readonly #listeners = new Map<(update: Update) => void, boolean>();
  #history: Update | undefined;
  #unsent: UnsentEvent[] = [];
  #knowsLeader = false;

  note(level: LoggedEvent['level'], name: string, message: string, atMs = Date.now()): void {
    this.#add({ atMs, level, name, message: shortened(message) });
  }

  #add(event: UnsentEvent): void {
    this.#unsent.push(event);
    if (this.#unsent.length > historyMax.events) this.#unsent.shift();
  }

  publish(overview: Overview, sample: Sample): void {
    if (!isCurrent(sample)) return;
    const isDue = ({ elected }: UnsentEvent): boolean => (elected?.epoch ?? 0) <= overview.epoch;
    // The leader on a store is only the console's own instance.
    if (overview.isOnStore) this.#unsent = this.#unsent.filter(({ elected }) => elected === undefined);
    const events = this.#unsent.filter(isDue).map(({ elected, ...event }) => {
      if (elected === undefined) return event;
      const { term, epoch } = elected;
      const { algorithm } = epoch < overview.epoch ? (this.#history?.overview ?? overview) : overview;
      return {
        ...event,
        message: `${event.message} in ${reignName(algorithm).toLowerCase()} ${term} of epoch ${epoch}`,
      };
    });
    this.#unsent = this.#unsent.filter((event) => !isDue(event));
    this.#history = {
      overview,
      samples: [...(this.#history?.samples ?? []), sample].slice(-historyMax.samples),
      events: [...(this.#history?.events ?? []), ...events].slice(-historyMax.events),
    };
    for (const [listener, hasHistory] of this.#listeners) {
      this.#listeners.set(listener, true);
      listener(hasHistory ? { overview, samples: [sample], events } : this.#history);
    }
  }

  subscribe(listener: (update: Update) => void): () => void {
    const history = this.#history;
    const isSent = history !== undefined && isCurrent(history.samples.at(-1));
    if (isSent) listener(history);
    this.#listeners.set(listener, isSent);
    return () => this.#listeners.delete(listener);
  }

  #logged(level: LoggedEvent['level'], fields: object, message: string): void {
    const { event = '', term = 0, epoch = 0 } = fields as { event?: string; term?: number; epoch?: number };
    if (event !== 'leader') return this.note(level, event, message);
    // The leader that the console finds when it connects is no election, so the charts must not mark it.
    const name = this.#knowsLeader ? event : 'first-leader';
    this.#add({ atMs: Date.now(), level, name, message, elected: { term, epoch } });
    this.#knowsLeader = true;
  }
}
