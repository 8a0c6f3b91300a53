/** `quorate-bench peers`: the same work on Quorate, etcd, NATS JetStream, Redis and BullMQ. */

import { Command } from 'commander';
import { loadAlgorithmNames } from '../algorithm-names.ts';
import { describeContext } from '../machine.ts';
import {
  algorithmsOption,
  choice,
  count,
  drawnSeed,
  listOf,
  type OperationFlags,
  operationOptions,
  operationSettings,
  option,
  runDurationOption,
  seedMax,
  warmUpOption,
  workloadsOption,
} from '../options.ts';
import { etcd } from '../peers/etcd.ts';
import { bullmq } from '../peers/jobs/bullmq.ts';
import { jobRunCount, measureJobs } from '../peers/jobs/measure-jobs.ts';
import { quorateJobsWith } from '../peers/jobs/quorate-jobs.ts';
import { jobTables } from '../peers/jobs/result.ts';
import { measurePeers, type PeerWorkload, peerWorkloads, plansOf } from '../peers/measure-peers.ts';
import { nats } from '../peers/nats.ts';
import { members } from '../peers/peer.ts';
import { quorateWith } from '../peers/quorate.ts';
import { quorateOnEtcd } from '../peers/quorate-on-etcd.ts';
import { redis } from '../peers/redis.ts';
import { type PeerConditions, type PeersResult, peerTables } from '../peers/result.ts';
import { withProgress } from '../progress.ts';
import { showMachine, showWarmUp } from '../report/figures.ts';
import { requireWritable, writeJsonFile } from '../result-file.ts';
import { whatDoesNotHold } from '../run/verdict.ts';
import { print, printError } from '../terminal/lines.ts';

interface PeersFlags extends OperationFlags {
  readonly algorithm: string[];
  readonly peer: (keyof typeof others)[];
  readonly workload: (PeerWorkload | 'jobs')[];
  readonly repeat: number;
  readonly clients: number[];
  readonly duration: number;
  readonly warmUp: number;
  readonly seed?: number;
  readonly verify: boolean;
  readonly json?: string;
}

const others = { etcd, 'on-etcd': quorateOnEtcd, nats, redis };
const otherNames = Object.keys(others) as (keyof typeof others)[];

const jobClientsDefault = [64, 1_024];

/** For the progress bar: about how long a cluster takes to start and to stop. */
const startMsUsual = 1_500;

const difference = `Quorate's members are threads of this process, and its client batches calls.
The other systems run as processes on loopback, with one request per call.
Redis is a single server without a lock workload; its client pipelines calls.
Quorate on etcd batches calls in this process, and keeps its log in etcd.
Quorate and etcd confirm reads with a quorum; JetStream's leader does not.`;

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

With --cas, JetStream up to 2.9.20 can fail the check (nats-server #4320).

Exit code:
  0  success, even if a peer is not installed
  1  a system could not be measured, or failed its check
  2  invalid usage

Example:
  quorate-bench peers --workload kv --clients 64 --duration 5s`;

export function peersCommand(): Command {
  const command = new Command('peers')
    .description('Run the same workloads on Quorate, etcd, JetStream, Redis and BullMQ.')
    .addOption(algorithmsOption())
    .addOption(
      option(
        '--peer <list>',
        `beside Quorate: ${otherNames.join(', ')}`,
        (name, text) => listOf(name, text, (item, one) => choice(item, one, otherNames)),
        otherNames.join(','),
      ),
    )
    .addOption(workloadsOption([...peerWorkloads, 'jobs'], peerWorkloads.join(',')))
    .addOption(
      option(
        '--clients <list>',
        'operations in flight; one run per value',
        (name, text) => listOf(name, text, count(1, 100_000)),
        '1,64,1024',
      ),
    )
    .addOption(runDurationOption('4s'))
    .addOption(warmUpOption())
    .addOption(option('--repeat <count>', 'runs for each row', count(1, 100), '3'));
  for (const one of operationOptions()) command.addOption(one);
  return command
    .addOption(option('--seed <number>', 'seed for keys and operations (default: random)', count(0, seedMax)))
    .option('--no-verify', 'do not record or check the history')
    .option('--json <file>', 'write the full result to this file')
    .addHelpText('after', notes)
    .action(run);
}

async function run(flags: PeersFlags, command: Command): Promise<void> {
  if (flags.json !== undefined) requireWritable('--json', flags.json);
  const conditions: PeerConditions = {
    nodes: members,
    storage: 'disk',
    durationMs: flags.duration,
    warmUpMs: flags.warmUp,
    repeat: flags.repeat,
    ...operationSettings(flags),
    consistency: 'linearizable',
    seed: flags.seed ?? drawnSeed(),
    verify: flags.verify,
  };
  const context = describeContext(process.argv.slice(2));
  await loadAlgorithmNames(flags.algorithm);
  const peers = [...flags.algorithm.map(quorateWith), ...flags.peer.map((name) => others[name])];
  const workloads = flags.workload.filter((workload) => workload !== 'jobs');
  const options = { peers, workloads, clients: flags.clients, conditions };
  const jobOptions = {
    ...conditions,
    systems: flags.workload.includes('jobs') ? [...flags.algorithm.map(quorateJobsWith), bullmq] : [],
    clients: command.getOptionValueSource('clients') === 'default' ? jobClientsDefault : flags.clients,
  };
  const peerRunCount = plansOf(options).flat().length * flags.repeat;
  const runCount = peerRunCount + jobRunCount(jobOptions);
  const share = peerRunCount / runCount;
  const [rows, jobRows] = await withProgress(
    async ({ update }) =>
      [
        await measurePeers(options, (done, step) => update(done * share, step)),
        await measureJobs(jobOptions, (done, step) => update(share + done * (1 - share), step)),
      ] as const,
    { expectedMs: runCount * (startMsUsual + flags.warmUp + flags.duration) },
  );
  const result: PeersResult = { ...context, conditions, rows, ...(jobRows.length > 0 && { jobRows }) };
  if (flags.json !== undefined) writeJsonFile(flags.json, result);
  print(showMachine(context.machine));
  print(
    `${members} members · ${showWarmUp(flags.warmUp / 1_000)} · ${flags.duration / 1_000} s · seed ${conditions.seed}`,
  );
  if (rows.length > 0) print(`\n${peerTables(result)}\n\n${difference}`);
  if (jobRows.length > 0) print(`\n${jobTables(jobRows, flags.repeat)}`);
  for (const row of jobRows) {
    if (!('failure' in row)) continue;
    printError(`${row.system}, ${row.operation} with ${row.clients}: ${row.failure}`);
    process.exitCode = 1;
  }
  for (const row of rows) {
    if ('install' in row) continue;
    const failure = 'failure' in row ? row.failure : whatDoesNotHold(row, conditions);
    if (failure === undefined) continue;
    printError(`${row.system}, ${row.workload} with ${row.clients}: ${failure}`);
    process.exitCode = 1;
  }
}
