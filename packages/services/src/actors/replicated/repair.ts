/** The command with which an operator replaces or removes an actor. It runs no code of the app. */
import { integer, schemaViolation } from '@quorate/core';
import { checkName, checkWhole } from '../../format/limits.ts';
import { valueBytesMax } from '../../format/value.ts';
import type { Repair } from '../message.ts';
import { decodeState } from '../packed-state.ts';
import type { Actors } from './actor-table.ts';
import { type Change, tagOf } from './effects.ts';

/** The lower tags have other meanings. */
export const lowestTag = 2;
const migrationsMax = 2 ** 31 - 1;
const revisionSchema = integer();

/** @throws CodedError */
export function checkedRepair([, id, revision, state, migrations, tag]: readonly unknown[]): Repair {
  checkName('id', id);
  if (state !== null) {
    if (!(state instanceof Uint8Array) || state.length > valueBytesMax)
      throw schemaViolation('state', `null, or up to ${valueBytesMax} bytes`, state);
    // Nobody could read an actor whose state cannot be decoded, not even to repair it again.
    decodeState(state);
  }
  return [
    id as string,
    revisionSchema(revision, 'revision'),
    state,
    checkWhole('migrations', migrations, 0, migrationsMax),
    checkWhole('tag', tag, lowestTag),
  ];
}

/**
 * The new tag voids the handlers that have seen the former state. The change has no records, so the actor becomes stale in
 * each index.
 * @returns undefined if the actor has another revision
 */
export function changeOfRepair(
  actors: Actors,
  [id, revision, state, migrations]: Repair,
): Change | undefined {
  const actor = actors.get(id);
  if ((actor?.revision ?? 0) !== revision) return undefined;
  return [id, tagOf(actor), state ?? 'removed', null, migrations, null];
}
