/** Finds the cluster for `Cluster.connect`: it dials all given addresses, and the first member that answers tells the rest. */
import { abortReasonOf, CodedError, messageOf, type NodeId, type NodeRuntime } from '@quorate/core';
import { LinkDialler, type Transport } from '@quorate/core/internal';
import type { ClusterRoster } from '../../format/roster.ts';
import { isRejection, memberAnswerSchema } from '../../network/greeting.ts';
import { Changes } from '../changes.ts';

/** An address of the option `nodes`, with the name of its member if the option has one. */
export type Seed = readonly [node: NodeId | undefined, address: string];

export interface DiscoveryParts {
  readonly runtime: NodeRuntime;
  readonly transport: Transport;
  readonly self: NodeId;
  readonly seeds: readonly Seed[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

export interface Discovered {
  readonly clusterId: string;
  readonly roster: ClusterRoster;
}

/**
 * @throws CodedError the rejection, as soon as all addresses have rejected this client, or at the deadline if any has;
 *   otherwise ERR_NO_QUORUM at the deadline; ERR_ABORTED
 */
export async function discover(parts: DiscoveryParts): Promise<Discovered> {
  const { runtime, transport, self, seeds, timeoutMs, signal } = parts;
  const changes = new Changes(runtime.clock, new AbortController().signal);
  const failures = new Map<string, unknown>();
  let found: Discovered | undefined;
  const dial = ([peer, address]: Seed): LinkDialler =>
    new LinkDialler({
      ...{ runtime, self, peer, clusterId: undefined },
      connect: (ending) => transport.connect(address, ending),
      admit: ({ clusterId, about }) => {
        const { roster } = memberAnswerSchema(about, 'hello');
        if (clusterId !== undefined) found ??= { clusterId, roster };
        changes.happened();
        return undefined;
      },
      onFailed: (error) => {
        failures.set(address, error);
        changes.happened();
      },
    });
  const rejections = (): CodedError[] => [...failures.values()].filter(isRejection) as CodedError[];
  const diallers = seeds.map(dial);
  await changes.until(() => found !== undefined || rejections().length === seeds.length, timeoutMs, signal);
  for (const dialler of diallers) dialler.close();
  if (signal?.aborted === true)
    throw new CodedError('ERR_ABORTED', 'aborted', {}, { cause: abortReasonOf(signal) });
  if (found !== undefined) return found;
  const reasons = seeds.map(([node, address]) => {
    const why = failures.has(address) ? messageOf(failures.get(address)) : 'no answer';
    return [node ?? address, `${node === undefined ? '' : `${node} at `}${address}: ${why}`] as const;
  });
  const [rejection] = rejections();
  const what = rejection === undefined ? `no member has answered within ${timeoutMs} ms` : 'cannot connect';
  const line = `${what}: ${reasons.map(([, reason]) => reason).join('; ')}`;
  throw new CodedError(rejection?.code ?? 'ERR_NO_QUORUM', line, { reasons: Object.fromEntries(reasons) });
}
