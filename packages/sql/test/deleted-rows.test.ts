/** What an image, and so a backup, keeps of deleted rows. */
import { expect, test } from 'vitest';
import { EntryBudget } from '../src/entry-budget.ts';
import { replicaWith, withRows } from './replica.ts';

function replicaAt(level: number) {
  const replica = replicaWith('create table t (id integer primary key, text)');
  replica.state.pages.marks = { ...replica.state.pages.marks, level };
  return replica;
}

async function imageOf({ machine }: ReturnType<typeof replicaWith>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot() as AsyncIterable<Uint8Array>) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks).toString('latin1');
}

test.each([
  [5, true],
  [6, false],
])('at level %i, that a row remains in a page with others is %s', async (level, remains) => {
  const replica = replicaAt(level);
  replica.run("insert into t (text) values ('first'), ('erased'), ('kept')");
  replica.run('delete from t where id = 2');
  const image = await imageOf(replica);
  expect([image.includes('erased'), image.includes('kept')]).toEqual([remains, true]);
});

test('free pages are blank in an image, and a replica that restores it can use them', async () => {
  const [replica, copy] = [replicaAt(6), replicaWith()];
  // These are more pages than one trunk of the freelist names.
  const fill = (word: string) =>
    `${withRows(300)} insert into t (text) select replace(hex(zeroblob(3000)), '00', '${word}') from n`;
  replica.run(fill('erased'));
  replica.run('delete from t');
  expect((await imageOf(replica)).includes('erased')).toBe(false);
  await copy.machine.restore(replica.machine.snapshot());
  copy.run(fill('stored'));
  expect([copy.rows('pragma integrity_check'), copy.state.pages.count]).toEqual([
    [['ok']],
    replica.state.pages.count,
  ]);
});

test('the pages that a DROP frees do not count as changed', () => {
  const { run, state } = replicaAt(6);
  run('insert into t (text) values (randomblob(1000000))');
  const entry = new EntryBudget();
  state.pages.budget = entry;
  run('drop table t');
  expect(entry.pages.size).toBeLessThan(10);
});
