/** Where a watch stands: one position for each of its shards. Apps store its text, so every later version reads it. */
import { invalid } from '../format/limits.ts';

export interface Cursor {
  /** Its text begins with this: the number of the shard and a colon, if only one of several is watched. */
  readonly label: string;
  readonly positions: readonly number[];
  /** While the current entries are being delivered: the revisions at `positions`, and the last key so far. */
  readonly listing: { readonly revisions: readonly number[]; readonly after: string | null } | undefined;
}

const numbers = String.raw`\d{1,16}(?:-\d{1,16}){0,255}`;
const cursorPattern = new RegExp(String.raw`^(${numbers})(?:\.(${numbers})\.([\w-]{1,1400}))?$`);

export function refuseCursor(text: unknown): never {
  throw invalid('from', text, 'the cursor of a change from a watch of the same prefix in this store');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function parseCursor(text: unknown, label: string, shards: number): Cursor {
  const [, positions, revisions, key] =
    (typeof text === 'string' && text.startsWith(label) && cursorPattern.exec(text.slice(label.length))) ||
    refuseCursor(text);
  const oneForEach = (joined = ''): number[] => {
    const parts = joined.split('-').map(Number);
    return parts.length === shards ? parts : refuseCursor(text);
  };
  const listing =
    key === undefined
      ? undefined
      : { revisions: oneForEach(revisions), after: Buffer.from(key, 'base64url').toString() };
  return { label, positions: oneForEach(positions), listing };
}

export function cursorAt(positions: readonly number[]): string {
  return positions.join('-');
}

/** The cursors of current entries, by their key. */
export function listingCursors(
  positions: readonly number[],
  revisions: readonly number[],
): (key: string) => string {
  const start = `${cursorAt(positions)}.${revisions.join('-')}.`;
  return (key) => start + Buffer.from(key).toString('base64url');
}

/** The cursors of the changes in the shard at `place`, by their position. They share the text for the other shards. */
export function changeCursors(positions: readonly number[], place: number): (position: number) => string {
  const before = [...positions.slice(0, place), ''].join('-');
  const after = ['', ...positions.slice(place + 1)].join('-');
  return (position) => before + position + after;
}
