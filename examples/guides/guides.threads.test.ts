// @module-tag slow
// @module-tag nightly
/** The code of the guides prints what its comments say. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('a restored cluster has the keys and files of the backup, and higher tokens', async () => {
  expect(await runExample('guides/backups', temporaryDirectory())).toEqual([
    'backed up 3 groups, 0 nodes missing',
    'ship on Friday',
    'buy milk',
    'the next token is higher: true',
  ]);
});

test('reads of each kind see the command, and no change loses or doubles one', async () => {
  const directory = temporaryDirectory();
  const [reads, ...changes] = await runExample('guides/members', directory);
  // What c has by now may still be nothing.
  expect(reads).toMatch(/^reads: 1 1 1 1 [01]$/);
  expect(changes).toEqual([
    'as orders-worker-7: 2',
    'leader: b',
    'epoch 2: multi-paxos',
    'epoch 3: b c d e f',
    'epoch 4: c is back',
    'without its leader: 3',
  ]);
  const folders = readdirSync(directory).filter((name) => /^[a-f](\.|$)/.test(name));
  expect(folders.sort()).toEqual(['a', 'b', 'c', 'c.replaced-1', 'd', 'e', 'f']);
});

test('keys are listed, counted and watched, go with their lease, and change together', async () => {
  expect(await runExample('guides/keys')).toEqual([
    'Oslo',
    "users/ann { city: 'Oslo' }",
    'true',
    'visits: 3',
    'true',
    'log/05-01',
    '3 3',
    'put orders/1 paid',
    'put workers/7 { port: 8080 }',
    'delete workers/7 undefined',
    'account/ann 15',
    'account/bob 10',
  ]);
});

test('a lock guards a write, and the next in the queue leads', async () => {
  expect(await runExample('guides/locks')).toEqual([
    'invoice 1',
    'leader: worker 1',
    'leader: worker 2',
    'writing the report',
    'printing',
    'one of at most four downloads',
    'holding 2 locks',
    'account/ann 1 0',
    'account/bob 1 0',
    'both parties have arrived',
  ]);
});

test('address and sequencer end with the session of the primary', async () => {
  expect(await runExample('guides/locks-names')).toEqual([
    'https://10.0.0.7:8443',
    'true',
    'undefined false',
    'normal',
    'contents-changed read-only',
  ]);
});

test('files outlive a node, and the check says what they lack', async () => {
  const lines = await runExample('guides/files');
  expect(lines.slice(0, 5)).toEqual([
    "[ 'code', 'notes' ]",
    'final',
    'true',
    "[ 'may.txt' ]",
    'buy milk and bread',
  ]);
  // In the first moments of a new cluster, the small files may have gone to blocks too.
  expect(lines).toContain('/images/blank.raw lacks 1 of 3 copies');
});

test('a fifth node takes a fifth of the 192 copies, money moves between shards, and siblings merge', async () => {
  expect(await runExample('guides/scaling-keys')).toEqual([
    'copies on e: 38',
    'account/ann 15 in shard 22',
    'account/bob 10 in shard 30',
    "[ [ 'book' ], [ 'pen' ] ]",
    "[ [ 'book', 'pen' ] ]",
  ]);
});

test('a key has the same place in every process', async () => {
  expect(await runExample('guides/scaling-keys-hashing')).toEqual([
    'owner: b',
    'replicas: b c',
    'shard: 48',
    'cache: c',
  ]);
});

test('each command counts once under the faults of each seed', async () => {
  expect(await runExample('guides/simulation')).toEqual(
    [1, 2, 3].map((seed) => expect.stringMatching(`^seed ${seed}: 20 after [1-9]\\d* changes of leader$`)),
  );
});

test('a database and a state machine of the app have the results that the page shows', async () => {
  expect(await runExample('guides/sql')).toEqual([
    '[ { credit: 7 } ]',
    'Ann',
    'Bob',
    'a receipt for Ann',
    'true Ann',
  ]);
});

test('the words of all files are counted', async () => {
  expect(await runExample('guides/files-word-count')).toEqual(['to 4000', 'be 3000', 'or 1000']);
});

test('a named group continues, numbered groups are independent, and each node has its service actor', async () => {
  const directory = temporaryDirectory();
  const numbered = ['group 7: 7', 'group 7 runs multi-paxos', 'group 8 runs raft'];
  for (const visits of ['visits: 1', 'visits: 2'])
    expect(await runExample('guides/groups', directory)).toEqual([
      visits,
      ...numbered,
      'a has 1',
      'b has 1',
      'c has 1',
    ]);
});
