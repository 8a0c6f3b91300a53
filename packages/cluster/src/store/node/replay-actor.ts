/** Rebuilds the groups for a backup from the store, in a thread of its own, and hands their snapshots over on request. */

import { encodeNextEpoch } from '@quorate/consensus/format/epoch';
import { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import { type Behavior, defineActor, silentLog } from '@quorate/core';
import { errorFromData, errorToData } from '@quorate/core/internal';
import { placeOf } from '@quorate/storage/stores/store-options';
import { loadMachine } from '../../node/node-machines.ts';
import { partsOfSnapshot } from '../../node/part-stream.ts';
import { platformOf } from '../../platform/platform.ts';
import { freeze } from '../move/frozen-store.ts';
import { type ReplayedGroup, replayGroups } from '../move/replay-groups.ts';
import type { ReplayAnswer, ReplayArgument } from '../move/replay-messages.ts';
import { GroupScratch, scratchDiskOf } from './scratch.ts';

export default defineActor<null, ReplayAnswer>((context): Behavior<null, ReplayAnswer> => {
  const platform = platformOf(context.clock);
  platform.replaceGlobals?.();
  platform.outliveAppErrors(silentLog);
  const { storage, prefix, revision, stateMachine, stateMachines, rowMover } =
    context.argument as ReplayArgument;
  const { clock } = context;
  const disk = scratchDiskOf({
    clock,
    directory: placeOf(storage).scratchDirectory,
    budgets: new NodeBudgets(clock),
    warn: () => undefined,
  });
  async function* answers(): AsyncGenerator<ReplayAnswer, null> {
    const store = await platform.openStore(storage, { access: 'read' });
    const rows =
      rowMover === undefined
        ? undefined
        : await (await import('../rows/move/row-backup.ts')).RowBackup.open({
            store,
            storage,
            clock,
            rowMover,
          });
    const groups = replayGroups({
      rows,
      store,
      prefix,
      revision: (await freeze(store, clock)) ?? revision,
      clock,
      newScratch: () => disk && new GroupScratch(disk),
      async loadMachine(key) {
        const module = key === undefined ? stateMachine : stateMachines.get(key);
        return module === undefined ? undefined : loadMachine(module, {}, platform);
      },
    });
    for await (const group of groups) yield* answersFor(group);
    for await (const step of rows?.groups() ?? [])
      yield* typeof step === 'number' ? [{ readBytes: step }] : answersFor(step);
    return null;
  }
  const remaining = answers();
  return {
    receive: () =>
      remaining.next().then(
        ({ value }) => value,
        (error: unknown) => {
          // Only a coded error becomes the reply; any other would restart the actor.
          throw errorFromData(errorToData(error));
        },
      ),
  };
});

async function* answersFor({ snapshot, epoch, ...group }: ReplayedGroup): AsyncGenerator<ReplayAnswer> {
  yield { group, epoch: encodeNextEpoch(epoch) };
  for await (const [, bytes, isLast] of partsOfSnapshot(snapshot)) yield { bytes, isLast };
}
