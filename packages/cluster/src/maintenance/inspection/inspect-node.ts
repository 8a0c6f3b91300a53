/** Reads and checks the folder of one node. What is damaged is reported, and the rest is read nevertheless. */

import { basename } from 'node:path';
import { recoverEpochRecord } from '@quorate/consensus/format/epoch';
import { newestLevel } from '@quorate/consensus/format/level';
import { describeGroup } from '@quorate/consensus/format/names';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { messageOf } from '@quorate/core';
import {
  inspectLog,
  type LogInspection,
  listSnapshots,
  readNodeDirectory,
  type SnapshotFile,
  type Superblock,
} from '@quorate/storage/internal';
import { type ClusterIdentity, nodesOf } from '../../membership/cluster-directory.ts';
import type { Platform } from '../../platform/platform.ts';
import { groupNames } from './group-names.ts';
import { inspectSnapshot } from './inspect-snapshot.ts';
import type { NodeReport, ReplicaReport } from './report.ts';

export interface NodeFindings {
  readonly report: NodeReport;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

export async function inspectNode(
  { fileSystem, sizeOf }: Platform,
  directory: string,
  identity: ClusterIdentity | undefined,
): Promise<NodeFindings> {
  const name = basename(directory);
  const role = roleOf(name, identity);
  const problems: string[] = [];
  const notes: string[] = [];
  const orProblem = async <T>(read: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await read();
    } catch (error) {
      problems.push(messageOf(error));
      return undefined;
    }
  };
  const superblock = await orProblem(() => readNodeDirectory({ fileSystem, directory }));
  if (problems.length === 0 && identity !== undefined && role !== 'former')
    problems.push(...mismatches(name, superblock, identity));
  const log =
    superblock &&
    (await orProblem(() =>
      inspectLog({ fileSystem, directory: `${directory}/log`, diskId: superblock.diskId }),
    ));
  if (log?.segments === 0 && superblock?.isEstablished === true)
    problems.push(`${name} has held a log, which is gone`);
  if (log?.torn !== undefined)
    notes.push(
      `${name}: the last ${log.torn.bytes} bytes of the log are an unfinished write, which a start drops`,
    );

  const snapshots = (await orProblem(() => listSnapshots(fileSystem, `${directory}/snapshots`))) ?? [];
  const named = log?.logs.filter(({ snapshot }) => snapshot.reign > 0);
  const newest = new Map(named?.map(({ group, snapshot }) => [group, snapshot.index]));
  let databaseBytes = 0;
  for (const file of snapshots)
    databaseBytes +=
      (await orProblem(() => inspectSnapshot(fileSystem, file, newest.get(file.group) === file.index))) ?? 0;
  const groups =
    log && (await orProblem(() => replicasIn(log, snapshots, (line) => problems.push(`${name}: ${line}`))));
  const services = [];
  for (const service of (await orProblem(() => fileSystem.list(`${directory}/services`))) ?? [])
    services.push({ name: service, ...(await sizeOf(`${directory}/services/${service}`)) });
  const report = {
    name,
    role,
    diskId: superblock?.diskId,
    logBytes: (await sizeOf(`${directory}/log`)).bytes,
    snapshotBytes: (await sizeOf(`${directory}/snapshots`)).bytes,
    ...(databaseBytes > 0 && { databaseBytes }),
    services,
    groups: groups ?? [],
  };
  // The folder of a former member is often kept because it is damaged, and no start reads it.
  return role === 'former'
    ? { report, problems: [], notes: [...notes, ...problems] }
    : { report, problems, notes };
}

function roleOf(name: string, identity: ClusterIdentity | undefined): NodeReport['role'] {
  if (identity === undefined) return 'unknown';
  if (identity.joining.some((node) => node === name)) return 'joining';
  return nodesOf(identity).some((node) => node === name) ? 'member' : 'former';
}

function mismatches(
  name: string,
  superblock: Superblock | undefined,
  identity: ClusterIdentity,
): readonly string[] {
  const expected = identity.disks?.[name];
  if (superblock === undefined)
    return expected === undefined ? [] : [`${name} is blank; its data was on disk ${expected}`];
  const { clusterId, node, diskId } = superblock;
  if (clusterId !== identity.clusterId) return [`${name} belongs to another cluster, ${clusterId}`];
  if (node !== name) return [`${name} holds the data of node ${node}`];
  return diskId === (expected ?? diskId)
    ? []
    : [`${name} is on disk ${diskId}; its data was on disk ${expected}`];
}

async function replicasIn(
  log: LogInspection,
  files: readonly SnapshotFile[],
  problem: (line: string) => void,
): Promise<readonly ReplicaReport[]> {
  const byGroup = new Map<number, LogInspection['logs']>();
  for (const one of log.logs) byGroup.set(one.group, [...(byGroup.get(one.group) ?? []), one]);
  const byPlace = new Map(files.map((file) => [`${file.group} ${file.epoch} ${file.index}`, file]));
  let names: ReadonlyMap<number, string> | undefined;
  const replicas: ReplicaReport[] = [];
  for (const [number, logs] of byGroup) {
    const record = recoverEpochRecord(logs, number);
    // A placed group that is elsewhere, or a removed one, leaves only its record.
    if (record === undefined || (number >= groupsMax && logs.length === 1 && record.votingRole === 'learner'))
      continue;
    const newest = logs.findLast(({ snapshot }) => snapshot.reign > 0);
    const file = byPlace.get(`${number} ${newest?.epoch} ${newest?.snapshot.index}`);
    if (newest !== undefined && file === undefined)
      problem(`the newest snapshot of ${describeGroup(number)} is missing`);
    // Damage to the snapshot is reported where it is checked.
    else if (number === 0) names = await groupNames(log, file).catch(() => undefined);
    const { epoch, votingRole, machineVersion } = record;
    if (epoch.level > newestLevel)
      problem(`${describeGroup(number)} is at level ${epoch.level}, of a later release`);
    const present = logs.find((one) => one.epoch === epoch.number);
    replicas.push({
      number,
      name: names?.get(number),
      epoch: epoch.number,
      algorithm: epoch.algorithm,
      members: epoch.members,
      version: epoch.machineVersion ?? machineVersion,
      level: epoch.level,
      votes: votingRole === 'voter',
      snapshotIndex: newest?.snapshot.index ?? 0,
      lastIndex: Math.max(epoch.base, present?.lastIndex ?? 0, present?.snapshot.index ?? 0),
    });
  }
  return replicas;
}
