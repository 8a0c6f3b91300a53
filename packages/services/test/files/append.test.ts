// @module-tag slow
/** An append that is acknowledged keeps its own bytes, and endangers none that the file had. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Files } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { blockNamesOf, copiesOn, observed } from './files-cluster.ts';
import { withFiles } from './in-simulation.ts';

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
