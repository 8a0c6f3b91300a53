/** When a stop saves a large state again. */
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { expect, test, vi } from 'vitest';
import { encodeBatch, encodeOpen, encodeStop } from '../../../consensus/src/format/payload.ts';
import type { Entry } from '../../../consensus/src/protocols/protocol.ts';
import { ReplicatedState } from '../../../consensus/src/state/replicated-state.ts';
import { firstEpoch } from '../../../consensus/test/replica/first-epoch.ts';
import { keeperOf } from '../../../consensus/test/replica/keeper-of.ts';
import { commandKind } from '../../src/format/message.ts';
import services from '../../src/machine.ts';

const long = 'x'.repeat(2 ** 19);

/** A replica whose snapshot holds two long values, and which has applied one small write since. */
async function savedReplica(definition: StateMachineDefinition = services) {
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1);
  const { keeper, snapshots } = await keeperOf(state, { everyBytes: 2 ** 30 });
  function apply(payload: Uint8Array): void {
    const entry = { index: state.appliedIndex + 1, reign: 1, timeMs: 0, payload } as Entry;
    state.apply(entry);
    keeper.applied({ epoch: 1, index: entry.index, reign: entry.reign }, payload.length);
  }
  function propose(...command: unknown[]): void {
    const batch = state.appliedIndex;
    apply(encodeBatch({ session: 1, batch, acknowledgedBelow: batch }, [command]));
  }
  async function savesAtStop(): Promise<boolean> {
    keeper.stop();
    await keeper.takeLast();
    return snapshots.latest(0)?.index === state.appliedIndex;
  }
  apply(encodeOpen(undefined, 'nonce'));
  for (const key of ['a', 'a', 'b']) propose(commandKind.put, key, long);
  keeper.want();
  await keeper.written;
  propose(commandKind.put, 'small', 1);
  return { state, keeper, snapshots, apply, propose, savesAtStop };
}

type Replica = Awaited<ReturnType<typeof savedReplica>>;

async function migrate({ state, apply }: Replica): Promise<void> {
  const epoch = { ...firstEpoch, number: 2, designatedLeader: firstEpoch.members[0], machineVersion: 2 };
  apply(encodeStop(epoch, 'nonce'));
  await state.migrate();
}

test('the services keep their snapshot after a small write', async () => {
  expect(await (await savedReplica()).savesAtStop()).toBe(false);
});

test.each<[string, (replica: Replica) => unknown]>([
  ['a large write', ({ propose }) => propose(commandKind.put, 'c', long)],
  ['many small writes', ({ propose }) => Array.from({ length: 100 }, () => propose(commandKind.put, 'c', 1))],
  ['a small command that deletes much', ({ propose }) => propose(commandKind.delete, 'a', {})],
  ['a small write that replaces much', ({ propose }) => propose(commandKind.put, 'a', 1)],
  ['damage to the snapshot', ({ snapshots }) => snapshots.foundDamaged(snapshots.latest(0) ?? expect.fail())],
  ['a migration', migrate],
  [
    'a migration whose snapshot has failed',
    async (replica) => {
      await migrate(replica);
      vi.spyOn(replica.snapshots, 'create').mockRejectedValueOnce(new Error('the disk is full'));
      replica.keeper.takeIfDue();
    },
  ],
])('the services are saved after %s', async (_, change) => {
  const replica = await savedReplica();
  await change(replica);
  expect(await replica.savesAtStop()).toBe(true);
});

test("an app's state machine is saved after a small write", async () => {
  const list = defineStateMachine({ version: 1 }, () => {
    let items: unknown[] = [];
    return {
      apply: (item) => items.push(item),
      query: () => null,
      digest: () => items.length,
      snapshot: () => items,
      restore(saved) {
        items = saved as unknown[];
      },
    };
  });
  expect(await (await savedReplica(list)).savesAtStop()).toBe(true);
});
