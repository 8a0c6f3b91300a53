/** An entry of an app's state machine pauses between commands, with the same outcome. */
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

const entryAt = (index: number, payload: Uint8Array): Entry => ({
  index: index as LogIndex,
  reign: 1 as Reign,
  timeMs: 5,
  payload,
});
const batchAt = (index: number, commands: number[]): Entry =>
  entryAt(index, encodeBatch({ session: 1, batch: index - 1, acknowledgedBelow: 1 }, commands));

/** The machine returns the list that it keeps changing. */
function listState(onApply?: () => void): ReplicatedState {
  const definition = defineStateMachine<number, null, number[]>({ version: 1 }, () => {
    let list: number[] = [];
    return {
      apply(item) {
        onApply?.();
        list.push(item);
        if (item < 0) throw Object.assign(new Error('negative'), { details: { list } });
        return list;
      },
      query: () => list,
      snapshot: () => list,
      restore(saved) {
        list = saved as number[];
      },
    };
  });
  const state = new ReplicatedState(definition, firstEpoch);
  state.apply(entryAt(1, encodeOpen(undefined, 'n')));
  state.apply(batchAt(2, [0]));
  return state;
}

test.each([
  ['alone', 1],
  ['beside the copy of a snapshot trial', 2],
])('%s, a step runs at most one command on each instance', async (_, instances) => {
  let runs = 0;
  const [paused, whole] = [listState(() => runs++), listState()];
  if (instances === 2) await paused.trials.tryNow({ clock: undefined, comparesResults: true });
  const entry = batchAt(3, [1, -2, 3, 4]);
  const steps: number[] = [];
  for (;;) {
    runs = 0;
    const outcome = paused.apply(entry, () => true);
    steps.push(runs);
    if (outcome !== undefined) {
      expect(outcome).toEqual(whole.apply(entry));
      break;
    }
    expect([paused.isWithinEntry, paused.appliedIndex]).toEqual([true, 2]);
  }
  expect(steps).toEqual(instances === 1 ? [1, 1, 1, 1] : [1, 1, 1, 2, 1, 1, 1]);
  expect(paused.stateHash()).toBe(whole.stateHash());
  expect(paused.trials.failure).toBeUndefined();
});
