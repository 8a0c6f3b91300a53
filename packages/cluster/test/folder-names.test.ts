/** New members need names that are not taken in the cluster's directory. */
import type { NodeId } from '@quorate/core';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { describe, expect, test } from 'vitest';
import {
  type ClusterIdentity,
  openClusterDirectory,
  writeIdentity,
} from '../src/membership/cluster-directory.ts';
import { ClusterRecord } from '../src/membership/cluster-record.ts';
import { scriptedNodes } from './scripted-nodes.ts';

const identityOf = (members: readonly string[]): ClusterIdentity => ({
  clusterId: 'one',
  epoch: 1,
  algorithm: 'raft',
  groups: 1,
  members: members as NodeId[],
  joining: [],
});
const directory = '/cluster';

describe.each([
  [['a', 'cluster.json'], 'cluster.json', 'names other than cluster.json*'],
  [['a', 'Cluster.JSON.tmp'], 'Cluster.JSON.tmp', 'names other than cluster.json*'],
  [['a', 'lock.0.sock'], 'lock.0.sock', 'names other than cluster.json*'],
  [['a', 'a.replaced-1'], 'a.replaced-1', 'names other than cluster.json*'],
  [['node-a', 'Node-A'], 'node-a', 'names that differ from Node-A, which already exists, in more than case'],
])('members %j', (members, refused, allowed) => {
  const error = {
    code: 'ERR_OPTION_INVALID',
    details: { value: JSON.stringify(refused), allowed: expect.stringContaining(allowed) },
  };

  test('are refused when the directory is made, and nothing is written', async () => {
    const fileSystem = new MemoryFileSystem();
    await expect(openClusterDirectory(fileSystem, directory, identityOf(members))).rejects.toMatchObject(
      error,
    );
    expect(await fileSystem.list(directory)).toEqual([]);
  });

  test('are opened when the directory has them already', async () => {
    const fileSystem = new MemoryFileSystem();
    const identity = identityOf(members);
    await fileSystem.makeDirectory(directory);
    await writeIdentity(fileSystem, directory, identity);
    expect(await openClusterDirectory(fileSystem, directory, identity)).toEqual({ identity, isNew: false });
  });
});

describe('who joins', () => {
  const recordOf = async (members: readonly string[], folders: readonly string[]): Promise<ClusterRecord> => {
    const fileSystem = new MemoryFileSystem();
    await openClusterDirectory(fileSystem, directory, identityOf(members));
    for (const folder of folders) await fileSystem.makeDirectory(`${directory}/${folder}`);
    return new ClusterRecord(identityOf(members), { fileSystem, directory });
  };

  test.each([
    ['a member that has not opened its disk yet', ['a'], []],
    ['a former member, whose folder is there', ['b'], ['a']],
  ])('cannot differ in case only from %s', async (_, members, folders) => {
    const record = await recordOf(members, folders);
    await expect(record.checkJoiners(['A' as NodeId])).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
      details: { option: 'members', value: '"A"' },
    });
  });

  test('may be a former member', async () => {
    const record = await recordOf(['b'], ['a']);
    await expect(record.checkJoiners(['a' as NodeId])).resolves.toBeUndefined();
  });

  test('has any name where nothing is written', async () => {
    const record = new ClusterRecord(identityOf(['a']), undefined);
    await expect(record.checkJoiners(['lock.0.sock', 'A'] as NodeId[])).resolves.toBeUndefined();
  });

  test('is refused by the reconfiguration that names it, and nothing was changed', async () => {
    const { epochs, record, up } = await scriptedNodes();
    const [before, running] = [await record(), [...up]];
    const order = epochs.reconfigure({ members: ['a', 'b', 'c', 'B'] }, { timeoutMs: 60_000 });
    await expect(order).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
      message: expect.stringContaining('names that differ from b, which already exists, in more than case'),
    });
    expect([await record(), [...up]]).toEqual([before, running]);
  });
});
