// @module-tag slow
/** Handlers in real threads that read collections from a real disk. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { readStoredCluster } from '@quorate/cluster/maintenance/inspection/stored-cluster';
import { DurableActors } from '@quorate/services';
import { inspectStoredActors } from '@quorate/services/internal';
import { expect, test } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';
import { Children } from '../processes/child.ts';

const patient = { timeoutMs: 60_000 };
const ledger = new URL('./ledger.mjs', import.meta.url);
const log = { debug() {}, info() {}, warn() {}, error() {} };
type Methods = Record<'fill' | 'count' | 'readCarelessly', (actor: never, ...args: unknown[]) => unknown>;

async function open(cluster: Cluster) {
  return DurableActors.open<unknown, Methods>(
    cluster,
    'ledger',
    (await import(ledger.href)).default,
    patient,
  );
}

test.runIf(isTurnOf(1))(
  'a handler can read 10,000 keys one by one, and one that never stops reading is interrupted',
  async () => {
    await using cluster = await Cluster.start({
      nodes: 1,
      stateMachines: { ledger },
      storage: 'memory',
      log,
    });
    const ledgers = await open(cluster);
    await ledgers.at('a', patient).fill(9_000, 'row');
    expect(await ledgers.at('a', patient).count(10_000)).toBe(9_000);
    await expect(ledgers.at('a', patient).count(Number.POSITIVE_INFINITY)).rejects.toThrow('interrupted');
    expect(await ledgers.at('a', patient).readCarelessly(7)).toBe('row 7');
  },
);

test('the reads of a handler do not each wait for the other work of its node', async () => {
  const stall = new URL('./stall.mjs', import.meta.url);
  await using cluster = await Cluster.start({
    nodes: 1,
    stateMachines: { ledger, stall },
    storage: 'memory',
    log,
  });
  const { fill, count } = (await open(cluster)).at('a', patient);
  const definition = (await import(stall.href)).default;
  const stalls = await DurableActors.open<unknown, { hold(actor: never, ms: number): void }>(
    cluster,
    'stall',
    definition,
    patient,
  );
  await fill(1_000, 'row');
  let [holds, isOver] = [0, false];
  const holding = [0, 1, 2].map(async (at) => {
    // The pauses keep the calls in separate batches, so that the node always has one to apply.
    for (; !isOver; holds++) await sleep(3 * at).then(() => stalls.at('a', patient).hold(10));
  });
  expect(await count(1_000).finally(() => (isOver = true))).toBe(1_000);
  await Promise.all(holding);
  expect(holds).toBeLessThan(500);
});

const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());

/** A running node renames and removes files, so one that was listed may be gone. */
function holdsRow(path: string): boolean {
  try {
    return readFileSync(path).includes('precious 1000');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

/** The log has the text too, but not the file of pages before a save. */
const placeOfRow = (directory: string): string | undefined =>
  filesIn(directory).find((path) => !/\/(log|snapshots)\//.test(path) && holdsRow(path));

function damageRow(directory: string): void {
  const path = placeOfRow(directory) as string;
  const bytes = readFileSync(path);
  bytes.write('worthless', bytes.indexOf('precious 1000'));
  writeFileSync(path, bytes, { flag: 'r+' });
}

const startIn = (directory: string) =>
  Cluster.start({ nodes: 1, stateMachines: { ledger }, storage: { directory }, log });

/** Leaves a stopped directory whose file of pages holds a collection, and a backup of it. */
async function store(folder: string): Promise<[directory: string, backup: string]> {
  const [directory, backup] = [join(folder, 'data'), join(folder, 'backup')];
  await using cluster = await startIn(directory);
  const ledgers = await open(cluster);
  await ledgers.at('a', patient).fill(2_000, 'precious');
  for (let id = 0; placeOfRow(directory) === undefined; id++)
    await ledgers.at(`${id}`, patient).fill(1_000, 'x'.repeat(1_000));
  await cluster.backup(backup, patient);
  return [directory, backup];
}

test('a damaged page stops the replica, although the handler catches the error', async ({
  onTestFinished,
}) => {
  const [directory] = await store(new Children(onTestFinished).folder);
  await using cluster = await startIn(directory);
  const ledgers = await open(cluster);
  expect(await ledgers.at('a', patient).readCarelessly(1)).toBe('precious 1');
  damageRow(directory);
  await expect(ledgers.at('a', { timeoutMs: 2_000 }).readCarelessly(1_000)).rejects.toThrow();
  await expect
    .poll(async () => (await cluster.health()).problems.join(), { timeout: 60_000 })
    .toContain('damaged');
});

test('a stopped directory and a backup are not changed, and their pages are read only when needed', async ({
  onTestFinished,
}) => {
  for (const directory of await store(new Children(onTestFinished).folder)) {
    const changes = () => filesIn(directory).map((path) => [path, statSync(path).mtimeMs]);
    const before = changes();
    await inspectStoredActors(await readStoredCluster(directory), 'ledger', async (inspector) => {
      expect((await inspector.entries('a', 'rows', 1, true)).items).toEqual([
        { key: 1_999, value: 'precious 1999' },
      ]);
      expect(changes()).toEqual(before);
      // A copy in memory would hide this.
      damageRow(directory);
      await expect(inspector.entries('a', 'rows', 2_000, false)).rejects.toThrow('damaged');
      return {};
    });
  }
});
