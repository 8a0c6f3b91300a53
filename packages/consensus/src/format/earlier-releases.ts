/**
 * How clients and replicas learn whether the other side decodes values with types (level 3), and what an earlier release is
 * sent instead. An earlier release drops a message with a new kind or field, so both signals fit into existing ones.
 */
import { decodeValue, encodeValue, encodeWithin, messageOf } from '@quorate/core';
import { carriedLimits, hasExtensionTypes, typedLimits, withoutTypes } from '@quorate/core/internal';
import type { Failure, Outcomes } from './outcomes.ts';

/** A client that decodes types numbers its requests from here on. Earlier clients stay below. */
export const firstRequestWithTypes = 2 ** 52;

/**
 * As the queries of a read, this asks the leader whether commands may hold types. It is no list, so an earlier release
 * rejects it, which is the right answer.
 */
export const typesQuestion = encodeValue('types');

/** Encoded outcomes as an earlier release produced them: a Buffer is plain bytes, and any other type is a failure. */
export function outcomesWithoutTypes(encoded: Uint8Array): Uint8Array {
  if (!hasExtensionTypes(encoded)) return encoded;
  const [values, given] = decodeValue(encoded, typedLimits) as Outcomes;
  const failures: Failure[] = [...(given ?? [])];
  const plain = values.map((value, at) => {
    try {
      return withoutTypes(value);
    } catch (error) {
      failures.push([at, `the result needs a later release of Quorate in this process: ${messageOf(error)}`]);
      return null;
    }
  });
  return encodeWithin(carriedLimits, [plain, failures.length === 0 ? null : failures]);
}
