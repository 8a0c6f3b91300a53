// @module-tag slow
/** An abandoned stream holds nothing forever and keeps no garbage of other files, while a slow one keeps working. */
import { once } from 'node:events';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { filesGroupName } from '../../src/files/needed-blocks.ts';
import { commandKind } from '../../src/format/message.ts';
import { Files } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { Hold } from '../intercept.ts';
import { blockBytes, contentOf, observed, untilExactly } from './files-cluster.ts';
import { runInSimulation, withFiles } from './in-simulation.ts';

const content = contentOf('content', 40 * blockBytes);
const [head, rest] = [content.subarray(0, 2 * blockBytes), content.subarray(2 * blockBytes)];
const garbage = contentOf('garbage', 3 * blockBytes);

/** Takes one chunk and no more, like a client that has stopped reading. */
const stalledClient = (): Writable => new Writable({ highWaterMark: 1, write: () => undefined });

test.for(['share its lease', 'lose their marks in a restart'])(
  'an open upload keeps only its own blocks when those of other files %s',
  (variant) =>
    withFiles(async (files, cluster) => {
      const upload = files.createWriteStream('/file');
      upload.write(head);
      await files.writeFile('/other', garbage);
      if (variant.includes('restart')) for (const node of cluster.nodes) await cluster.faults.restart(node);
      await files.rm('/other');
      await untilExactly(cluster, [head]);
      await finished(upload.end(rest));
      expect(await files.readFile('/file')).toEqual(content);
      await files.rm('/file');
      expect(await files.check()).toMatchObject({ blocks: 0, excess: 0 });
    })(),
);

test(
  'a block that is in flight when a checkpoint is due stays protected',
  withFiles(async (files, cluster) => {
    // A node removes nothing while a mark from before its first round is open.
    await files.check();
    const hold = new Hold();
    let puts = 0;
    const client = observed(cluster.addClient(), {
      // Two nodes have the block, and the upload waits a second for the third.
      beforeAsk: ({ type }) => type === 'put' && ++puts === 6 && hold.pass(),
    });
    await using writer = await Files.open(client, { blockBytes });
    const upload = writer.createWriteStream('/file');
    upload.write(head.subarray(0, blockBytes));
    await cluster.simulated.sleep(4_700);
    upload.write(head.subarray(blockBytes));
    await cluster.simulated.sleep(500);
    expect(await files.check()).toMatchObject({ removed: 0 });
    hold.release();
    await finished(upload.end());
    expect(await files.readFile('/file')).toEqual(head);
  }),
);

test(
  'a checkpoint whose answer is lost is applied once, and the upload continues',
  withFiles(async (files, cluster) => {
    const group = await ServiceGroup.open(cluster.simulated, filesGroupName, {});
    let commits = 0;
    const client = observed(cluster.addClient(), {
      async before(command) {
        if (command[0] !== commandKind.commit || ++commits > 1) return;
        await group.propose(command, {});
        throw new CodedError('ERR_OUTCOME_UNKNOWN', 'the answer was lost', {});
      },
    });
    await using writer = await Files.open(client, { blockBytes });
    const upload = writer.createWriteStream('/file');
    const written = finished(upload);
    upload.write(head);
    await cluster.simulated.sleep(11_000);
    upload.end(garbage);
    await written;
    expect([commits, await files.readFile('/file')]).toEqual([4, Buffer.concat([head, garbage])]);
  }),
);

test(
  'an upload whose lease ends before its checkpoint is applied fails',
  withFiles(async (files, cluster) => {
    const { simulated } = cluster;
    const client = observed(simulated.addClient('writer'), {
      before: ([kind]) => kind === commandKind.commit && simulated.faults.pause('writer'),
    });
    await using writer = await Files.open(client, { blockBytes });
    const upload = writer.createWriteStream('/file');
    const outcome = codeOf(finished(upload));
    upload.write(head);
    await simulated.sleep(30_000);
    await simulated.faults.resume('writer');
    expect(await outcome).toBe('ERR_LEASE_EXPIRED');
    expect(await files.check()).toMatchObject({ blocks: 0, excess: 0 });
  }),
);

test(
  'an upload whose client hangs up frees its blocks, and raises no error that nothing handles',
  withFiles(async (files, cluster) => {
    const [request, watchedRequest] = [new PassThrough(), new PassThrough()];
    const unwatched = request.pipe(files.createWriteStream('/one'));
    const outcome = codeOf(finished(watchedRequest.pipe(files.createWriteStream('/two'))));
    request.write(head);
    watchedRequest.write(garbage);
    await untilExactly(cluster, [head, garbage]);
    request.destroy();
    watchedRequest.destroy();
    await untilExactly(cluster, []);
    expect([await outcome, unwatched.errored]).toEqual(['ERR_ABORTED', null]);
    expect(await codeOf(finished(unwatched.end()))).toBe('ERR_ABORTED');
    expect(await files.readdir('/')).toEqual([]);
  }),
);

test(
  'an upload that the app has unpiped waits for the next client',
  withFiles(async (files, { simulated }) => {
    const request = new PassThrough();
    const upload = request.pipe(files.createWriteStream('/file'));
    request.write(head);
    await simulated.sleep(100);
    request.destroy().unpipe(upload);
    await simulated.sleep(20_000);
    await pipeline(Readable.from([rest]), upload);
    expect(await files.readFile('/file')).toEqual(content);
  }),
);

test(
  'a reader whose client hangs up releases its version, and one whose client is slow does not',
  withFiles(async (files, cluster) => {
    await files.writeFile('/gone', contentOf('gone', content.length));
    await files.writeFile('/slow', content);
    const response = files.createReadStream('/gone').pipe(stalledClient());
    const slow = files.createReadStream('/slow').pipe(new PassThrough({ highWaterMark: 1 }));
    await cluster.simulated.sleep(1_000);
    response.destroy();
    await files.rm('/', { recursive: true });
    await untilExactly(cluster, [content]);
    expect(await buffer(slow)).toEqual(content);
  }),
);

test('idleTimeoutMs ends uploads that get no data, and not those that get it slowly', () =>
  runInSimulation({}, async (cluster) => {
    await using files = await Files.open(cluster.simulated, { blockBytes, idleTimeoutMs: 3_000 });
    const source = new PassThrough();
    const stream = files.createWriteStream('/stream');
    const outcomes = [files.writeFile('/source', source), finished(stream)].map(codeOf);
    for (const idle of [source, stream]) idle.write(garbage);
    const slowly = async function* (): AsyncGenerator<Buffer> {
      for (let at = 0; at < content.length; at += 5_000) {
        yield content.subarray(at, at + 5_000);
        await cluster.simulated.sleep(2_000);
      }
    };
    await Promise.all([files.writeFile('/a', slowly()), pipeline(slowly(), files.createWriteStream('/b'))]);
    await untilExactly(cluster, [content]);
    expect(await Promise.all(outcomes)).toEqual(['ERR_LEASE_EXPIRED', 'ERR_LEASE_EXPIRED']);
    expect([await files.readdir('/'), source.destroyed]).toEqual([['a', 'b'], true]);
  }));

test('an idle reader releases its version, and resumes if the file is unchanged', () =>
  runInSimulation({}, async (cluster) => {
    await using files = await Files.open(cluster.simulated, { blockBytes, idleTimeoutMs: 3_000 });
    await files.writeFile('/removed', contentOf('removed', 100 * blockBytes));
    const long = contentOf('kept', 100 * blockBytes);
    await files.writeFile('/kept', long);
    const [removed, kept] = [files.createReadStream('/removed'), files.createReadStream('/kept')];
    await Promise.all([once(removed, 'readable'), once(kept, 'readable')]);
    await files.rm('/removed');
    await untilExactly(cluster, [long]);
    expect(await codeOf(buffer(removed))).toBe('ERR_LEASE_EXPIRED');
    expect(await buffer(kept)).toEqual(long);
  }));

test(
  'streams that the app no longer refers to are garbage collected, and release their blocks',
  withFiles(async (files, cluster) => {
    setFlagsFromString('--expose-gc');
    const collectGarbage: () => void = runInNewContext('gc');
    await files.writeFile('/file', content);
    const streams = [
      new WeakRef(files.createReadStream('/file')),
      new WeakRef(files.createWriteStream('/new')),
    ] as const;
    streams[1].deref()?.write(garbage);
    await cluster.simulated.sleep(1_000);
    await files.rm('/file');
    await cluster.simulated.sleep(15_000);
    collectGarbage();
    expect(streams.map((stream) => stream.deref() === undefined)).toEqual([true, true]);
    await untilExactly(cluster, []);
  }),
);
