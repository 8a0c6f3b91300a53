/** The memory guard for Quorate's own service actors, whose data does not pass through a log. */

import { shortageMessage } from '@quorate/consensus/format/recognized-texts';
import type { MemoryRoom } from '@quorate/consensus/replica/memory/memory-gate';
import { CodedError, type NodeId } from '@quorate/core';
import type { ServiceContext } from '../../groups/service-actor.ts';

/** The property under which a `ServiceContext` has its `MemoryRoom`. It is a symbol, because it is not offered to apps. */
export const memoryKey: unique symbol = Symbol.for('quorate.memory');

/**
 * @param isCopy whether this node gets data that its peers have. Then only its own memory counts, and it may use a part
 * of its reserve, because a node of a full cluster has to get all of its data back after a restart.
 * @throws CodedError ERR_OVERLOADED, with the detail `resource` if a member is full, and without it if a retry may succeed
 */
export function requireMemory(
  context: Pick<ServiceContext<never>, 'peers'> & { readonly [memoryKey]?: MemoryRoom },
  { isCopy = false }: { readonly isCopy?: boolean } = {},
): void {
  const memory = context[memoryKey];
  const members = context.peers.nodes as readonly NodeId[];
  const shortage = memory?.shortageAmong(isCopy ? [] : members);
  const isExhausted = shortage?.isConfirmed === true && !shortage.hasReserve && !shortage.isCausedByApp;
  if (isCopy && !isExhausted && memory?.mayOverflow(0, members) !== true) return;
  if (shortage?.isConfirmed === true)
    throw new CodedError('ERR_OVERLOADED', shortageMessage(shortage.description, false), {
      resource: 'memory',
    });
  if (shortage !== undefined || memory?.mayOverflow(0, members) === true)
    throw new CodedError('ERR_OVERLOADED', 'a node is close to its memory limit', {});
}
