/**
 * Which blocks are needed, as of one revision. The pages of a listing are of different moments, and a rename could carry a
 * manifest past them; so the changes since its beginning are applied to it.
 */
import type { Call } from '../../client/call.ts';
import { pagesOf } from '../../client/pages.ts';
import type { ServiceGroup } from '../../client/service-group.ts';
import type { ChangePage, EntryRow, Page, Position, Query } from '../../format/message.ts';
import type { StoredValue } from '../../format/value.ts';
import type { OpenUploads } from '../block-message.ts';
import { breaksFor } from '../loops.ts';
import { blocksOf, decodeManifest, isSmallFile, keyPrefix, smallFileBytesMax } from '../manifest.ts';
import { decodeFence, fenceKey } from '../write-fence.ts';

export interface NeededBlock {
  /** The most that a file or reader asks for. */
  replicas: number;
  /** Empty if only readers need it. */
  readonly paths: string[];
}

export interface References {
  readonly files: number;
  /** Without the blocks of small files, which need no copies on the disks. */
  readonly blocks: Map<string, NeededBlock>;
  /** Those of the blocks that are the first of a file and short enough to have been a small file. */
  readonly mayBeInState: ReadonlySet<string>;
  readonly uploads: OpenUploads;
  /** Whether a hand-over has set the fence for writers. */
  readonly isFenced: boolean;
}

type Entries = Map<string, readonly [revision: number, value: StoredValue]>;

export class ReferenceReader {
  readonly #group: ServiceGroup;

  constructor(group: ServiceGroup) {
    this.#group = group;
  }

  /** All of them or an error, never a part. @throws CodedError ERR_COMPACTED if too much has changed meanwhile */
  async read(call: Call): Promise<References> {
    const entries: Entries = new Map();
    const [start] = await this.#ask<Position>(['position', 'kv', ''], call);
    for await (const { rows } of pagesOf((after) => this.#ask<Page<EntryRow>>(['list', '', after], call)))
      for (const [key, revision, value] of rows) entries.set(key, [revision, value]);
    const [end, revision] = await this.#ask<Position>(['position', 'kv', ''], call);
    await this.applyChanges(entries, start, end, call);
    return this.#referencesOf(entries, revision);
  }

  async applyChanges(entries: Entries, start: number, end: number, call: Call): Promise<void> {
    for (let position = start; position < end; ) {
      const { rows, through } = await this.#ask<ChangePage>(['changes', 'kv', '', position], call);
      for (const [at, key, revision, value] of rows) {
        if (at > end) break;
        if (value === undefined) entries.delete(key);
        else entries.set(key, [revision, value]);
      }
      position = through;
    }
  }

  async #referencesOf(entries: Entries, revision: number): Promise<References> {
    const blocks = new Map<string, NeededBlock>();
    const mayBeInState = new Set<string>();
    const marks: number[] = [];
    const takeBreak = breaksFor(this.#group.clock);
    const fence = entries.get(fenceKey);
    entries.delete(fenceKey);
    let files = 0;
    for (const [key, [written, value]] of entries) {
      if (key.startsWith(keyPrefix.upload)) {
        marks.push(written);
        continue;
      }
      const path = key.startsWith(keyPrefix.file) ? key.slice(keyPrefix.file.length) : undefined;
      if (path !== undefined) files += 1;
      const manifest = decodeManifest(value);
      const named = isSmallFile(manifest) ? [] : blocksOf(manifest);
      const [first] = named;
      if (first === undefined) await takeBreak();
      else if (first.size <= smallFileBytesMax) mayBeInState.add(first.name);
      for (const { name } of named) {
        const needed = blocks.get(name) ?? { replicas: 0, paths: [] };
        blocks.set(name, needed);
        needed.replicas = Math.max(needed.replicas, manifest.replicas);
        if (path !== undefined && needed.paths.at(-1) !== path) needed.paths.push(path);
        await takeBreak();
      }
    }
    return {
      files,
      blocks,
      mayBeInState,
      uploads: { revision, marks },
      isFenced: fence !== undefined && decodeFence(fence[1]) !== null,
    };
  }

  #ask<Answer>(query: Query, call: Call): Promise<Answer> {
    return call.step((options) => this.#group.query<Answer>(query, options));
  }
}
