// @module-tag slow
/**
 * A member whose data is damaged beyond repair refuses to start. The others continue, and `replace` readmits it.
 */
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  algorithms,
  countsOf,
  freshIds,
  leaderOf,
  nodeIs,
  outcomeOf,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };
const fill = new Uint8Array(300);

/** The files below a folder whose names end so, with their paths. */
function filesOf(folder: string, ending: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith(ending)).map((name) => join(folder, name));
}

/** Flips one bit of a record that holds `id`. */
function rotRecord(folder: string, id: string): void {
  const path = filesOf(folder, '.log').find((segment) => readFileSync(segment).includes(id));
  if (path === undefined) throw new Error(`no segment of ${folder} holds ${id}`);
  const bytes = readFileSync(path);
  const at = bytes.indexOf(id);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
  writeFileSync(path, bytes);
}

/** Truncates snapshots, the newest first: all of them, or so many. */
function rotSnapshots(folder: string, count = Number.POSITIVE_INFINITY): void {
  const indexIn = (path: string): number => Number(path.split('-').at(-2));
  const paths = filesOf(folder, '.qsnap').sort((one, other) => indexIn(other) - indexIn(one));
  expect(paths.length).toBeGreaterThan(1);
  for (const path of paths.slice(0, count)) truncateSync(path, Math.floor(readFileSync(path).byteLength / 2));
}

describe.each(algorithms)('%s', (algorithm) => {
  test.each([
    ['one bit of an acknowledged record', 10_000_000, rotRecord],
    ['its snapshots', 16_384, (folder: string) => rotSnapshots(folder)],
  ] as const)(
    'scenario 36 and 37: a member that has lost %s is refused, and votes again once it is replaced',
    async (_, snapshotEveryBytes, rot) => {
      const directory = temporaryDirectory();
      const options = { algorithm, nodes: 3, storage: { directory }, snapshotEveryBytes };
      const ids = freshIds(300);
      const first = await startLedger(options);
      await withOutstanding(ids.slice(0, 200), 4, (id) => first.propose({ id, fill }, patient));
      const { commitIndex } = first.status().nodes[await leaderOf(first)] ?? { commitIndex: 0 };
      await nodeIs(first, 'b', ({ appliedIndex }) => appliedIndex >= commitIndex);
      await first.stop();
      rot(join(directory, 'b'), ids[20] as string);

      const cluster = await startLedger(options);
      expect(cluster.status().nodes['b']).toMatchObject({
        role: 'failed',
        failure: { code: 'ERR_LOG_CORRUPT' },
      });
      await withOutstanding(ids.slice(200, 250), 4, (id) => cluster.propose({ id, fill }, patient));
      expect(await cluster.replace('b', patient)).toBe(2);
      // Its old data is kept for inspection.
      expect(readdirSync(directory)).toContain('b.replaced-1');
      // With another node down, b has to have a vote and every acknowledged command, or nothing can be committed.
      await cluster.faults.kill('c');
      await withOutstanding(ids.slice(250), 4, (id) => cluster.propose({ id, fill }, patient));
      expect(await countsOf(cluster)).toEqual(new Map(ids.map((id) => [id, 1])));
    },
  );

  test('scenario 36: members whose newest snapshots are damaged start with the ones before and their logs', async () => {
    const directory = temporaryDirectory();
    const options = { algorithm, nodes: 3, storage: { directory }, snapshotEveryBytes: 16_384 };
    const ids = freshIds(220);
    const first = await startLedger(options);
    await withOutstanding(ids.slice(0, 200), 4, (id) => first.propose({ id, fill }, patient));
    const { commitIndex } = first.status().nodes[await leaderOf(first)] ?? { commitIndex: 0 };
    for (const node of ['b', 'c'])
      await nodeIs(first, node, ({ appliedIndex }) => appliedIndex >= commitIndex);
    await first.stop();
    for (const node of ['b', 'c']) rotSnapshots(join(directory, node), 1);

    const cluster = await startLedger(options);
    await cluster.faults.kill('a');
    await withOutstanding(ids.slice(200), 4, (id) => cluster.propose({ id, fill }, patient));
    expect(await countsOf(cluster)).toEqual(new Map(ids.map((id) => [id, 1])));
  });

  test('scenario 38: all members have lost a record, each another one: the start is refused, and nothing changes', async () => {
    const directory = temporaryDirectory();
    const options = { algorithm, nodes: 3, storage: { directory } };
    const ids = freshIds(30);
    const first = await startLedger(options);
    for (const id of ids) await first.propose(id, patient);
    const { commitIndex } = first.status().nodes[await leaderOf(first)] ?? { commitIndex: 0 };
    for (const node of ['a', 'b', 'c']) {
      await nodeIs(first, node, ({ appliedIndex }) => appliedIndex >= commitIndex);
    }
    await first.stop();
    const nodes = ['a', 'b', 'c'];
    for (const [at, node] of nodes.entries()) rotRecord(join(directory, node), ids[8 * at + 4] as string);
    const images = () =>
      nodes.flatMap((node) => filesOf(join(directory, node), '.log').map((path) => readFileSync(path)));
    const before = images();
    for (let time = 0; time < 2; time++)
      expect(await outcomeOf(startLedger(options))).toBe('ERR_LOG_CORRUPT');
    expect(images().every((image, at) => image.equals(before[at] as Buffer))).toBe(true);
  });
});

test('a former member with damaged data is refused with advice that lets it join', async () => {
  const directory = temporaryDirectory();
  const cluster = await startLedger({ nodes: 3, storage: { directory } });
  const ids = freshIds(30);
  await withOutstanding(ids, 1, (id) => cluster.propose({ id, fill }, patient));
  const { commitIndex } = cluster.status().nodes[await leaderOf(cluster)] ?? { commitIndex: 0 };
  await nodeIs(cluster, 'c', ({ appliedIndex }) => appliedIndex >= commitIndex);
  await cluster.reconfigure({ members: ['a', 'b'] }, patient);
  rotRecord(join(directory, 'c'), ids[2] as string);
  const addAgain = () => cluster.reconfigure({ members: ['a', 'b', 'c'] }, patient);
  await expect(addAgain()).rejects.toMatchObject({
    code: 'ERR_LOG_CORRUPT',
    message: expect.stringContaining('move its folder away'),
  });
  rmSync(join(directory, 'c'), { recursive: true });
  expect(await addAgain()).toBe(3);
});
