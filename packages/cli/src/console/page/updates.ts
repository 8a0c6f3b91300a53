/** Follows the server's stream of updates, and notices when it falls silent. */
import { historyMax, silenceMs, type Update } from './messages.ts';

/** A connection that has died without a word, as in a tunnel, never ends by itself. */
const reconnectAfterMs = 15_000;

export class Updates {
  /** With the whole history. It remains while the server is away. */
  latest: Update | undefined;
  state: 'connecting' | 'live' | 'silent' | 'lost' = 'connecting';
  readonly #onChange: () => void;
  #source: EventSource | undefined;
  #timers: number[] = [];

  constructor(onChange: () => void) {
    this.#onChange = onChange;
    document.addEventListener('visibilitychange', () => {
      this.#connect();
      this.#enter('connecting');
    });
    this.#connect();
  }

  #connect(): void {
    this.#source?.close();
    for (const timer of this.#timers) clearTimeout(timer);
    // A browser opens only six connections to a server, so the streams of hidden tabs would hold up all lists and actions.
    if (document.hidden) return;
    const source = new EventSource('updates');
    this.#source = source;
    let known: Update | undefined;
    source.onopen = () => {
      // Each connection begins with the whole history.
      known = undefined;
    };
    source.onerror = () => this.#enter('lost');
    source.onmessage = ({ data }) => {
      const { overview, samples, events }: Update = JSON.parse(data);
      known = {
        overview,
        samples: [...(known?.samples ?? []), ...samples].slice(-historyMax.samples),
        events: [...(known?.events ?? []), ...events].slice(-historyMax.events),
      };
      this.latest = known;
      this.#awaitNext();
      this.#enter('live');
    };
    this.#awaitNext();
  }

  #awaitNext(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = [
      setTimeout(() => this.state !== 'lost' && this.#enter('silent'), silenceMs),
      setTimeout(() => this.#connect(), reconnectAfterMs),
    ];
  }

  #enter(state: Updates['state']): void {
    this.state = state;
    this.#onChange();
  }
}
