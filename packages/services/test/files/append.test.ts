// @module-tag slow
/** An append that is acknowledged keeps its own bytes, and endangers none that the file had. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Files } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { blockNamesOf, contentOf, copiesOn, eventually, observed } from './files-cluster.ts';
import { runInSimulation, seedsOr, withFiles } from './in-simulation.ts';

test(
  'an append that expects no file is refused, also if the file that it has met goes at once',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', 'old');
    const client = observed(cluster.addClient(), {
      before: ([kind]) => kind === commandKind.commit && files.rm('/file'),
    });
    await using other = await Files.open(client, { smallFileBytes: 0 });
    const code = await codeOf(other.appendFile('/file', 'added', { ifRevision: 0 }));
    expect([code, await files.readFile('/file', 'utf8')]).toEqual(['ERR_CONFLICT', 'old']);
  }),
);

test(
  'a last block that is written anew has the replicas of its file, whoever appends',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', 'old');
    await using other = await Files.open(cluster.addClient(), { replicas: 1 });
    await other.appendFile('/file', ' and new');
    const [block = ''] = blockNamesOf(Buffer.from('old and new'));
    expect((await copiesOn(cluster)).get(block)).toBe(3);
  }),
);

test(
  'an append is retried when the file is created and renamed away between its steps',
  withFiles(async (files, cluster) => {
    let commits = 0;
    const client = observed(cluster.addClient(), {
      async before([kind]) {
        if (kind === commandKind.commit && ++commits === 1) await files.writeFile('/log', 'first');
        if (kind === 'get' && commits === 1) await files.rename('/log', '/rotated');
      },
    });
    await using other = await Files.open(client, { smallFileBytes: 0 });
    await other.appendFile('/log', 'second');
    expect([await files.readFile('/rotated', 'utf8'), await files.readFile('/log', 'utf8')]).toEqual([
      'first',
      'second',
    ]);
  }),
);

test('short appends to a long block send few bytes, and its pieces are read without a lease', () =>
  runInSimulation({ nodes: 1 }, async (cluster) => {
    let [sentBytes, commands] = [0, 0];
    const client = observed(cluster.addClient(), {
      before: ([kind]) => (commands += typeof kind === 'number' ? 1 : 0),
      beforeAsk: (message) => (sentBytes += 'bytes' in message ? message.bytes.length : 0),
    });
    await using files = await Files.open(client, { replicas: 1 });
    const parts = [500_000, 200_000, 80_000, 30_000].map((size) => contentOf('start', size));
    for (const part of parts) await files.appendFile('/log', part);
    const lines = range(20).map((at) => contentOf(`${at}`, 200));
    sentBytes = 0;
    for (const line of lines) await files.appendFile('/log', line);
    expect(sentBytes).toBe((200 * (20 * 21)) / 2);
    expect((await files.check()).blocks).toBe(5);
    await cluster.simulated.sleep(30_000);
    commands = 0;
    expect((await files.readFile('/log')).equals(Buffer.concat([...parts, ...lines]))).toBe(true);
    expect(commands).toBe(0);
  }));

test.each([
  ['fits into a block', 2 ** 16],
  ['has blocks of its own', 2 ** 18],
])('the pieces of a block become one before an addition that %s follows them', (_, size) =>
  runInSimulation({ nodes: 1 }, async (cluster) => {
    await using files = await Files.open(cluster.simulated, { blockBytes: 2 ** 17, replicas: 1 });
    const parts = [70_000, 20_000, 100, size].map((bytes) => contentOf('part', bytes));
    const counts: number[] = [];
    for (const part of parts) {
      await files.appendFile('/log', part);
      counts.push((await files.check()).blocks);
    }
    expect(counts).toEqual([1, 2, 3, 1 + Math.ceil(size / 2 ** 17)]);
    expect((await files.readFile('/log')).equals(Buffer.concat(parts))).toBe(true);
  }),
);

test.each(seedsOr(1))('pieces are joined safely beside appenders, readers and crashes, seed %i', (seed) =>
  runInSimulation({ seed }, async (cluster) => {
    const options = { blockBytes: 2 ** 17, smallFileBytes: 0 };
    const patient = { timeoutMs: 60_000 };
    const lineOf = (name: string): string => `${name} `.padEnd(5_999, name).concat('\n');
    const linesIn = (text: string): string[] => text.match(/.*\n/g) ?? [];
    const open = () => Files.open(cluster.addClient(), options);
    await using reader = await open();
    await reader.writeFile('/log', '');
    const acknowledged: string[] = [];

    // This client dies when it has stored the joined block, and the manifest still names the pieces.
    const dying = cluster.addClient();
    const appendUntilDeath = () =>
      new Promise<void>((resolve, reject) => {
        const before = ([kind]: readonly unknown[]) =>
          kind === commandKind.commit && dying.kill().then(() => new Promise(() => resolve()));
        Files.open(observed(dying, { before }), options)
          .then((files) => files.appendFile('/log', 'lost'.repeat(15_000)))
          .catch(reject);
      });
    const append = async (name: string): Promise<void> => {
      await using files = await open();
      for (const at of range(16)) {
        await files.appendFile('/log', lineOf(`${name}${at}`), patient);
        acknowledged.push(lineOf(`${name}${at}`));
        if (acknowledged.length === 7) await appendUntilDeath();
      }
    };
    const crash = async (): Promise<void> => {
      for (const [at, node] of cluster.nodes.slice(0, 2).entries()) {
        while (acknowledged.length < 10 * (at + 1)) await cluster.simulated.sleep(1);
        await cluster.faults.kill(node);
        await cluster.faults.restart(node);
      }
    };
    let text = '';
    const read = async (): Promise<void> => {
      while (linesIn(text).length < 32) {
        const known = acknowledged.length;
        const later = await reader.readFile('/log', { encoding: 'utf8', ...patient });
        expect(later.startsWith(text), 'what was read before has changed').toBe(true);
        expect(linesIn(later).length).toBeGreaterThanOrEqual(known);
        text = later;
        await cluster.simulated.sleep(20);
      }
    };
    await Promise.all([append('a'), append('b'), crash(), read()]);

    expect(linesIn(text).sort().join('') === acknowledged.sort().join(''), 'a line is wrong').toBe(true);
    expect(text).toHaveLength(32 * 6_000);
    const { blocks } = await reader.check();
    const isClean = async (): Promise<boolean> => {
      const copies = [...(await copiesOn(cluster)).values()];
      return copies.length === blocks && copies.every((count) => count === 3);
    };
    await eventually(cluster.clock, 'former pieces remain, or copies are missing', isClean, 120_000);
    expect((await reader.readFile('/log', 'utf8')) === text).toBe(true);
  }),
);
