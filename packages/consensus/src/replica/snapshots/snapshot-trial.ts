/**
 * Restores the snapshot of a stop on a second machine before it takes the place of the log.
 *
 * An app with little data has never needed its `snapshot` and `restore`, so a flaw in them shows first at a stop. The log
 * still gives the right state then, and the snapshot would lose it or refuse every later start.
 */
import { CodedError, decodeValue, encodeValue, stateLimits } from '@quorate/core';
import type { StateMachine, StateMachineDefinition } from '../../state-machine.ts';
import { createMachine, digestOf, thrownBy } from '../app-machine.ts';
import { readBy, SnapshotChunks, takeSnapshotOf } from './state-bytes.ts';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

/** A larger snapshot is not tried: that would take the time which the stop has for saving. */
export const triedBytesMax = 4 * 2 ** 20;

/**
 * @param machine of `definition`; it has applied commands, and gets no further ones
 * @returns false if the snapshot is `null`, which may stand for a `snapshot` that is not written yet
 * @throws CodedError ERR_MODULE_INVALID when the snapshot does not bring the state back
 */
export async function trySnapshot(machine: Machine, definition: StateMachineDefinition): Promise<boolean> {
  const { asBytes, bytes } = await savedBy(machine);
  // A copy, because decoded bytes are views, which `restore` may change.
  const saved = asBytes ? undefined : decodeValue(bytes.slice(), stateLimits);
  if (saved === null) return false;
  const digest = encodeValue(digestOf(machine));
  const restored = createMachine(definition);
  try {
    if (asBytes) await readBy((chunks) => restored.restore(chunks), streamOf(bytes));
    else await restored.restore(saved);
  } catch (error) {
    throw thrownBy('restore', error);
  }
  if (Buffer.compare(encodeValue(digestOf(restored)), digest) !== 0) throw notRestored('digest');
  // Streams are not compared: equal states may be cut into other parts.
  if (!asBytes && Buffer.compare((await savedBy(restored)).bytes, bytes) !== 0) throw notRestored('snapshot');
  return true;
}

async function savedBy(machine: Machine): Promise<{ readonly asBytes: boolean; readonly bytes: Uint8Array }> {
  const body = takeSnapshotOf(machine, () => true);
  return { asBytes: body.asBytes, bytes: await new SnapshotChunks(body).all() };
}

async function* streamOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  if (bytes.byteLength > 0) yield bytes;
}

function notRestored(method: 'digest' | 'snapshot'): CodedError {
  return new CodedError(
    'ERR_MODULE_INVALID',
    `after restore() of the state machine, ${method}() gives another value than before: snapshot() and restore() have ` +
      'to carry the whole state. The log still holds it; mend them before a snapshot is due by snapshotEveryBytes',
    { method: 'restore' },
  );
}
