/** The port `ActorRows`: it translates to and from the JSON of the routines. */
import { randomInt } from 'node:crypto';
import type {
  ActorRow,
  ActorRows,
  RowBatch,
  RowDefault,
  RowPoll,
  RowPollResult,
  RowReading,
  RowRequest,
} from '../format/actor-rows.ts';
import type { Prefix } from '../log/open-prefix.ts';
import type { Link, Statement } from './link.ts';

/** The routines answer with all bytes in base64. */
type SentRow = readonly [
  version: number,
  tag: number,
  revision: number,
  migrations: number,
  timers: string,
  state: string,
];

interface SentReading {
  readonly items: readonly (SentRow | string | null)[];
  readonly defaultsVersion: string;
  readonly defaults: readonly RowDefault[] | null;
}

type SentTurns = readonly (readonly [id: string, isOwn: boolean])[];

export class PrefixRows implements ActorRows {
  readonly #link: Link;
  readonly #prefix: Prefix;
  /** Like tags, versions count up from a random point among 2^52. */
  #lastVersion = randomInt(2 ** 32) * 2 ** 20 + randomInt(2 ** 20);

  constructor(link: Link, prefix: Prefix) {
    this.#link = link;
    this.#prefix = prefix;
  }

  get committedTimes(): readonly number[] {
    return this.#link.counts.map((count) => count[3]);
  }

  /** It is a commit, because a number that was lost in a fail-over could be given to another name. */
  register(name: string): Promise<number> {
    return this.#send({ routine: 'commit', request: { register: name } });
  }

  async isRegistered(name: string): Promise<boolean> {
    return (await this.#send({ routine: 'find', request: { name } })) !== null;
  }

  async read(given: RowRequest): Promise<RowReading> {
    const request = encodeRequest(given);
    return readingOf([], await this.#send({ routine: 'read', request, pages: request }));
  }

  async load(given: RowRequest, turnMs: number): Promise<RowReading> {
    const request = { ...encodeRequest(given), turnMs };
    return readingOf(
      ...(await this.#send<[SentTurns, SentReading]>({ routine: 'load', request, pages: request })),
    );
  }

  async list(kind: number, from: string, until: string): ReturnType<ActorRows['list']> {
    const request = { kind, from: bytea(from), until: bytea(until) };
    const page = await this.#send<[string, SentRow][]>({ routine: 'list', request });
    return page.map(([id, row]) => [bytesOf(id), rowOf(row)]);
  }

  async commit(batch: RowBatch): Promise<readonly string[]> {
    // The values follow each other in one binary parameter.
    let values = '';
    const placeOf = (value: string | null | undefined) => {
      if (typeof value !== 'string') return undefined;
      values += value;
      return [values.length - value.length, value.length];
    };
    const request = {
      ...batch,
      version: ++this.#lastVersion,
      defaults: batch.defaults.map(([migrations, field, value]) => ({
        migrations,
        field: bytea(field),
        value: placeOf(value),
      })),
      changes: batch.changes.map((one) => ({
        ...one,
        id: bytea(one.id),
        timers: placeOf(one.timers),
        state: placeOf(one.state),
      })),
      keys: batch.keys.map((one) => ({
        ...one,
        id: bytea(one.id),
        key: bytea(one.key),
        answer: placeOf(one.answer),
      })),
      wakes: batch.wakes.map(({ id, due }) => ({ id: bytea(id), due })),
      passed: batch.passed.map(bytea),
      held: batch.held.map(bytea),
    };
    // The load has read the pages of the actors and their keys.
    const pages = { kind: batch.kind, wanted: request.wakes.map(({ id }) => ({ id, isWake: true })) };
    const lost = await this.#send<string[]>({
      routine: 'commit',
      request,
      bytes: Buffer.from(values, 'latin1'),
      pages,
    });
    return lost.map(bytesOf);
  }

  async poll(nowMs: number, kinds: readonly RowPoll[]): Promise<readonly RowPollResult[]> {
    const results = await this.#send<RowPollResult[]>({ routine: 'poll', request: { nowMs, kinds } });
    return results.map(({ wakes, keys }) => ({
      wakes: wakes && { ...wakes, ids: wakes.ids.map(bytesOf) },
      keys,
    }));
  }

  #send<Result>(statement: Statement): Promise<Result> {
    return this.#link.send(this.#prefix, statement);
  }
}

function bytea(bytes: string): string {
  return `\\x${Buffer.from(bytes, 'latin1').toString('hex')}`;
}

function bytesOf(base64: string): string {
  return Buffer.from(base64, 'base64').toString('latin1');
}

function encodeRequest(request: RowRequest) {
  return {
    ...request,
    wanted: request.wanted.map(({ id, key }) => ({ id: bytea(id), key: key && bytea(key) })),
  };
}

function rowOf([version, tag, revision, migrations, timers, state]: SentRow): ActorRow {
  return { version, tag, revision, migrations, timers: bytesOf(timers), state: bytesOf(state) };
}

function readingOf(turns: SentTurns, { items, defaultsVersion, defaults }: SentReading): RowReading {
  return {
    items: items.map((item) => (typeof item === 'string' ? bytesOf(item) : item && rowOf(item))),
    defaultsVersion,
    defaults: defaults?.map(([migrations, field, value]) => [
      migrations,
      bytesOf(field),
      value && bytesOf(value),
    ]),
    turns: new Map(turns.map(([id, isOwn]) => [bytesOf(id), isOwn])),
  };
}
