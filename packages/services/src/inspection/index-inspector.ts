/** Reads the indexes of one definition as they are stored. It needs no code of the app, so it runs no migration. */
import { type FoundActor, type IndexPage, indexStatus } from '@quorate/cluster/store/format/row-indexes';
import type { CallOptions } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { openCursor, sealCursor } from '../actors/indexes/cursors.ts';
import { sinceNameOf } from '../actors/indexes/declared-index.ts';
import { type Head, latestGenerationOf, unpackHead } from '../actors/indexes/index-head.ts';
import { fieldsMax } from '../actors/indexes/index-keys.ts';
import { unpackPage } from '../actors/indexes/index-page.ts';
import { readHeads } from '../actors/indexes/index-upkeep.ts';
import { queryOf, rangeBehind } from '../actors/indexes/query-options.ts';
import type { ActorGroup } from '../actors/message.ts';
import { decodeState } from '../actors/packed-state.ts';
import { type Bytes, textOf } from '../actors/replicated/pages/bytes.ts';

export interface ShownEntries {
  readonly actors: readonly { readonly id: string; readonly state: unknown }[];
  /** Only the app can tell where these belong. */
  readonly stale: ShownEntries['actors'];
  readonly next: string | undefined;
  readonly count: number;
}

const unknownFields = Array.from({ length: fieldsMax }, (_, at) => `field ${at + 1}`);

export class IndexInspector {
  readonly name: string;
  /** After a change of its fields, two indexes have the same name, but not the same key. */
  readonly key: string;
  /** Whether code that lacks it has run for an hour, and none that has it. */
  readonly isUnused: boolean;
  /** Whether the code that has started last lacks it. */
  readonly isSuperseded: boolean;
  /** Undefined until code that records them has opened the actors. */
  readonly fields: readonly string[] | undefined;
  readonly #group: ActorGroup;
  readonly #identity: Bytes;
  readonly #head: Head;

  static async all(group: ActorGroup, limits: CallOptions): Promise<IndexInspector[]> {
    const heads = [...((await readHeads(group, limits)) ?? [])]
      .map(([identity, head]) => ({ identity, head: unpackHead(head) }))
      .filter(({ head }) => head.status !== indexStatus.dropped && head.table === undefined);
    const latest = latestGenerationOf(heads.flatMap(({ head }) => (head.unusedHours > 0 ? [] : head)));
    return heads
      .map(({ identity, head }) => new IndexInspector(group, identity, head, latest))
      .sort((one, other) => (one.name + one.key < other.name + other.key ? -1 : 1));
  }

  private constructor(group: ActorGroup, identity: Bytes, head: Head, latestGeneration: number) {
    this.name = head.name;
    this.key = sinceNameOf(identity);
    this.isUnused = head.unusedHours > 0;
    this.isSuperseded = (head.declaration?.generation ?? 0) < latestGeneration;
    this.fields = head.declaration?.fields;
    this.#group = group;
    this.#identity = identity;
    this.#head = head;
  }

  /**
   * @param options those of `DurableActors.query`
   * @throws CodedError ERR_OPTION_INVALID, ERR_CURSOR_INVALID, ERR_UPGRADE_PENDING
   */
  async query(options: object, limits: CallOptions): Promise<ShownEntries> {
    const { name, secret, scanned } = this.#head;
    const { fields = unknownFields } = this;
    const { range, after } = queryOf({ name, identity: this.#identity, fields, arrayAt: -1 }, options);
    const key = after === undefined ? undefined : openCursor(secret, after);
    if (after !== undefined && key === undefined)
      throw new CodedError('ERR_CURSOR_INVALID', `after is not a cursor of the index "${name}"`, {});
    const rest = key === undefined ? range : rangeBehind(range, key);
    const { head, rows, stale, hasMore, count } = unpackPage(
      (await this.#group.query(['index', rest], limits)) as IndexPage,
    );
    if (head === null) {
      const line = `the index "${name}" has yet to be built or repaired by the app (${scanned} actors so far)`;
      throw new CodedError('ERR_UPGRADE_PENDING', line, {});
    }
    const last = hasMore ? rows.at(-1)?.[0] : undefined;
    return {
      actors: rows.map(shown),
      stale: stale.map(shown),
      next: last && sealCursor(secret, last),
      count,
    };
  }
}

function shown({ 1: id, 4: state }: FoundActor): ShownEntries['actors'][number] {
  return { id: textOf(id), state: decodeState(state) };
}
