/** Checks that no member of a cluster with addresses still runs, before `quorate recover` replaces that cluster. */
import { once, setMaxListeners } from 'node:events';
import { connect } from 'node:net';
import { Cluster } from '@quorate/cluster';
import { saysFounding } from '@quorate/consensus/format/recognized-texts';
import { CodedError, hasCode, messageOf } from '@quorate/core';
import { isRecord, parseTcpAddress } from '@quorate/core/internal';
import { quietly } from './commands/client-command.ts';
import { connectOptionsOf } from './config/cluster-options.ts';
import type { Config } from './config/config.ts';

const dialMs = 3_000;

interface Check {
  readonly config: Config | undefined;
  /** Whether to continue if something listens at a member's address but does not identify itself. */
  readonly assumeStopped: boolean;
  readonly signal: AbortSignal;
}

/**
 * Any member counts, not only a quorum: a minority may have newer data, or the majority of a shard.
 * @param recorded the names and addresses that the directories know
 * @throws CodedError ERR_DIRECTORY_IN_USE
 */
export async function requireMembersStopped(
  recorded: readonly (readonly [string, string])[],
  { config, assumeStopped, signal }: Check,
): Promise<void> {
  const nodes = config?.options['nodes'];
  const named = [...recorded, ...(isRecord(nodes) ? Object.entries(nodes) : [])];
  const names = new Map(named.map(([name, address]) => [String(address), name]));
  const addresses = new Set([...names.keys(), ...(Array.isArray(nodes) ? nodes.map(String) : [])]);

  // All addresses are dialled at once, and each attempt listens to the signal.
  setMaxListeners(0, signal);
  const check = async (address: string): Promise<string[]> => {
    if (!(await isListening(address, signal))) return [];
    const name = names.get(address);
    try {
      if (config === undefined) throw new Error('there is no configuration file with the secret');
      const target = name === undefined ? [address] : { [name]: address };
      const cluster = await Cluster.connect({
        ...connectOptionsOf(config, process.env),
        ...quietly,
        nodes: target,
        signal,
      });
      await cluster.stop();
      return [`${name ?? 'a member'} is running at ${address}`];
    } catch (error) {
      if (hasCode(error, 'ERR_ABORTED')) throw error;
      // A process on an empty directory has no data, and is not part of any cluster yet.
      if (assumeStopped || saysFounding(messageOf(error))) return [];
      return [
        `something listens at ${address} (${messageOf(error)}; if it is not a member, pass --assume-stopped)`,
      ];
    }
  };
  const running = (await Promise.all([...addresses].map(check))).flat();
  if (running.length === 0) return;
  const line =
    `nothing was changed: ${running.join('; ')}. A recovery would discard the newer data of running members. ` +
    'If `quorate status` shows that the cluster serves, you need none: start this member, or empty its directory and use `quorate replace`. ' +
    'Otherwise stop all members, and pass their directories with --with';
  throw new CodedError('ERR_DIRECTORY_IN_USE', line, { running });
}

async function isListening(address: string, signal: AbortSignal): Promise<boolean> {
  const place = parseTcpAddress(address);
  if (place === undefined) return false;
  const socket = connect({ ...place, signal, timeout: dialMs });
  socket.on('error', () => undefined).on('timeout', () => socket.destroy(new Error('no answer')));
  return once(socket, 'connect')
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}
