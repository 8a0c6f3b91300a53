/** Answers what a handler thread asks about collections: from the writes in flight, and beneath them the tree. */
import type { StoredRows } from '../replicated/pages/collections.ts';
import type { Question } from '../thread/actor-collections.ts';
import { type Entry, LayeredRows, type Page, pageBytesMax, type Rows } from '../writes.ts';
import type { Draft } from './draft.ts';
import type { StoredCollections } from './proposer-state.ts';

/**
 * Entries are applied while handlers run. The draft keeps the writes that were in flight when it took the actor, so their
 * arrival changes no answer.
 * @param draftTag that of the draft's own entry
 * @throws if a page cannot be read
 */
export function answerQuestion(
  stored: StoredCollections,
  draft: Draft,
  draftTag: number,
  question: Question,
): unknown {
  const { 0: id, 1: name } = question;
  const drafted = draft.peek(id);
  let hasReadTree = false;
  const rows = LayeredRows.of(
    name,
    drafted.writes,
    rowsOf(() => {
      hasReadTree = true;
      return stored.rowsOf(name);
    }),
  );
  const answer = answerFrom(rows, question);
  const { tag } = stored;
  if (!hasReadTree || tag === drafted.rootTag || (tag >= drafted.branchTag && tag <= draftTag)) return answer;
  // An unexpected entry has changed the actor, so the turn cannot count, and its handler must not see rows that
  // contradict its state. The change that fails gets this proposer a place in the queue of `Contention`.
  if (!draft.isFull) draft.use(drafted);
  return undefined;
}

function answerFrom(rows: LayeredRows, question: Question): unknown {
  switch (question[2]) {
    case 'has':
      return rows.has(question[3]);
    case 'get':
      return rows.get(question[3]) ?? null;
    case 'sizeWith':
      return rows.sizeWith(question[3]);
    case 'page':
      return pageOf(rows.range(question[3], question[4], question[5]), question[6]);
  }
}

function pageOf(entries: Iterable<Entry>, limit: number): Page {
  const page: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    bytes += entry[0].length + entry[1].length;
    if (page.push(entry) >= limit || bytes >= pageBytesMax) return [page, true];
  }
  return [page, false];
}

function rowsOf(stored: () => StoredRows): Rows {
  return {
    has: (key) => stored().has(key),
    get: (key) => stored().get(key),
    page: (from, to, isReverse, limit) => stored().page(from, to, isReverse, limit, pageBytesMax),
    sizeWith(changes) {
      const rows = stored();
      let { size } = rows;
      for (const [key, isPresent] of changes) size += Number(isPresent) - Number(rows.has(key));
      return size;
    },
  };
}
