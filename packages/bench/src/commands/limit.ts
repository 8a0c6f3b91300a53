/** `quorate-bench limit`: the throughput of this machine without a consensus protocol. */
import { Command } from 'commander';
import { limitModes } from '../limit/batch.ts';
import { measureLimit } from '../limit/measure-limit.ts';
import { describeContext } from '../machine.ts';
import { choice, count, durationMs, listOf, option, payloadOption, warmUpOption } from '../options.ts';
import { withProgress } from '../progress.ts';
import { showMachine, showPayload, showWarmUp } from '../report/figures.ts';
import type { LimitResult, StorageKind } from '../result.ts';
import { requireWritable, writeJsonFile } from '../result-file.ts';
import { print } from '../terminal/lines.ts';
import { limitTable } from '../terminal/run-tables.ts';

const notes = `
Sends the same bytes through the same threads and fdatasync calls as a cluster
would. Each load is measured twice: with opaque commands, and with commands that
every replica decodes.

Example:
  quorate-bench limit --clients 1,64 --duration 2s`;

interface LimitFlags {
  readonly clients: number[];
  readonly payload: number;
  readonly duration: number;
  readonly warmUp: number;
  readonly storage: StorageKind;
  readonly nodes: number;
  readonly json?: string;
}

export function limitCommand(): Command {
  return new Command('limit')
    .description('Measure the throughput limit of this machine without a consensus protocol.')
    .addOption(
      option(
        '--clients <list>',
        'operations in flight',
        (name, text) => listOf(name, text, count(1, 100_000)),
        '1,64,1024,8192',
      ),
    )
    .addOption(payloadOption())
    .addOption(
      option(
        '--duration <time>',
        'duration of each measurement, excluding warm-up',
        (name, text) => durationMs(name, text, { min: 100, max: 600_000 }),
        '3s',
      ),
    )
    .addOption(warmUpOption())
    .addOption(
      option(
        '--storage <kind>',
        'disk or memory',
        (name, text) => choice(name, text, ['disk', 'memory']),
        'disk',
      ),
    )
    .addOption(option('--nodes <count>', 'replicas', count(1, 31), '3'))
    .option('--json <file>', 'write the full result to this file')
    .addHelpText('after', notes)
    .action(runLimit);
}

async function runLimit(flags: LimitFlags): Promise<void> {
  if (flags.json !== undefined) requireWritable('--json', flags.json);
  const context = describeContext(process.argv.slice(2));
  const { clients, payload: payloadBytes, duration, warmUp, storage, nodes } = flags;
  const load = { clients, payloadBytes, durationMs: duration, warmUpMs: warmUp, storage, nodes };
  const expectedMs = limitModes.length * clients.length * (warmUp + duration);
  const limits = await withProgress(({ update }) => measureLimit(load, update), { expectedMs });
  const result: LimitResult = { ...context, limits };
  if (flags.json !== undefined) writeJsonFile(flags.json, result);
  print(showMachine(result.machine));
  print(
    `no protocol; nodes: ${nodes}, storage: ${storage}, ${showPayload(payloadBytes)}, ${showWarmUp(warmUp / 1_000)}`,
  );
  print(limitTable(result.limits));
}
