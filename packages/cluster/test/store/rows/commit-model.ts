/** What one commit does to the tables of actors. The rows have the columns of their tables, with bytes as strings. */
import type { RowBatch, RowGuess } from '../../../src/store/format/actor-rows.ts';
import type { RowContents } from '../../../src/store/format/row-contents.ts';
import { tableIdentity } from '../../../src/store/format/row-indexes.ts';
import { claimMs } from '../../../src/store/rows/sql/dialect.ts';
import { parkedDueMin } from '../../../src/store/rows/sql/parking.ts';

interface Owned {
  readonly kind: number;
  readonly id: string;
}

interface Message {
  readonly kind: number;
  readonly number: number;
  readonly lane: string;
  readonly made: number;
  readonly body: string;
  readonly sender: string | null;
  readonly trace: string | null;
  attempts: number;
  retry: number | null;
  error: string | null;
}

/** A parked lane is due at `parkedDueMin`. The model leaves out the hash of the receiver that the routine adds. */
type Lane = Owned & { lane: string; due: number; claimer: string | null };

/** The place of a lane in its line, which follows from its first message. */
interface Place {
  readonly row: Lane;
  readonly retry: number;
  readonly first: number;
}

export interface Tables {
  kinds: { cluster: string; name: string; kind: number; is_opened: boolean; removed: null }[];
  defaults: { kind: number; migrations: number; field: string; value: string | null; version: number }[];
  states: (Owned &
    Record<'version' | 'tag' | 'revision' | 'migrations', number> &
    Record<'timers' | 'state', string>)[];
  keys: (Owned & { key: string; answer: string; expires: number })[];
  wakes: (Owned & { due: number; since: number; claimer: string | null })[];
  collections: {
    kind: number;
    id: string | null;
    name: string;
    number: number;
    size: number;
    low: string;
    high: string;
  }[];
  entries: { kind: number; collection: number; key: string; value: string }[];
  messages: Message[];
  lanes: Lane[];
  jobs: (Owned &
    Record<'number' | 'made' | 'stage', number> &
    Record<'body' | 'reply' | 'trace', string | null>)[];
  turns: (Owned & { writer: string; since: 'earlier' | 'now' })[];
  /** The routine only reads these two. */
  writers: { home: number; writer: string }[];
  commits: { home: number; writer: string; number: number }[];
}

export interface Commit {
  readonly batch: RowBatch & RowContents;
  readonly writer: string;
  /** For how long it has been in flight. */
  readonly delayMs: number;
  /** The actors whose rows another commit has locked. */
  readonly locked: readonly string[];
}

/** The table of a kind takes the records with this shape for whole ones. */
export const presentShape = 'theShape';
export const tableHead = {
  collection: 0,
  key: `\0${tableIdentity}`,
  value: `\x01${'\0\0\0\x01'.repeat(3)}${presentShape}`,
};

/** Whether a row has these values. */
export function having<Row>(values: Partial<NoInfer<Row>>): (row: Row) => boolean {
  return (row) => Object.entries(values).every(([name, value]) => row[name as keyof Row] === value);
}

function remove<Row>(table: Row[], values: Partial<NoInfer<Row>>): Row | undefined {
  const at = table.findIndex(having(values));
  return at < 0 ? undefined : table.splice(at, 1)[0];
}

function insert<Row>(table: Row[], row: NoInfer<Row>): Row {
  table.push(row);
  return row;
}

export class CommitModel {
  readonly tables: Tables;
  readonly sequences = { collections: 0, messages: 0, jobs: 0 };

  constructor(kinds: Tables['kinds']) {
    const collections = { collections: [], entries: [] };
    const traffic = { messages: [], lanes: [], jobs: [] };
    this.tables = {
      kinds,
      defaults: [],
      states: [],
      keys: [],
      wakes: [],
      turns: [],
      writers: [],
      commits: [],
      ...collections,
      ...traffic,
    };
  }

  /** @returns the actors whose changes have not counted */
  store(commit: Commit, version: number): string[] {
    const { batch, writer, delayMs } = commit;
    const { kind, nowMs } = batch;
    const { keys, wakes, collections, jobs, turns } = this.tables;
    const isOutdated = this.#isOutdated(commit);
    const losing = batch.changes.filter((change) => isOutdated || this.#loses(commit, change));
    const lost = batch.changes
      .filter((one) =>
        losing.some(({ id, link }) => id === one.id || (link !== undefined && link === one.link)),
      )
      .map(({ id }) => id);
    const counts = ({ id }: { readonly id: string }): boolean => !lost.includes(id);

    // Names and defaults belong to no change, so they always count.
    for (const { to } of batch.sent) this.#receiverOf(kind, to);
    for (const given of batch.defaults) this.#recordDefault(kind, given);

    for (const change of batch.changes.filter(counts))
      if (!change.isCheck) this.#change(kind, change, version);
    for (const key of batch.keys.filter(counts))
      keys.push({ ...key, kind, expires: key.expires > 0 ? key.expires + delayMs : key.expires });
    for (const { id, due } of batch.wakes.filter(counts)) {
      remove(wakes, { kind, id });
      if (due !== null) wakes.push({ kind, id, due, since: due, claimer: null });
    }
    for (const dropped of batch.dropped.filter(counts))
      for (const collection of collections.filter(having({ kind, ...dropped }))) collection.id = null;
    for (const written of batch.written.filter(counts)) this.#write(kind, written);
    for (const job of batch.jobs.filter(counts))
      jobs.push({
        ...job,
        kind,
        number: ++this.sequences.jobs,
        made: nowMs,
        stage: 0,
        trace: job.trace ?? null,
      });
    this.#send(batch, batch.sent.filter(counts));
    this.#take(batch, batch.taken.filter(counts));

    // A writer whose change has lost keeps its place in the queue, or takes one.
    for (const id of batch.passed) if (counts({ id })) remove(turns, { kind, id, writer });
    for (const id of [...lost, ...batch.held])
      if (!turns.some(having({ kind, id, writer }))) turns.push({ kind, id, writer, since: 'now' });
    return lost;
  }

  /** All tables. The sums of a lane follow from its messages. */
  get rows(): Record<string, readonly object[]> {
    const lanes = this.tables.lanes.map((lane) => {
      const waiting = this.messagesIn(lane);
      const [first, last] = [waiting.at(0), waiting.at(-1)];
      const bytes = waiting.map(({ body }) => body).join('').length;
      return {
        ...lane,
        first: first?.number,
        last: last?.number,
        retry: first?.retry ?? 0,
        count: waiting.length,
        bytes,
      };
    });
    return { ...this.tables, lanes, writers: [], commits: [] };
  }

  messagesIn({ kind, lane }: Pick<Lane, 'kind' | 'lane'>): Message[] {
    return this.tables.messages.filter(having({ kind, lane }));
  }

  /** What a guess of this writer has to assume. */
  rightGuess(kind: number, writer: string): RowGuess {
    const { kinds, defaults, commits } = this.tables;
    const cluster = kinds.find(having({ kind }))?.cluster ?? '';
    const home = kinds.find(having({ cluster, name: '' }))?.kind ?? 0;
    const others = commits.filter(having({ home })).filter((one) => one.writer !== writer);
    return {
      defaultsVersion: `${defaults.filter(having({ kind })).reduce((sum, { version }) => sum + version, 0)}`,
      otherCommits: Object.fromEntries(others.map((one) => [one.writer, one.number])),
    };
  }

  #isOutdated({ batch: { kind, guess }, writer }: Commit): boolean {
    if (guess === undefined) return false;
    const { defaultsVersion, otherCommits } = this.rightGuess(kind, writer);
    return (
      guess.defaultsVersion !== defaultsVersion ||
      Object.entries(otherCommits).some(([other, number]) => guess.otherCommits[other] !== number)
    );
  }

  #loses({ batch, locked }: Commit, { id, base, isCheck }: RowBatch['changes'][number]): boolean {
    const { states, keys, messages } = this.tables;
    const { kind } = batch;
    return (
      base !== (states.find(having({ kind, id }))?.version ?? 0) ||
      (locked.includes(id) && !isCheck) ||
      batch.keys.filter(having({ id })).some(({ key }) => keys.some(having({ kind, id, key }))) ||
      batch.taken.filter(having({ id })).some(({ number }) => !messages.some(having({ kind, number })))
    );
  }

  #receiverOf(sender: number, name: string): number {
    const { kinds } = this.tables;
    const cluster = kinds.find(having({ kind: sender }))?.cluster ?? '';
    const unopened = { cluster, name, kind: kinds.length + 1, is_opened: false, removed: null };
    return (kinds.find(having({ cluster, name })) ?? insert(kinds, unopened)).kind;
  }

  /** The first value of a field counts until it is withdrawn. */
  #recordDefault(kind: number, [migrations, field, value]: RowBatch['defaults'][number]): void {
    const row = this.tables.defaults.find(having({ kind, migrations, field }));
    if (row === undefined) this.tables.defaults.push({ kind, migrations, field, value, version: 1 });
    else if ((row.value === null) !== (value === null))
      Object.assign(row, { value, version: row.version + 1 });
  }

  #change(kind: number, change: RowBatch['changes'][number], version: number): void {
    const { id, tag, migrations } = change;
    const before = remove(this.tables.states, { kind, id });
    if (change.isRemoved) return this.#putRow(kind, change);
    const looksSame =
      change.state === undefined && !change.changesCollections && migrations === before?.migrations;
    const revision = looksSame ? before.revision : version;
    const [timers, state] = [change.timers ?? before?.timers ?? '', change.state ?? before?.state ?? ''];
    this.tables.states.push({ kind, id, version, tag, revision, migrations, timers, state });
    if (!looksSame) this.#putRow(kind, change);
  }

  /** Each actor has its writer's record, or an empty one. It is stale unless that has the present shape. */
  #putRow(kind: number, { id, isRemoved, indexed }: RowBatch['changes'][number]): void {
    const { entries } = this.tables;
    if (!entries.some(having({ kind, ...tableHead }))) return;
    const placeOf = (part: string) => ({ kind, collection: 0, key: `\x01${tableIdentity}${part}${id}` });
    for (const part of ['a', 's']) remove(entries, placeOf(part));
    if (isRemoved) return;
    const value = indexed?.[0]?.slice(tableIdentity.length) ?? `${'\0'.repeat(9)}{}`;
    entries.push({ ...placeOf('a'), value });
    if (!value.startsWith(presentShape, 1)) entries.push({ ...placeOf('s'), value: '' });
  }

  #write(kind: number, { id, name, entries: written }: RowContents['written'][number]): void {
    const { collections, entries } = this.tables;
    const before = remove(collections, { kind, id, name });
    const collection = before?.number ?? ++this.sequences.collections;
    let hasDeleted = false;
    for (const [key, value] of written) {
      const old = remove(entries, { kind, collection, key });
      if (value !== null) entries.push({ kind, collection, key, value });
      else if (old !== undefined) hasDeleted = true;
    }
    const keys = entries.filter(having({ kind, collection })).map(({ key }) => key);
    if (keys.length === 0) return;
    // Only a deletion narrows the bounds.
    const spanned = hasDeleted
      ? keys
      : [...written.map(([key]) => key), ...(before ? [before.low, before.high] : [])];
    const [low = '', high = ''] = [spanned.sort().at(0), spanned.at(-1)];
    collections.push({ kind, id, name, number: collection, size: keys.length, low, high });
  }

  #send({ kind: from, nowMs }: Commit['batch'], sent: RowContents['sent']): void {
    const { messages, lanes } = this.tables;
    const added: Lane[] = [];
    for (const { to, toId, lane, body, sender = null, trace = null, isClaimed } of sent) {
      const [kind, number] = [this.#receiverOf(from, to), ++this.sequences.messages];
      messages.push({
        kind,
        number,
        lane,
        made: nowMs,
        body,
        sender,
        trace,
        attempts: 0,
        retry: null,
        error: null,
      });
      if (lanes.some(having({ kind, lane }))) continue;
      const marks = new Set(sent.filter(having({ lane })).map(({ mark }) => mark));
      const claimer = marks.size === 1 ? ([...marks][0] ?? null) : null;
      const row = insert(lanes, { kind, lane, id: toId, due: isClaimed ? nowMs + claimMs : nowMs, claimer });
      // Of the new lanes to one receiver, only the first is due. It loses its claim if an older lane got a message before it.
      if (added.some(having({ kind, id: toId }))) row.due = parkedDueMin;
      else if (sent.find(having({ to, toId }))?.lane !== lane)
        Object.assign(row, { due: nowMs, claimer: null });
      added.push(row);
    }
  }

  #take({ kind, nowMs }: Commit['batch'], taken: RowContents['taken']): void {
    const { messages, lanes } = this.tables;
    const served = this.#places(kind).filter(({ first }) => taken.some(having({ number: first })));
    for (const { number, error, retry } of taken) {
      const [message] = messages.filter(having({ kind, number })) as [Message];
      if (error === undefined) remove(messages, message);
      else Object.assign(message, { attempts: message.attempts + 1, error, retry });
      const lane = remove(lanes, { kind, lane: message.lane }) as Lane;
      const [first] = this.messagesIn(lane);
      if (first !== undefined) lanes.push({ ...lane, due: first.retry ?? nowMs + claimMs, claimer: null });
    }

    // A receiver's ready lanes and its retries are two lines. In each, the lane after the foremost served one wakes.
    const places = this.#places(kind);
    for (const from of served) {
      const isInLine = ({ row, retry }: Place) => row.id === from.row.id && retry > 0 === from.retry > 0;
      if (served.find(isInLine) !== from) continue;
      const next = places
        .filter(isInLine)
        .find(({ retry, first }) => (retry > 0 ? retry >= from.retry : first >= from.first));
      if (next?.row.due === parkedDueMin) Object.assign(next.row, { due: nowMs + claimMs, claimer: null });
    }
  }

  /** The lanes of a kind, in the order in which they are served. */
  #places(kind: number): Place[] {
    return this.tables.lanes
      .filter(having({ kind }))
      .map((row) => {
        const [{ retry, number }] = this.messagesIn(row) as [Message];
        return { row, retry: retry ?? 0, first: number };
      })
      .sort((one, other) => one.retry - other.retry || one.first - other.first);
  }
}
