// @module-tag slow
/** The level of a group in its directory, in a backup, and in an inspection. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { inspectDirectory } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { systemClock } from '@quorate/core';
import { nodeFileSystem, WriteAheadLog } from '@quorate/storage';
import { readNodeDirectory } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { epochLogRecord, recoverEpochRecord } from '../../consensus/src/format/epoch.ts';
import { newestLevel } from '../../consensus/src/format/level.ts';
import { eventually, startLedger, temporaryDirectory } from './running-cluster.ts';

const call = { timeoutMs: 30_000 };

/** Of group 0: on each node of a cluster, or in a backup. */
async function levelsIn(directory: string): Promise<readonly (number | undefined)[]> {
  const report = await inspectDirectory(directory);
  if (report.kind === 'backup') return [report.groups[0]?.level];
  return report.kind === 'cluster' ? report.nodes.map(({ groups }) => groups[0]?.level) : [];
}

test('a directory of the first release is raised, and a backup and its restore keep the level', async () => {
  const [directory = '', backup = '', restored = ''] = ['data', 'backup', 'restored'].map((name) =>
    join(temporaryDirectory(), name),
  );
  cpSync(join(import.meta.dirname, 'stored-data/8056aac/raft'), directory, { recursive: true });
  expect(await levelsIn(directory)).toEqual([1, 1, 1]);
  const cluster = await startLedger({ storage: { directory } });
  const raised = [newestLevel, newestLevel, newestLevel];
  await eventually('all nodes are raised', async () => (await levelsIn(directory)).join() === raised.join());
  await cluster.backup(backup, call);
  expect(await levelsIn(backup)).toEqual([newestLevel]);
  await Cluster.restore(backup, { directory: restored });
  expect(await levelsIn(restored)).toEqual(raised);
});

test('a level of a later release is rejected by a start, and reported by an inspection', async () => {
  const directory = temporaryDirectory();
  await (await startLedger({ nodes: 1, storage: { directory } })).stop();
  const fileSystem = nodeFileSystem();
  const { diskId = '' } = (await readNodeDirectory({ fileSystem, directory: join(directory, 'a') })) ?? {};
  const log = await WriteAheadLog.open({
    fileSystem,
    directory: join(directory, 'a/log'),
    diskId,
    clock: systemClock,
    onFailure: (error) => expect.unreachable(String(error)),
  });
  const record = recoverEpochRecord(log.recovered, 0) ?? expect.unreachable();
  const level = newestLevel + 1;
  const later = epochLogRecord(0, { ...record, epoch: { ...record.epoch, level } });
  await new Promise<void>((resolve) => log.append([later], resolve));
  await log.close();

  await expect(startLedger({ storage: { directory } })).rejects.toMatchObject({
    code: 'ERR_FOREIGN_DATA',
    details: { level, expected: newestLevel },
  });
  expect((await inspectDirectory(directory)).problems).toEqual([expect.stringContaining(`level ${level}`)]);
});
