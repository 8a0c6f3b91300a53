// @module-tag slow
/** A read with `ifRevision` gives that version of the file, or nothing. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { FileTree } from '../../src/files/file-tree.ts';
import { commandKind } from '../../src/format/message.ts';
import { Files } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { blockBytes, observed } from './files-cluster.ts';
import { runInSimulation } from './in-simulation.ts';

describe.each(oneInCi(['raft', 'multi-paxos']))('%s', (algorithm) => {
  const run = () =>
    runInSimulation({ algorithm }, async (cluster) => {
      await using files = await Files.open(cluster.addClient(), { blockBytes });
      const bothReads = (ifRevision: number) =>
        Promise.all([
          files.readFile('/page', { ifRevision }).then(String, ({ code }) => code),
          take(files.createReadStream('/page', { ifRevision })).then(String, ({ code }) => code),
        ]);
      const { revision } = await files.writeFile('/page', 'old');
      expect(await bothReads(revision)).toEqual(['old', 'old']);
      const large = await files.writeFile('/page', Buffer.alloc(20 * blockBytes));
      expect(await bothReads(revision)).toEqual(['ERR_CONFLICT', 'ERR_CONFLICT']);

      // A large file is pinned by a command, and the read starts over if the file has changed by then.
      const client = observed(cluster.addClient(), {
        before: ([kind]) => kind === commandKind.commit && files.writeFile('/page', 'new'),
      });
      await using overtaken = await Files.open(client);
      expect(await codeOf(overtaken.readFile('/page', { ifRevision: large.revision }))).toBe('ERR_CONFLICT');

      await files.rm('/page');
      expect(await bothReads(revision)).toEqual(['ERR_CONFLICT', 'ERR_CONFLICT']);
      expect(await codeOf(files.readFile('/page', { ifRevision: -1 }))).toBe('ERR_OPTION_INVALID');
    });

  test('a file that was replaced or removed is a conflict, also if that happens while the read opens', run);

  test('a planted bug that ignores the revision is found', async () => {
    const { file } = FileTree.prototype;
    const planted = vi.spyOn(FileTree.prototype, 'file').mockImplementation(function (
      this: FileTree,
      path,
      call,
    ) {
      return file.call(this, path, call);
    });
    onTestFinished(() => planted.mockRestore());
    await expect(run()).rejects.toThrow(/ERR_CONFLICT/);
  });
});
