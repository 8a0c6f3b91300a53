/**
 * Validates reads of several shards that rely on the absence of keys, for a client that may not take locks.
 *
 * All shards validate the reads twice. If their histories show that no such key was written from before the first round
 * until after the second, none has come and gone, so all reads held at the moment between the rounds. A transaction that
 * some shard had applied by then was prepared in all of its shards, so the second round meets its locks or its writes.
 */
import { CodedError, hasCode } from '@quorate/core';
import { failureIn, mapSettled } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { ChangePage, Position, ReadSet, Selector } from '../format/message.ts';
import type { Shards } from '../shard/shards.ts';
import type { ShardAccess } from './coordinator.ts';

const queriesAtOnce = 256;

/** @throws CodedError ERR_CONFLICT */
export async function validateByHistory(
  shards: Shards,
  accessed: readonly ShardAccess[],
  call: Call,
  validateEach: () => Promise<unknown>,
): Promise<void> {
  const watched = await Promise.all(
    accessed.map(async ({ shard, reads }) => {
      const group = shards.at(shard);
      const [after] = await call.read((options) => group.query<Position>(['position', 'kv', ''], options));
      return selectorsOf(reads).map((selector) => ({ group, selector, after }));
    }),
  );
  await validateEach();
  await validateEach();
  const failure = failureIn(
    await mapSettled(watched.flat(), queriesAtOnce, async ({ group, selector, after }) => {
      // A page without room for a change only tells whether there is one.
      const { hasMore } = await call
        .read((options) => group.query<ChangePage>(['changesOf', 'kv', selector, after, 0], options))
        .catch((error: unknown) => {
          throw hasCode(error, 'ERR_COMPACTED') ? conflictAt(selector) : error;
        });
      if (hasMore === true) throw conflictAt(selector);
    }),
  );
  if (failure !== undefined) throw failure.reason;
}

function selectorsOf({ keys, ranges }: ReadSet): Selector[] {
  const prefixes = new Set(ranges.map(([prefix]) => prefix));
  return [
    ...keys.filter(([, revision]) => revision === 0).map(([key]): Selector => [key, true]),
    ...Array.from(prefixes, (prefix): Selector => [prefix, false]),
  ];
}

function conflictAt([name, isKey]: Selector): CodedError {
  return isKey
    ? new CodedError('ERR_CONFLICT', `the key ${JSON.stringify(name)} has changed`, { key: name })
    : new CodedError('ERR_CONFLICT', `the keys under ${JSON.stringify(name)} have changed`, { prefix: name });
}
