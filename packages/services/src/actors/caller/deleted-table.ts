/** What a process does about the table of an earlier release, if its own code has none. */
import { indexStatus, tableIdentity } from '@quorate/cluster/store/format/row-indexes';
import type { CallOptions } from '@quorate/consensus';
import { pause } from '@quorate/core/internal';
import { type Retrying, repeat } from '../../client/repeat.ts';
import type { Head, TableHead } from '../indexes/index-head.ts';
import { settleHead } from '../indexes/index-upkeep.ts';
import type { ActorGroup } from '../message.ts';
import { shapeOf } from '../tables/table.ts';
import { layoutOf } from './table-rules.ts';

const lookEveryMs = 1_000;
const noSignature = '';

/**
 * Nothing keeps a migration of this code from changing a column, and actors have its result before they store it. So if a
 * column is older than a migration, this code acts like a newer release that declares no columns: they all raise, and it
 * objects to each challenge. Code with a table and as many migrations declares them again, and ends this work.
 *
 * @param migrations how many this code has
 * @returns whether they are withdrawn, which `keepWithdrawn` then has to keep up
 */
export async function withdrawColumns(
  group: ActorGroup,
  migrations: number,
  options: CallOptions,
): Promise<boolean> {
  let isWithdrawn = false;
  const nextOf = (head: Head): Head | undefined => {
    const { table } = head;
    isWithdrawn = false;
    if (table === undefined || head.status === indexStatus.dropped) return undefined;
    if (table.signatures[0] !== noSignature) return withoutColumns(head, table, migrations);
    isWithdrawn = migrations >= head.openedWith;
    return isWithdrawn && table.challengedAtMs > 0
      ? { ...head, table: { ...table, challengedAtMs: 0 } }
      : undefined;
  };
  await settleHead(group, tableIdentity, nextOf, options);
  return isWithdrawn;
}

export function keepWithdrawn(group: ActorGroup, migrations: number, retrying: Retrying): Promise<void> {
  const { clock, signal } = retrying;
  return repeat(retrying, async () =>
    (await withdrawColumns(group, migrations, { signal, timeoutMs: 30_000 }))
      ? pause(clock, lookEveryMs, signal)
      : 'done',
  );
}

/** @returns undefined if the columns have had all migrations of this code, which then is the older one */
function withoutColumns(head: Head, table: TableHead, migrations: number): Head | undefined {
  const layout = layoutOf(table);
  if (migrations < head.since || Object.values(layout.columns).every(([, since]) => since >= migrations))
    return undefined;
  return {
    ...head,
    openedWith: migrations,
    table: {
      layout: JSON.stringify({ ...layout, columns: {} }),
      shape: shapeOf([]),
      signatures: [noSignature],
      challengedAtMs: 0,
    },
  };
}
