/** What the commands that connect to a running cluster have in common. */

import type { Cluster, ConnectOptions } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { delayMsMax } from '@quorate/core/internal';
import { type Command, type CommandOptions, InvalidArgumentError, Option } from 'commander';
import type { StoreData } from '../config/cluster-options.ts';
import { fileError } from '../config/text-file.ts';
import { endingSignal } from '../ending-signal.ts';
import type { OutputFlags } from '../output.ts';
import { limitOutputTo } from '../output-limits.ts';

export interface ClientFlags extends OutputFlags {
  readonly config: string;
  readonly directory?: string;
  readonly timeout?: number;
}

/** The options for a call of the cluster: what is left of `--timeout`, and a signal for Ctrl-C. */
export interface Limits {
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** A command reports its own outcome. Without a logger, Node would also print the warnings of the members. */
export const quietly = { log: { debug() {}, info() {}, warn() {}, error() {} } };

/** Adds a subcommand with the {@link ClientFlags}. */
export function clientCommand(
  program: Command,
  name: string,
  options?: CommandOptions,
  directoryHelp = 'the shared directory of a running cluster',
): Command {
  return program
    .command(name, options)
    .option('--config <file>', 'the configuration file', 'quorate.json')
    .addOption(new Option('--directory <dir>', directoryHelp).conflicts('config'))
    .option('--timeout <ms>', 'deadline of the command (default: 10000 to connect)', parseTimeout)
    .option('--json', 'print the result as JSON');
}

/** Starts the time of `--timeout`. @returns a function that tells what is left of it */
export function limitsOf({ timeout }: ClientFlags): () => Limits {
  const signal = endingSignal();
  if (timeout !== undefined) limitOutputTo(timeout);
  const startMs = performance.now();
  return () =>
    timeout === undefined
      ? { signal }
      : { signal, timeoutMs: Math.max(1, Math.round(timeout - (performance.now() - startMs))) };
}

/** Connects to the cluster that the flags name, and disconnects after `use`.
 * @param onStore is called instead if the file has `storage.etcd` or `storage.postgres`, where there is no cluster to connect to */
export async function withCluster<Result>(
  flags: ClientFlags,
  use: (cluster: Cluster, limits: Limits) => Promise<Result>,
  onStore?: (data: StoreData, limits: Limits) => Promise<Result>,
): Promise<Result> {
  const options = await runningTargetOf(flags);
  // The services register their part in backups, in health reports and in changes of members.
  await import('@quorate/services');
  const { Cluster } = await import('@quorate/cluster');
  const limits = limitsOf(flags);
  if ('store' in options) {
    // There, this process runs the state machines itself.
    await import('@quorate/sql');
    if (onStore !== undefined) return onStore(options, limits());
    throw fileError(
      flags.config,
      'this command is not available with storage.etcd or storage.postgres, whose servers are up to their operator',
    );
  }
  const cluster = await Cluster.connect({ ...options, ...quietly, ...limits() });
  try {
    return await use(cluster, limits());
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'ERR_NO_QUORUM') throw error;
    const { lostMajorityAdvice } = await import('../lost-majority.ts');
    const advice = lostMajorityAdvice(cluster.status());
    if (advice === undefined) throw error;
    throw new CodedError(error.code, `${error.message}. ${advice}`, error.details, { cause: error.cause });
  } finally {
    await cluster.stop();
  }
}

async function runningTargetOf({ config, directory }: ClientFlags): Promise<ConnectOptions | StoreData> {
  if (directory !== undefined) {
    const { isDirectoryInUse } = await import('@quorate/cluster/maintenance/inspection/stored-cluster');
    if (await isDirectoryInUse(directory)) return { directory };
    throw notRunning(directory);
  }
  const { readConfig } = await import('../config/config.ts');
  const { connectOptionsOf, storeDataOf } = await import('../config/cluster-options.ts');
  const file = readConfig(config);
  return storeDataOf(file) ?? connectOptionsOf(file, process.env);
}

export function notRunning(directory: string): CodedError {
  const line = `no cluster runs in ${directory}, and this command needs one: start the app with storage.shared, or run quorate serve`;
  return new CodedError('ERR_STOPPED', line, { directory });
}

function parseTimeout(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= delayMsMax) return Number(text);
  throw new InvalidArgumentError(`Allowed: a whole number of milliseconds in 1..${delayMsMax}.`);
}
