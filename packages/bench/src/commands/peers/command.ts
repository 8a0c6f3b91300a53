/** `quorate-bench peers`: the same work on Quorate, etcd, NATS JetStream, Redis, BullMQ, DBOS and Restate. */

import { type Command, Option } from 'commander';
import { comparedAlgorithmsOption } from '../../conditions/variants/spare-followers.ts';
import { showWarmUp } from '../../measurement/settings-text.ts';
import { whatDoesNotHold } from '../../output/terminal/verdict.ts';
import { count, drawnSeed, list, oneOf, option, seedOption } from '../../platform/options.ts';
import {
  clientCount,
  type OperationFlags,
  operationOptions,
  operationSettings,
  runDurationOption,
  verifyOption,
  warmUpOption,
  workloadsOption,
} from '../../workloads/load-options.ts';
import { defineMeasurement } from '../define-measurement.ts';
import { etcd } from './etcd.ts';
import { bullmq } from './jobs/bullmq.ts';
import { type JobLoad, workflowOperations } from './jobs/job-system.ts';
import { jobRunCount, measureJobs, runJobs } from './jobs/measure-jobs.ts';
import { quorateJobsWith } from './jobs/quorate-jobs.ts';
import { jobTables } from './jobs/result.ts';
import { measurePeers, type PeerWorkload, peerWorkloads, plansOf } from './measure-peers.ts';
import { nats } from './nats.ts';
import { members } from './peer.ts';
import { quorateWith } from './quorate.ts';
import { quorateOnEtcd } from './quorate-on-etcd.ts';
import { redis } from './redis.ts';
import { type PeerConditions, peerTables } from './result.ts';
import { workflowSystems } from './workflows/measure-workflows.ts';
import { runWorkflows } from './workflows/run-workflows.ts';
import type { WorkflowSystem } from './workflows/workflow-system.ts';

interface PeersFlags extends OperationFlags {
  readonly algorithm: string[];
  readonly peer: (keyof typeof others)[];
  readonly workload: (PeerWorkload | 'jobs' | 'waiting-jobs' | 'workflows')[];
  readonly repeat: number;
  readonly clients: number[];
  readonly duration: number;
  readonly warmUp: number;
  readonly cold?: boolean;
  readonly seed?: number;
  readonly verify: boolean;
}

const others = { etcd, 'on-etcd': quorateOnEtcd, nats, redis };
const otherNames = Object.keys(others) as (keyof typeof others)[];

const jobPlans = [
  { workload: 'jobs', operation: 'enqueue', usualClients: [64, 1_024] },
  { workload: 'jobs', operation: 'complete', usualClients: [64, 1_024] },
  { workload: 'waiting-jobs', operation: 'wait', usualClients: [1_000] },
] as const;

/** For the progress bar: about how long a cluster takes to start and to stop. */
const startMsUsual = 1_500;

const difference = `Quorate's members are threads of this process, and its client batches calls.
Its spare follower gets small writes with the next heartbeat.
The other systems run as processes on loopback, with one request per call.
Redis is a single server without a lock workload; its client pipelines calls.
Quorate on etcd batches calls in this process, and keeps its log in etcd.
etcd confirms reads by a quorum, Quorate by a lease, and JetStream not at all.`;

const notes = `
Each run starts a new three-member cluster. Quorate and etcd acknowledge a write
after fdatasync on a quorum; JetStream acknowledges without a sync. Data is
written to the temporary directory (TMPDIR), and the servers listen on free
ports of 127.0.0.1. The command never connects to an existing server.

${difference}

etcd and on-etcd need:
  apt install etcd-server; npm install @grpc/grpc-js protobufjs
JetStream needs:
  apt install nats-server; npm install nats
Redis, which syncs every write on one server, needs:
  apt install redis-server; npm install ioredis

The workload jobs compares Quorate with BullMQ, whatever --peer says. It runs
with 64 and 1,024 in flight unless --clients is given, and needs:
  apt install redis-server; npm install bullmq ioredis
The workload waiting-jobs needs the same. It runs 1,000 tasks at once that each
wait for a second, and also shows how much memory they add.

The workload workflows runs three empty steps on one node, whatever --peer and
--algorithm say: on Quorate's log and its rows, with default options, on DBOS
and on Restate. Further tables have steps with undos, and PostgreSQL behind a
delay of 1 ms. It runs alone and with 64 in flight unless --clients is given.
Each run has a new process, so give it a --warm-up of 6s. It needs:
  apt install postgresql; npm install pg @dbos-inc/dbos-sdk
  npm install @restatedev/restate-sdk @restatedev/restate-server

With --cas, JetStream up to 2.9.20 can fail the check (nats-server #4320).

Exit code:
  0  success, even if a peer is not installed
  1  a system could not be measured, or failed its check
  2  invalid usage

Example:
  quorate-bench peers --workload kv --clients 64 --duration 5s`;

export const peersCommand = defineMeasurement({
  name: 'peers',
  description: 'Run the same workloads on Quorate, etcd, Redis, Restate and others.',
  notes,
  options: [
    comparedAlgorithmsOption(),
    option(
      '--peer <list>',
      `beside Quorate: ${otherNames.join(', ')}`,
      list(oneOf(otherNames)),
      otherNames.join(','),
    ),
    workloadsOption([...peerWorkloads, 'jobs', 'waiting-jobs', 'workflows'], peerWorkloads.join(',')),
    option('--clients <list>', 'operations in flight; one run per value', list(clientCount), '1,64,1024'),
    runDurationOption('4s'),
    warmUpOption(),
    new Option('--cold', 'kv and lock: also measure for --duration before the warm-up'),
    option('--repeat <count>', 'runs for each row', count(1, 100), '3'),
    ...operationOptions(),
    seedOption('keys and operations'),
    verifyOption(),
  ],
  async measure(flags: PeersFlags, onProgress, command) {
    const { options, jobOptions, workflowOptions, share, jobShare } = planOf(flags, command);
    const rows = await measurePeers(options, (done, step) => onProgress(done * share, step));
    const jobRows = await measureJobs(jobOptions, (done, step) => onProgress(share + done * jobShare, step));
    const workflowRows = await measureJobs(workflowOptions, (done, step) =>
      onProgress(share + jobShare + done * (1 - share - jobShare), step),
    );
    return {
      conditions: options.conditions,
      rows,
      ...(jobRows.length > 0 && { jobRows }),
      ...(workflowRows.length > 0 && { workflowRows }),
    };
  },
  expectedMs: (flags, command) =>
    planOf(flags, command).runCount * (startMsUsual + flags.warmUp + (flags.cold ? 2 : 1) * flags.duration),
  tables: ({ conditions, rows, jobRows, workflowRows }, { warmUp, duration, repeat }) => [
    `${rows.length > 0 || jobRows ? `${members} members` : '1 node'} · ${showWarmUp(warmUp / 1_000)} · ${duration / 1_000} s · seed ${conditions.seed}`,
    ...(rows.length === 0 ? [] : [`\n${peerTables({ conditions, rows })}\n\n${difference}`]),
    ...[jobRows, workflowRows].flatMap((some) => (some === undefined ? [] : `\n${jobTables(some, repeat)}`)),
  ],
  failures: ({ conditions, rows, jobRows = [], workflowRows = [] }) => [
    ...[...jobRows, ...workflowRows].flatMap((row) =>
      'failure' in row ? `${row.system}, ${row.operation} with ${row.clients}: ${row.failure}` : [],
    ),
    ...rows.flatMap((row) => {
      if ('install' in row) return [];
      const failure = 'failure' in row ? row.failure : whatDoesNotHold(row, conditions);
      return failure === undefined ? [] : `${row.system}, ${row.workload} with ${row.clients}: ${failure}`;
    }),
  ],
});

function planOf(flags: PeersFlags, command: Command) {
  const conditions: PeerConditions = {
    nodes: members,
    storage: 'disk',
    durationMs: flags.duration,
    warmUpMs: flags.warmUp,
    repeat: flags.repeat,
    ...(flags.cold && { cold: true }),
    ...operationSettings(flags),
    consistency: 'linearizable',
    seed: flags.seed ?? drawnSeed(),
    verify: flags.verify,
  };
  const peers = [...flags.algorithm.map(quorateWith), ...flags.peer.map((name) => others[name])];
  const workloads = flags.workload.filter(
    (workload) => workload !== 'jobs' && workload !== 'waiting-jobs' && workload !== 'workflows',
  );
  const options = { peers, workloads, clients: flags.clients, conditions };
  const hasClients = command.getOptionValueSource('clients') !== 'default';
  const jobOptions = {
    ...conditions,
    systems: [...flags.algorithm.map(quorateJobsWith), bullmq],
    run: runJobs,
    loads: jobPlans
      .filter(({ workload }) => flags.workload.includes(workload))
      .flatMap(({ operation, usualClients }) =>
        (hasClients ? flags.clients : usualClients).map((clients) => ({ operation, clients })),
      ),
  };
  const workflowOptions = {
    ...conditions,
    systems: workflowSystems,
    run: runWorkflows,
    fits: ({ operations }: WorkflowSystem, { operation }: JobLoad) => operations.includes(operation),
    loads: (flags.workload.includes('workflows') ? workflowOperations : []).flatMap((operation) =>
      (hasClients ? flags.clients : [1, 64]).map((clients) => ({ operation, clients })),
    ),
  };
  const peerRunCount = plansOf(options).flat().length * flags.repeat;
  const runCount = peerRunCount + jobRunCount(jobOptions) + jobRunCount(workflowOptions);
  return {
    options,
    jobOptions,
    workflowOptions,
    runCount,
    share: peerRunCount / runCount,
    jobShare: jobRunCount(jobOptions) / runCount,
  };
}
