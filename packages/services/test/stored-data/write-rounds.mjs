/**
 * Leaves a run with two rounds that have idempotency keys. The clock is set ahead, so that the group's answers to the keys
 * have not expired for any reader. From 0.8.0 on, each release runs this:
 *
 *     node --require ./next-century.cjs write-rounds.mjs rounds-RELEASE
 */
import { Workflows, workflowActorUrl } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { inbox } from './inbox.mjs';

const storage = { directory: process.argv[2] ?? '' };
const stateMachines = { inbox: workflowActorUrl };
const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({ nodes: 1, storage, stateMachines, segmentBytes: 16_384 });
const runs = await Workflows.open(cluster, 'inbox', inbox, { ...patient, work: false });
await runs.at('ada', patient).start();
for (const key of ['first', 'second'])
  await runs.at('ada', { ...patient, idempotencyKey: key }).append('message', key);
await runs.close();
await cluster.stop();
