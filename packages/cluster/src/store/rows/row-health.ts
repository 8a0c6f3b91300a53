/** What the health says of the rows. Looks are counted instead of the time, so that a paused process reports nothing. */
import { describeStalledJob, describeStalledMessage, stallMs } from '../../format/actor-stalls.ts';

/** The oldest work of a kind that is overdue or has failed. The id and the error are in base64. */
export interface OldestWork {
  readonly name: string;
  readonly isOpened: boolean;
  readonly timerMs?: number;
  readonly message?: { readonly number: number; readonly toId: string; readonly error?: string };
  readonly job?: number;
}

/** The oldest transaction that the vacuum has to consider. Its age is the number of later ones. */
export interface Horizon {
  readonly holder: string;
  readonly xid: string;
  readonly age: number;
}

/** The key names what waits, so it changes when that moves. */
type Finding = readonly [key: string, lastsMs: number, line: string];

export const lookEveryMs = stallMs / 2;
/** A transaction is long after a minute, and sooner if so many others have left dead rows behind it. */
const long = { ms: 60_000, age: 10_000 };

export class RowHealth {
  /** Each continues a sentence about the node. */
  problems: readonly string[] = [];
  warnings: readonly string[] = [];
  /** For how long each finding has lasted. */
  #lastedMs = new Map<string, number>();

  note(kinds: readonly OldestWork[], horizon: Horizon | undefined, nowMs: number): void {
    const before = this.#lastedMs;
    this.#lastedMs = new Map();
    const lasting = ([key, lastsMs, line]: Finding): string[] => {
      const lastedMs = (before.get(key) ?? -lookEveryMs) + lookEveryMs;
      this.#lastedMs.set(key, lastedMs);
      return lastedMs >= lastsMs ? [line] : [];
    };
    this.problems = kinds.flatMap((kind) => [...stallsOf(kind, nowMs)]).flatMap(lasting);
    this.warnings = horizon === undefined ? [] : lasting(heldVacuum(horizon));
  }
}

function* stallsOf({ name, isOpened, timerMs, message, job }: OldestWork, nowMs: number): Generator<Finding> {
  if (timerMs !== undefined) {
    const line = `has timers of the actors "${name}" that are ${Math.round((nowMs - timerMs) / 1_000)} s late: check that a running instance has their definition, and keeps up`;
    yield [`timers ${name}`, stallMs, line];
  }
  if (message !== undefined) {
    const { number, toId, error } = message;
    const place = isOpened ? `to the actors "${name}"` : 'to an unknown definition';
    const line = describeStalledMessage(place, {
      number,
      to: name,
      toId: textOf(toId),
      error: error && textOf(error),
    });
    // One that has not failed is found only when it is overdue.
    yield [`message ${number}`, error === undefined ? lookEveryMs : stallMs, line];
  }
  if (job !== undefined) yield [`job ${name} ${job}`, stallMs, describeStalledJob(name)];
}

function heldVacuum({ holder, xid, age }: Horizon): Finding {
  const line = `sees a long transaction that holds back the vacuum of PostgreSQL, so the actors get slower until it ends (${holder}, ${age} transactions old)`;
  return [`transaction ${xid}`, age >= long.age ? stallMs : long.ms, line];
}

/** The services store text as UTF-8, with two of its leading bytes raised so that it sorts as in JavaScript. */
function textOf(base64: string): string {
  return new TextDecoder().decode(
    Buffer.from(base64, 'base64').map((byte) => (byte >= 0xf5 ? byte - 7 : byte)),
  );
}
