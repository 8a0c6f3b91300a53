// @module-tag slow
/**
 * A member whose data is damaged beyond repair refuses to start. The others continue, and `replace` readmits it.
 */
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import {
  algorithms,
  countsOf,
  freshIds,
  leaderOf,
  nodeIs,
  outcomeOf,
  preparedDirectory,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };
const nodes = ['a', 'b', 'c'];
const fill = new Uint8Array(300);

/** The files below a folder whose names end so, with their paths. */
function filesOf(folder: string, ending: string): string[] {
  return platform.files.below(folder).filter((path) => path.endsWith(ending));
}

/** Flips one bit of a record that holds `id`. */
async function rotRecord(folder: string, id: string): Promise<void> {
  const path = filesOf(folder, '.log').find((segment) => platform.files.read(segment).includes(id));
  if (path === undefined) throw new Error(`no segment of ${folder} holds ${id}`);
  const bytes = platform.files.read(path);
  const at = bytes.indexOf(id);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
  await platform.files.write(path, bytes);
}

/** Truncates snapshots, the newest first: all of them, or so many. */
async function rotSnapshots(folder: string, count = Number.POSITIVE_INFINITY): Promise<void> {
  const indexIn = (path: string): number => Number(path.split('-').at(-2));
  const paths = filesOf(folder, '.qsnap').sort((one, other) => indexIn(other) - indexIn(one));
  expect(paths.length).toBeGreaterThan(1);
  for (const path of paths.slice(0, count)) {
    const bytes = platform.files.read(path);
    await platform.files.write(path, bytes.subarray(0, Math.floor(bytes.byteLength / 2)));
  }
}

describe.each(algorithms)('%s', (algorithm) => {
  /** The directory of a stopped cluster in which every node has applied `count` commands. */
  function history(count: number, outstanding: number, snapshotEveryBytes: number) {
    const ids = freshIds(count);
    const optionsFor = (directory: string) => ({ algorithm, storage: { directory }, snapshotEveryBytes });
    const copy = preparedDirectory(async (directory) => {
      const first = await startLedger(optionsFor(directory));
      await withOutstanding(ids, outstanding, (id) => first.propose({ id, fill }, patient));
      const { commitIndex } = first.status().nodes[await leaderOf(first)] ?? { commitIndex: 0 };
      for (const node of nodes) await nodeIs(first, node, ({ appliedIndex }) => appliedIndex >= commitIndex);
      await first.stop();
    });
    return async () => {
      const directory = await copy();
      return { directory, ids, options: optionsFor(directory) };
    };
  }
  const inTheLog = history(30, 1, 10_000_000);
  const inSnapshots = history(200, 4, 16_384);

  test.each([
    ['one bit of an acknowledged record', inTheLog, rotRecord],
    ['its snapshots', inSnapshots, (folder: string) => rotSnapshots(folder)],
  ] as const)(
    'scenario 36 and 37: a member that has lost %s is refused, and votes again once it is replaced',
    { realInCi: algorithm === 'raft' },
    async (_, stored, rot) => {
      const { directory, ids, options } = await stored();
      const later = freshIds(16);
      await rot(join(directory, 'b'), ids[20] as string);

      const cluster = await startLedger(options);
      expect(cluster.status().nodes['b']).toMatchObject({
        role: 'failed',
        failure: { code: 'ERR_LOG_CORRUPT' },
      });
      await withOutstanding(later.slice(0, 8), 4, (id) => cluster.propose({ id, fill }, patient));
      expect(await cluster.replace('b', patient)).toBe(2);
      // Its old data is kept for inspection.
      expect(await platform.files.list(directory)).toContain('b.replaced-1');
      // With another node down, b has to have a vote and every acknowledged command, or nothing can be committed.
      await cluster.faults.kill('c');
      await withOutstanding(later.slice(8), 4, (id) => cluster.propose({ id, fill }, patient));
      expect(await countsOf(cluster)).toEqual(new Map([...ids, ...later].map((id) => [id, 1])));
    },
  );

  test('scenario 36: members whose newest snapshots are damaged start with the ones before and their logs', async () => {
    const { directory, ids, options } = await inSnapshots();
    const later = freshIds(8);
    for (const node of ['b', 'c']) await rotSnapshots(join(directory, node), 1);

    const cluster = await startLedger(options);
    await cluster.faults.kill('a');
    await withOutstanding(later, 4, (id) => cluster.propose({ id, fill }, patient));
    expect(await countsOf(cluster)).toEqual(new Map([...ids, ...later].map((id) => [id, 1])));
  });

  test('scenario 38: all members have lost a record, each another one: the start is refused, and nothing changes', async () => {
    const { directory, ids, options } = await inTheLog();
    for (const [at, node] of nodes.entries())
      await rotRecord(join(directory, node), ids[8 * at + 4] as string);
    const images = () =>
      nodes.flatMap((node) =>
        filesOf(join(directory, node), '.log').map((path) => platform.files.read(path)),
      );
    const before = images();
    for (let time = 0; time < 2; time++)
      expect(await outcomeOf(startLedger(options))).toBe('ERR_LOG_CORRUPT');
    expect(images().every((image, at) => image.equals(before[at] as Buffer))).toBe(true);
  });
});

test('a former member with damaged data is refused with advice that lets it join', async () => {
  const directory = temporaryDirectory();
  const cluster = await startLedger({ nodes: 3, storage: { directory } });
  const ids = freshIds(10);
  await withOutstanding(ids, 1, (id) => cluster.propose({ id, fill }, patient));
  const { commitIndex } = cluster.status().nodes[await leaderOf(cluster)] ?? { commitIndex: 0 };
  await nodeIs(cluster, 'c', ({ appliedIndex }) => appliedIndex >= commitIndex);
  await cluster.reconfigure({ members: ['a', 'b'] }, patient);
  await rotRecord(join(directory, 'c'), ids[2] as string);
  const addAgain = () => cluster.reconfigure({ members: ['a', 'b', 'c'] }, patient);
  await expect(addAgain()).rejects.toMatchObject({
    code: 'ERR_LOG_CORRUPT',
    message: expect.stringContaining('move its folder away'),
  });
  await platform.files.remove(join(directory, 'c'));
  expect(await addAgain()).toBe(3);
});
