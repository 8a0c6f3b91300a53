/** How a backup gets the files of nodes that fail, or that remove a file meanwhile. */
import { type NodeId, systemClock } from '@quorate/core';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { encodeBackupRequest } from '../src/format/backup-message.ts';
import type { AdminOperation } from '../src/groups/admin-operation.ts';
import { Attempt, type AttemptParts } from '../src/maintenance/backup/attempt.ts';
import { BackupFolder } from '../src/maintenance/backup/backup-folder.ts';
import { type CopyParts, copyFiles } from '../src/maintenance/backup/copy.ts';
import { BackupSource } from '../src/node/backup-source.ts';

const members = ['a', 'b'] as NodeId[];

test.each([
  ['is healthy', ['a/x', 'a/y', 'b/x', 'b/y']],
  ['fails after its offer', ['b/x', 'b/y']],
  ['removes the offered file', ['a/y', 'b/x', 'b/y']],
])('all contents arrive if the first node %s', async (fault, expected) => {
  const [clock, fileSystem] = [systemClock, new MemoryFileSystem()];
  const sources = new Map<NodeId, BackupSource>();
  for (const node of members) {
    await fileSystem.makeDirectory(`/${node}`);
    for (const name of 'xy')
      await (await fileSystem.open(`/${node}/${name}`, 'create')).write([Buffer.from(name)], 0);
    const parts = { node, clock, timers: clock, fileSystem, replicas: new Map(), waitMsMax: 0 };
    sources.set(node, new BackupSource({ ...parts, servicesDirectory: `/${node}` }));
  }
  const attempt = new Attempt({ clock, nonce: () => 'id' } as AttemptParts, { check() {} } as AdminOperation);
  attempt.ask = async (node, request) => {
    const own = node === 'a' ? fault : undefined;
    if (request.join() === 'read,offers,1') {
      if (own === 'fails after its offer') throw new Error('the node is down');
      if (own === 'removes the offered file') await fileSystem.remove('/a/x');
    }
    const ask = () => sources.get(node)?.receive(encodeBackupRequest('id', request), node);
    // Any request may be repeated.
    return await ask()?.then(ask);
  };
  const folder = await BackupFolder.claim(fileSystem, '/backup');
  await folder.beginCopy();
  await attempt.begin(members);
  let received = 0;
  const parts = {
    attempt,
    folder,
    onBytes(bytes) {
      received += bytes;
    },
  } as CopyParts;
  const { files } = await copyFiles(parts, { members, groups: [] });
  attempt.end();
  for (const source of sources.values()) await source.stop();

  expect(files.map(({ node, path }) => `${node}/${path}`).sort()).toEqual(expected);
  for (const file of files) expect(`${Buffer.from((await folder.read(file).next()).value)}`).toBe(file.path);
  expect(received).toBe(2);
});
