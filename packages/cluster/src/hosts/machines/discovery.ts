/** Finds the cluster for `Cluster.connect`: it dials all given addresses, and the members that answer tell the rest. */

import { CodedError, messageOf, type NodeId } from '@quorate/core';
import { abortedBy, LinkDialler, type NodeRuntime, type Transport } from '@quorate/core/internal';
import { Changes } from '../../app/changes.ts';
import { isRejection } from '../../node/network/greeting.ts';
import type { Seed } from '../../options/connect-options.ts';
import { ClusterAnswers, type Discovered } from './cluster-answers.ts';

export interface DiscoveryParts {
  readonly runtime: NodeRuntime;
  readonly transport: Transport;
  readonly self: NodeId;
  readonly seeds: readonly Seed[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * @throws CodedError the rejection, as soon as all addresses have rejected this client, or at the deadline if any has;
 *   otherwise ERR_NO_QUORUM at the deadline; ERR_FOREIGN_DATA if the addresses lead to several clusters; ERR_ABORTED
 */
export async function discover(parts: DiscoveryParts): Promise<Discovered> {
  const { runtime, transport, self, seeds, timeoutMs, signal } = parts;
  const changes = new Changes(runtime.clock, new AbortController().signal);
  const failures = new Map<string, unknown>();
  const addresses = seeds.map(([, address]) => address);
  const answers = new ClusterAnswers(addresses, changes);
  const deadlineMs = runtime.clock.nowMs() + timeoutMs;
  const dial = ([peer, address]: Seed): LinkDialler =>
    new LinkDialler({
      ...{ runtime, self, peer, clusterId: undefined },
      connect: (ending) => transport.connect(address, ending),
      admit: (answer) => void answers.note(address, answer),
      onFailed: (error) => {
        failures.set(address, error);
        answers.note(address);
      },
    });
  const rejections = (): CodedError[] => [...failures.values()].filter(isRejection) as CodedError[];
  const diallers = seeds.map(dial);
  let found: Discovered | undefined;
  try {
    const isOver = (): boolean => answers.first !== undefined || rejections().length === seeds.length;
    await changes.until(isOver, timeoutMs, signal);
    found = answers.first && (await answers.onlyCluster(deadlineMs - runtime.clock.nowMs(), signal));
  } finally {
    for (const dialler of diallers) dialler.close();
  }
  if (signal?.aborted === true) throw abortedBy(signal);
  if (found !== undefined) return found;
  const reasons = seeds.map(([node, address]) => {
    const why = failures.has(address) ? messageOf(failures.get(address)) : 'no answer';
    return [node ?? address, `${node === undefined ? '' : `${node} at `}${address}: ${why}`] as const;
  });
  const [rejection] = rejections();
  const what = rejection === undefined ? `no member has answered within ${timeoutMs} ms` : 'cannot connect';
  const advice =
    rejection === undefined ? '. Check that the members run, and that these are their current addresses' : '';
  const line = `${what}: ${reasons.map(([, reason]) => reason).join('; ')}${advice}`;
  throw new CodedError(rejection?.code ?? 'ERR_NO_QUORUM', line, { reasons: Object.fromEntries(reasons) });
}
