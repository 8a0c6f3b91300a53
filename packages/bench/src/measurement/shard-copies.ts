/** Which copies of shards a migration has moved, and whether it should have. */
import type { MigrationRecord } from './result.ts';

type Placement = readonly { readonly members: readonly string[] }[];

/** @param placements as they were seen one after the other, so that a copy which moved there and back counts too */
export function countCopies(placements: readonly Placement[], newNode: string): MigrationRecord['copies'] {
  const [first = []] = placements;
  const atEnd = (placements.at(-1) ?? []).flatMap(({ members }) => members);
  const elsewhere = first.flatMap(({ members }, shard) => {
    const holders = new Set(placements.flatMap((placement) => placement[shard]?.members ?? []));
    return [...holders].filter((node) => node !== newNode && !members.includes(node));
  });
  return {
    total: atEnd.length,
    toNewNode: atEnd.filter((node) => node === newNode).length,
    toOtherNodes: elsewhere.length,
  };
}

/** What is wrong with a migration, in a few words; undefined if nothing is, or there was none. */
export function migrationFault(
  migration: Pick<MigrationRecord, 'failure' | 'copies'> | undefined,
  { wasStruck }: { readonly wasStruck: boolean },
): string | undefined {
  if (migration === undefined) return undefined;
  const { failure, copies } = migration;
  if (failure !== undefined) return `the migration FAILED: ${failure}`;
  // A node that a fault keeps away for long rightly loses its copies.
  if (wasStruck) return undefined;
  if (copies.toOtherNodes > 0) return `${copies.toOtherNodes} of the copies moved between OLD nodes`;
  return copies.toNewNode === 0 ? 'the new node took NO copy' : undefined;
}
