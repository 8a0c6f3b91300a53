/** Whether a member that has started has received the keys that the others hold, for `Cluster.ready`. */
import type { ServiceActors } from '@quorate/cluster/groups/service-actor';
import { hasCode } from '@quorate/core';
import { answers, type Request } from './message.ts';

/**
 * It does not wait for members that cannot be reached or do not run the store, or the cluster could never become ready
 * after an outage from which one member has not returned.
 */
export async function reasonNotCaughtUp(
  actors: Required<ServiceActors<Request>>,
  node: string,
  timeoutMs: number,
): Promise<string | undefined> {
  const ask = (asked: string, request: Request) =>
    actors.at(asked).ask(request, { timeoutMs: timeoutMs / 2 });
  const peers: string[] = [];
  const find = async (peer: string): Promise<void> => {
    const mayHaveKeys = await ask(peer, ['status']).then(
      () => true,
      (error: unknown) => hasCode(error, 'ERR_ASK_TIMEOUT'),
    );
    if (mayHaveKeys) peers.push(peer);
  };
  await Promise.all(actors.voters.filter((peer) => peer !== node).map(find));
  const answer = await ask(node, ['catch-up', peers]).catch(() => undefined);
  if (answer === undefined) return 'has not started AvailableKv yet';
  if (answers.catchUp(answer, 'answer')) return undefined;
  return `has not received the keys of AvailableKv from ${peers.sort().join(', ')} yet`;
}
