/**
 * A transaction's read of one key, which shares a query with others. It is one object without closures or promises,
 * because the garbage collector copies everything that the reads in flight hold.
 */
import type { Abortable, Call } from '../client/call.ts';
import type { Receiver } from '../client/outcome.ts';
import type { Link } from '../collections/linked-list.ts';
import type { EntryRow, Query } from '../format/message.ts';
import type { Shards } from '../shard/shards.ts';
import type { Recovery } from './recovery.ts';

type Row = EntryRow | null;

/** What the reads of one attempt share. */
export interface KeyReadParts {
  readonly shards: Shards;
  readonly recovery: Recovery;
  readonly call: Call;
  /** How many reads of the attempt are in flight. */
  unanswered: number;
}

/** After so many waits for commits of its own client, a read asks the shard who has locked the key. */
const waitsMax = 3;

export class KeyRead implements Receiver<Row | undefined> {
  readonly key: string;
  /** Undefined until it is answered. */
  row: Row | undefined;
  /** The value of `WriteQueues.ended` when it was answered. */
  answeredAt = Number.POSITIVE_INFINITY;
  readonly #parts: KeyReadParts;
  readonly #shard: number;
  readonly #step: Link<Abortable>;
  #waitsLeft: number;
  #receiver: Receiver<Row> | undefined;
  #laterReceivers: Receiver<Row>[] | undefined;
  #failure: { readonly error: unknown } | undefined;

  /** @throws the error of a call that is aborted */
  constructor(parts: KeyReadParts, key: string, waitsForCommits: boolean) {
    this.key = key;
    this.#parts = parts;
    this.#shard = parts.shards.shardOf(key);
    this.#step = parts.call.addStep(this);
    this.#waitsLeft = waitsForCommits ? waitsMax : 0;
    parts.unanswered += 1;
    if (!this.#askAfterCommit()) this.#ask();
  }

  deliverTo(receiver: Receiver<Row>): void {
    if (this.row !== undefined) receiver.resolve(this.row);
    else if (this.#failure !== undefined) receiver.reject(this.#failure.error);
    else if (this.#receiver === undefined) this.#receiver = receiver;
    else {
      this.#laterReceivers ??= [];
      this.#laterReceivers.push(receiver);
    }
  }

  /** @param row undefined if the key is locked, most often by a commit of this client that began after the read */
  resolve(row: Row | undefined): void {
    if (row === undefined) {
      if (!this.#askAfterCommit()) this.#askAlone();
    } else if (this.#parts.call.endStep(this.#step)) {
      this.row = row;
      this.answeredAt = this.#parts.recovery.writeQueues.ended;
      this.#end();
    }
  }

  reject(error: unknown): void {
    if (!this.#parts.call.endStep(this.#step)) return;
    this.#failure = { error };
    this.#end();
  }

  #end(): void {
    this.#parts.unanswered -= 1;
    if (this.#receiver !== undefined) this.deliverTo(this.#receiver);
    if (this.#laterReceivers !== undefined) for (const later of this.#laterReceivers) this.deliverTo(later);
    this.#receiver = undefined;
    this.#laterReceivers = undefined;
  }

  #ask(): void {
    this.#parts.shards.at(this.#shard).getTogether(this.key, this, this.#parts.call.readDeadlineMs);
  }

  /** @returns false if there is no commit to wait for */
  #askAfterCommit(): boolean {
    const { recovery, call } = this.#parts;
    const committed = this.#waitsLeft-- > 0 ? recovery.writeQueues.beforeRead(this.key, call) : undefined;
    void committed?.then(() => this.#ask());
    return committed !== undefined;
  }

  #askAlone(): void {
    const { recovery, call } = this.#parts;
    recovery
      .pastLocks(this.#shard, call, () => queryUnderLease<Row>(this.#parts, this.#shard, ['get', this.key]))
      .then(
        (row) => this.resolve(row),
        (error: unknown) => this.reject(error),
      );
  }
}

/** The leader's lease is enough, whatever the clocks do: every read is validated at the end. */
export function queryUnderLease<Answer>(
  { shards, call }: KeyReadParts,
  shard: number,
  query: Query,
): Promise<Answer> {
  return call.read(({ timeoutMs }) => shards.at(shard).query(query, { consistency: 'lease', timeoutMs }));
}
