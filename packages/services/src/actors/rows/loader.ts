/** Reads the actors of one definition into views. Only the recorded defaults are kept from one read to the next. */
import type { ActorRow, ActorRows, RowReading, RowRequest } from '@quorate/consensus/internal';
import { Defaults } from '../replicated/defaults.ts';
import { type PackedState, stateToBytes } from '../replicated/packed-state.ts';
import { textKey, textOf } from '../replicated/pages/bytes.ts';
import type { AgreedTime } from './agreed-time.ts';
import { actorOf, unpackAnswer } from './row-format.ts';
import { View } from './view.ts';

/** An actor, and perhaps one of its idempotency keys. */
export interface Need {
  readonly id: string;
  readonly key?: string | undefined;
}

export interface LoaderParts {
  readonly name: string;
  readonly kind: number;
  readonly rows: ActorRows;
  readonly time: AgreedTime;
  readonly onNewDefaults: () => void;
}

export class Loader {
  readonly #parts: LoaderParts;
  #defaults = new Defaults();
  #defaultsVersion = '';

  constructor(parts: LoaderParts) {
    this.#parts = parts;
  }

  /**
   * @param turnMs set for a round, which has to commit before it shows anything. See `ActorRows.load`.
   * @returns also the first needs, which the view covers. The others exceed the bounds of a statement.
   */
  async read<One extends Need>(needs: readonly One[], turnMs?: number): Promise<[View, covered: One[]]> {
    const { kind, rows } = this.#parts;
    const ids = new Set<string>();
    const items: Need[] = [];
    const ends = needs.map(({ id, key }) => {
      if (!ids.has(id)) items.push({ id });
      ids.add(id);
      return key === undefined ? items.length : items.push({ id, key });
    });
    const wanted = items.map(({ id, key }) =>
      key === undefined ? { id: textKey(id) } : { id: textKey(id), key: textKey(key) },
    );
    const request: RowRequest = { kind, wanted, defaultsVersion: this.#defaultsVersion };
    const reading = await (turnMs === undefined ? rows.read(request) : rows.load(request, turnMs));
    this.#noteDefaults(reading);
    return [
      this.#viewOf(items, reading),
      needs.filter((_, at) => (ends[at] as number) <= reading.items.length),
    ];
  }

  #noteDefaults({ defaults, defaultsVersion }: RowReading): void {
    if (defaults === undefined) return;
    this.#defaultsVersion = defaultsVersion;
    this.#defaults = new Defaults(
      defaults.map(([migrations, field, value]) => [
        migrations,
        textOf(field),
        value === null ? null : stateToBytes(value as PackedState),
      ]),
    );
    this.#parts.onNewDefaults();
  }

  #viewOf(items: readonly Need[], reading: RowReading): View {
    const view = new View(this.#parts.name, this.#defaults, this.#parts.time.now());
    reading.items.forEach((found, at) => {
      const { id, key } = items[at] as Need;
      if (key === undefined) {
        const row = (found ?? undefined) as ActorRow | undefined;
        const isOwn = reading.turns.get(textKey(id));
        const turn = isOwn === undefined ? undefined : isOwn ? 'own' : 'other';
        view.loaded.set(id, { id, row, turn, actor: row && actorOf(row), answers: new Map() });
      } else if (typeof found === 'string') view.loaded.get(id)?.answers.set(key, unpackAnswer(found));
    });
    return view;
  }
}
