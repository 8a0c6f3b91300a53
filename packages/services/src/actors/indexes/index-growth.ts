/** What a backfill adds to the storage, for the guards of the disk and the memory. */
import type { EffectSize } from '@quorate/consensus/state/effects';
import { actorCommandKind } from '../message.ts';
import { bytesFrom } from '../replicated/pages/bytes.ts';
import { checkedIndexChange } from './index-change.ts';
import { keysIn } from './index-keys.ts';

/** The place of a row in the tree, and its framing. */
const rowBytes = 32;

/** A change of heads alone adds nothing, so an index can be dropped on a full disk. */
export function addsEntries(command: unknown): boolean {
  return recordsIn(command).length > 0;
}

/** @returns the size with the rows that these commands write to indexes */
export function withEntries({ bytes, rows }: EffectSize, commands: readonly unknown[]): EffectSize {
  const size = { bytes, rows };
  for (const [id, record] of commands.flatMap(recordsIn))
    for (const row of [record, ...keysIn(record)]) {
      size.bytes += rowBytes + id.length + row.length;
      size.rows++;
    }
  return size;
}

function recordsIn(command: unknown): [id: string, record: string][] {
  if (!Array.isArray(command) || command[0] !== actorCommandKind.changeIndexes) return [];
  try {
    return checkedIndexChange(command[1]).actors.flatMap(([id, , records]) =>
      records.filter((one) => one !== null).map((one): [string, string] => [id, bytesFrom(one)]),
    );
  } catch {
    // The replicas reject it.
    return [];
  }
}
