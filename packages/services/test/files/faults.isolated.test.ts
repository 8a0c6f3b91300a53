// @module-tag slow
/** Files under the faults that only the simulation can make, and while the members change. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { algorithms } from '@quorate/consensus/algorithm';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { askBlocks, type BlockMessage } from '../../src/files/block-message.ts';
import { blockActorName, type CheckProgress, Files } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { doesNothing } from '../contract/planting.ts';
import { range, tolerate } from '../contract/steps.ts';
import { chaos, patient } from '../contract/test-cluster.ts';
import { Hold } from '../intercept.ts';
import { blockBytes, blockNamesOf, contentOf, copiesOn, observed, untilExactly } from './files-cluster.ts';
import { runInSimulation, type SimulationOptions, seedsOr, withFiles } from './in-simulation.ts';

const content = contentOf('content', 12 * blockBytes);

describe('what was acknowledged survives a power failure of all nodes, and nothing torn has a name', () => {
  const run = (options: SimulationOptions) =>
    withFiles(async (files, cluster) => {
      const { simulated, nodes } = cluster;
      await files.writeFile('/file', content);
      const interrupted = files.writeFile('/next', contentOf('next', 40 * blockBytes));
      await simulated.sleep(5 * simulated.random.next());
      for (const node of nodes) await simulated.faults.crash(node);
      for (const node of nodes) await cluster.faults.restart(node);
      await interrupted;
      const copies = await copiesOn(cluster);
      assert(
        blockNamesOf(content).every((name) => copies.get(name) === 3),
        'a copy is gone or torn',
      );
      expect(await files.check()).toMatchObject({ damaged: 0, lacking: [] });
    }, options)();

  test.each(oneInCi([1, 2, 3]))('seed %i', (seed) => run({ seed }));

  test('red when the folder is not synced', () =>
    expect(run({ spoilDisk: (disk) => ({ ...disk, syncDirectory: async () => undefined }) })).rejects.toThrow(
      /gone or torn/,
    ));

  test('red when the block is not synced', () => {
    const spoilDisk: SimulationOptions['spoilDisk'] = (disk) => ({
      ...disk,
      open: async (...where) => ({ ...(await disk.open(...where)), datasync: async () => undefined }),
    });
    return expect(run({ spoilDisk })).rejects.toThrow(/gone or torn/);
  });
});

test('a write waits for a majority of its replicas, and fails when their disks are full', () =>
  runInSimulation({}, async ({ simulated }) => {
    await using files = await Files.open(simulated, { smallFileBytes: 0 });
    await files.writeFile('/file', 'old');
    const others = ['b', 'c', 'd'];
    for (const node of others) await simulated.faults.disk(node, { hang: ['rename'] });
    expect(await codeOf(files.writeFile('/file', 'new', { timeoutMs: 5_000 }))).toBe('ERR_ASK_TIMEOUT');
    for (const node of others)
      await simulated.faults.disk(node, { fail: { errno: 'ENOSPC', on: ['rename'] } });
    expect(await codeOf(files.writeFile('/file', 'newer'))).toBe('ERR_DISK_FULL');
    expect(await files.readFile('/file', 'utf8')).toBe('old');
  }));

test(
  'a node that hangs delays a file once, and one that is full is passed over',
  withFiles(async (files, cluster) => {
    const { faults, clock } = cluster.simulated;
    const large = contentOf('large', 60 * blockBytes);
    await faults.disk('d', { hang: ['rename'] });
    const beganMs = clock.nowMs();
    await files.writeFile('/file', large);
    expect(clock.nowMs() - beganMs).toBeLessThan(3_000);
    await faults.disk('d', { fail: { errno: 'ENOSPC', on: ['rename'] } });
    await files.writeFile('/other', content);
    expect(await files.check()).toMatchObject({ lacking: [], excess: 0 });
    await faults.heal();
    await untilExactly(cluster, [large, content]);
  }),
);

test('with too few nodes the check says which blocks of which files lack how many', () =>
  runInSimulation({ nodes: 1 }, async ({ simulated }) => {
    await using files = await Files.open(simulated, { smallFileBytes: 0 });
    for (const path of ['/one', '/two']) await files.writeFile(path, 'text');
    const [block] = blockNamesOf(Buffer.from('text'));
    expect((await files.check()).lacking).toEqual([
      { block, copies: 1, missing: 2, paths: ['/one', '/two'] },
    ]);
  }));

test(
  'a check reports its progress, and repairs only if it may',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', content);
    const [block = ''] = (await cluster.blocksOf('a')).keys();
    await cluster.rot('a', block);
    const lacking = [{ block, copies: 2, missing: 1, paths: ['/file'] }];
    expect(await files.check({ repair: false })).toMatchObject({
      files: 1,
      blocks: 12,
      lacking,
      damaged: 1,
      copied: 0,
    });
    const progress: CheckProgress[] = [];
    expect(await files.check({ onProgress: (step) => progress.push(step) })).toMatchObject({
      lacking: [],
      copied: 1,
    });
    expect(progress.slice(-2)).toEqual([
      { phase: 'verify', done: 36, total: 36 },
      { phase: 'repair', done: 1, total: 1 },
    ]);
  }),
);

test('rot in a block that nobody reads is mended', () =>
  runInSimulation({}, async (cluster) => {
    await using files = await Files.open(cluster.simulated, { blockBytes, scrubEveryMs: 20_000 });
    await files.writeFile('/file', content);
    for (const block of (await cluster.blocksOf('c')).keys()) await cluster.rot('c', block);
    await untilExactly(cluster, [content]);
  }));

test(
  'a node that is away for a short time causes no copies',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', content);
    const before = await copiesOn(cluster, ['a', 'c', 'd']);
    await cluster.faults.kill('b');
    await cluster.simulated.sleep(25_000);
    expect(await files.check()).toMatchObject({ unreachable: ['b'], copied: 0 });
    expect(await copiesOn(cluster, ['a', 'c', 'd'])).toEqual(before);
  }),
);

test.for(oneInCi(algorithms, 1))(
  '%s: blocks follow when a node is replaced, joins or is removed',
  (algorithm) =>
    withFiles(
      async (files, cluster) => {
        const { simulated } = cluster;
        await files.writeFile('/file', content);
        await simulated.replace('b', patient);
        await untilExactly(cluster, [content]);
        for (const members of ['abcde', 'acde', 'ade']) {
          await simulated.reconfigure({ members: [...members] }, patient);
          await simulated.sleep(10_000);
          await untilExactly(cluster, [content], [...members]);
          expect((await cluster.blocksOf('e')).size).toBeGreaterThan(0);
        }
        expect(await files.readFile('/file')).toEqual(content);
      },
      { algorithm },
    )(),
);

test(
  'a writer that stood still beyond its lease cannot name its blocks',
  withFiles(async (files, { simulated }) => {
    await using writer = await Files.open(simulated.addClient('writer'), { blockBytes });
    const hold = new Hold();
    const source = async function* (): AsyncGenerator<Buffer> {
      yield content;
      await simulated.sleep(1_000);
      await hold.pass();
    };
    const outcome = codeOf(writer.writeFile('/file', source()));
    await hold.reached;
    await simulated.faults.pause('writer');
    await simulated.sleep(20_000);
    hold.release();
    await simulated.faults.resume('writer');
    expect(await outcome).toBe('ERR_LEASE_EXPIRED');
    expect(await files.check()).toMatchObject({ files: 0, excess: 0 });
  }),
);

test(
  'a file of one block that is replaced and swept during its read is read anew',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', 'old');
    const hold = new Hold();
    const client = observed(cluster.addClient(), { beforeAsk: ({ type }) => type === 'get' && hold.pass() });
    await using reader = await Files.open(client);
    const read = reader.readFile('/file', 'utf8');
    await hold.reached;
    await files.writeFile('/file', 'new');
    await files.check();
    hold.release();
    expect(await read).toBe('new');
  }),
);

describe('a sweep with more than a page of manifests', () => {
  const run = (betweenPages: (files: Files) => Promise<unknown>, path: string) =>
    runInSimulation({}, async (cluster) => {
      await using files = await Files.open(cluster.simulated, { blockBytes });
      await Promise.all(range(1_000).map((at) => files.writeFile(`/many/${at}`, '')));
      await files.writeFile('/z', content);
      await files.check();
      let pages = 0;
      const client = observed(cluster.addClient(), {
        before: ([kind]) => kind === 'list' && ++pages === 2 && betweenPages(files),
      });
      await using sweeper = await Files.open(client);
      await sweeper.check().catch((error) => assert.equal(error.message, 'no second page'));
      assert(pages >= 2);
      expect(await files.readFile(path)).toEqual(content);
    });
  const renames = () => run((files) => files.rename('/z', '/a'), '/a');

  test('removes nothing if it cannot read all', () =>
    run(() => Promise.reject(new Error('no second page')), '/z'));

  test('sees a file that is renamed into a page that it has read', renames);

  test('red when the pages are taken for one moment', async () => {
    await takeOut([doesNothing('services/src/files/repair/references.ts#ReferenceReader#applyChanges')]);
    await expect(renames().finally(putAllBack)).rejects.toThrow(/no node returned an intact copy/);
  });
});

test('a node refuses the removals of an earlier round or life, and blocks that are not what they are called', () =>
  runInSimulation({}, async ({ simulated, faults }) => {
    const actors = await simulated.spawn<BlockMessage>(blockActorName, new URL('simulated:blocks'));
    const ask = <Message extends BlockMessage>(message: Message) => askBlocks(actors, 'a', message, patient);
    const removeAs = (token: number, life: string) =>
      codeOf(ask({ type: 'remove', round: { token, life }, uploads: { revision: 1, marks: [] }, names: [] }));
    await simulated.sleep(1_000);
    const life = await ask({ type: 'begin', token: 1 });
    await ask({ type: 'begin', token: 2 });
    expect([await removeAs(1, life), await removeAs(2, life)]).toEqual(['ERR_LEASE_EXPIRED', undefined]);
    await faults.restart('a');
    await ask({ type: 'begin', token: 2 });
    expect(await removeAs(2, life)).toBe('ERR_LEASE_EXPIRED');
    for (const name of ['0'.repeat(64), 'no name'])
      expect(await codeOf(ask({ type: 'put', name, bytes: content, mark: 1 }))).toBe('ERR_FRAME_INVALID');
  }));

describe.each(oneInCi(algorithms, 1))('%s', (algorithm) => {
  // In seed 3 of Multi-Paxos the faults hold up a round, which must not make the pause before the next one longer.
  test.each(seedsOr(3))(
    'under the faults of seed %i no file is lost or mixed, and no garbage stays',
    (seed) =>
      runInSimulation({ algorithm, seed, ...chaos, virtualMsMax: 3_600_000 }, async (cluster) => {
        const { simulated } = cluster;
        // Few versions, so that blocks become garbage and are needed again.
        const versions = range(4).map((at) => contentOf('same start', (1 + 2 * at) * blockBytes + at));
        const open = () => Files.open(cluster.addClient(), { blockBytes, lostAfterMs: 1_000, ...patient });
        const clients = await Promise.all([open(), open()]);
        const work = async (files: Files, at: number): Promise<Buffer> => {
          let acknowledged = Buffer.alloc(0);
          for (let step = 0; step < 8; step++) {
            const version = versions[simulated.random.below(versions.length)] as Buffer<ArrayBuffer>;
            while (
              (await files
                .writeFile(`/${at}`, version)
                .catch(tolerate('ERR_LEASE_EXPIRED'))
                .catch(tolerate('ERR_OUTCOME_UNKNOWN'))) === undefined
            );
            acknowledged = version;
            await simulated.sleep(2_000 * simulated.random.next());
            // Its replicas may be out of reach for now; the end shows that nothing was lost.
            const read = await buffer(files.createReadStream(`/${at}`)).catch((error) => {
              assert(error.details?.unreachable?.length > 0 || error.code === 'ERR_LEASE_EXPIRED', error);
            });
            assert(read?.equals(version) ?? true, 'other bytes were read than written');
          }
          return acknowledged;
        };
        const last = await Promise.all(clients.map(work));
        await simulated.faults.stop();
        await simulated.sleep(30_000);
        await untilExactly(cluster, last);
      }),
  );
});
