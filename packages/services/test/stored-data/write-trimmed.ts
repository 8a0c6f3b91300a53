/**
 * Writes the folder `trimmed` for later versions to open, after a build: `npx tsx write-trimmed.ts`. Its snapshot has a job
 * that was handed back, and its log then trims the history.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Kv, servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { commandKind } from '../../src/format/message.ts';

const directory = join(import.meta.dirname, 'trimmed', 'raft');
const patient = { timeoutMs: 60_000 };
const options = { storage: { directory }, segmentBytes: 4_096 };
cpSync(join(import.meta.dirname, 'handed-back', 'raft'), directory, { recursive: true });

const first = await Cluster.start({ ...options, snapshotEveryBytes: 4_096 });
const kv = await Kv.open(first, patient);
for (const letter of 'abcd') await kv.put('key', letter.repeat(2_048), patient);
await first.stop();

const cluster = await Cluster.start(options);
const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName, ...patient });
await group.propose([commandKind.trimHistory, 'kv', 2], patient);
await cluster.faults.kill('a');
await cluster.stop();
