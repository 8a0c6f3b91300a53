/** Reserves memory and disk on a node before it gets a replica. The node decides, in `node/replica-room.ts`. */

import { nodeActorOf } from '@quorate/consensus/client/node-actors';
import type { Lack, Purpose, RoomAnswer, RoomQuestion } from '@quorate/consensus/format/room-message';
import { CodedError, hasCode, type NodeId } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { type ChangedGroup, type GroupClient, lookAgainMs } from './confirmed-epoch.ts';

/** A question may be lost, so it is repeated. A slow answer gets longer each time. */
const answerMs = { first: 1_000, max: 16_000 };
const checkEveryMs = 500;

/** The node that has no room, if that is the reason of the error. */
export function nodeWithoutRoom(error: unknown): NodeId | undefined {
  if (!(error instanceof CodedError) || error.details['resource'] === undefined) return undefined;
  return error.code === 'ERR_OVERLOADED' ? (error.details['node'] as NodeId | undefined) : undefined;
}

/** Disposing releases the room of the copies that have not begun. */
export class RoomReservations implements Disposable {
  readonly #asked: { readonly client: GroupClient; readonly group: number; readonly node: NodeId }[] = [];

  /** @throws CodedError ERR_OVERLOADED with the details `node` and `resource`; ERR_NO_QUORUM without an answer */
  async reserve(changed: ChangedGroup, node: NodeId, purpose: Purpose): Promise<void> {
    const { client, group } = changed;
    const sources = (): readonly NodeId[] =>
      [client.leader ?? [], client.epoch?.members ?? []].flat().filter((member) => member !== node);
    this.#asked.push({ client, group, node });
    const measured = await ask(changed, sources, { type: 'measure', group });
    if (measured?.type !== 'size') return;
    const answer = await ask(changed, () => [node], { type: 'reserve', group, size: measured.size, purpose });
    if (answer?.type === 'lack') throw noRoom(node, changed.name, answer);
  }

  [Symbol.dispose](): void {
    // A reservation expires by itself if this is lost.
    for (const { client, group, node } of this.#asked)
      nodeActorOf(client, node)?.tell({ type: 'report-roles', room: { type: 'release', group } });
  }
}

/** Resolves with the error if one of the nodes drops its copy for lack of room, or with nothing once `signal` is aborted. */
export async function droppedCopy(
  { client, group, name, operation }: ChangedGroup,
  nodes: readonly NodeId[],
  signal: AbortSignal,
): Promise<CodedError | undefined> {
  for (;;) {
    await pause(operation.clock, checkEveryMs, signal);
    if (signal.aborted) return undefined;
    for (const node of nodes) {
      const answer = await nodeActorOf(client, node)
        ?.ask({ type: 'report-roles', room: { type: 'check', group } }, { timeoutMs: answerMs.first, signal })
        .catch(() => undefined);
      if (answer?.type === 'lack') return noRoom(node, name, answer);
    }
  }
}

function noRoom(node: NodeId, name: string, { description, resource }: Lack): CodedError {
  const line = `node ${node} has no room for group ${name}: ${description}`;
  return new CodedError('ERR_OVERLOADED', line, { node, resource });
}

/** Asks the nodes in turn until one answers. Undefined if the group has been removed, or no node is known. */
async function ask(
  { client, operation }: ChangedGroup,
  nodes: () => readonly NodeId[],
  room: RoomQuestion,
): Promise<RoomAnswer | undefined> {
  for (let turn = 0, timeoutMs = answerMs.first; client.isRemoved !== true; turn++) {
    const node = nodes()[turn % nodes().length];
    const actor = node && nodeActorOf(client, node);
    if (actor === undefined) break;
    const why = room.type === 'measure' ? 'no quorum in time' : `${node} did not catch up in time`;
    const late = () => new CodedError('ERR_NO_QUORUM', `the epoch was not changed: ${why}`, { node });
    const failed = (error: unknown): RoomAnswer => {
      if (hasCode(error, 'ERR_ASK_TIMEOUT')) timeoutMs = Math.min(1.5 * timeoutMs, answerMs.max);
      return { type: 'retry' };
    };
    const answer = await operation.wait(
      () => actor.ask({ type: 'report-roles', room }, { timeoutMs, signal: operation.signal }).catch(failed),
      late,
    );
    if (answer?.type !== 'retry') return answer;
    await operation.wait(() => operation.pause(lookAgainMs), late);
  }
  return undefined;
}
