/** What the commands that connect to a running cluster have in common. */
import type { Cluster } from '@quorate/consensus';
import { delayMsMax } from '@quorate/core/internal';
import { type Command, InvalidArgumentError } from 'commander';
import { endingSignal } from '../ending-signal.ts';
import type { OutputFlags } from '../output.ts';

export interface ClientFlags extends OutputFlags {
  readonly config: string;
  readonly timeout?: number;
}

/** The options for a call of the cluster: what is left of `--timeout`, and a signal for Ctrl-C. */
export interface Limits {
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** Adds a subcommand with the {@link ClientFlags}. */
export function clientCommand(program: Command, name: string): Command {
  return program
    .command(name)
    .option('--config <file>', 'the configuration file', 'quorate.json')
    .option('--timeout <ms>', 'deadline of the command (default: 10000 to connect)', parseTimeout)
    .option('--json', 'print the result as JSON');
}

/** Connects to the cluster that the configuration file describes, and disconnects after `use`. */
export async function withCluster<Result>(
  { config, timeout }: ClientFlags,
  use: (cluster: Cluster, limits: Limits) => Promise<Result>,
): Promise<Result> {
  const { readConfig } = await import('../config/config.ts');
  const { connectOptionsOf } = await import('../config/cluster-options.ts');
  const options = connectOptionsOf(readConfig(config), process.env);
  // The services register their part in backups, in health reports and in changes of members.
  await import('@quorate/services');
  const { Cluster } = await import('@quorate/consensus');
  const signal = endingSignal();
  const startMs = performance.now();
  const limits = (): Limits =>
    timeout === undefined
      ? { signal }
      : { signal, timeoutMs: Math.max(1, Math.round(timeout - (performance.now() - startMs))) };
  const cluster = await Cluster.connect({ ...options, ...limits() });
  try {
    return await use(cluster, limits());
  } finally {
    await cluster.stop();
  }
}

function parseTimeout(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= delayMsMax) return Number(text);
  throw new InvalidArgumentError(`Allowed: a whole number of milliseconds in 1..${delayMsMax}.`);
}
