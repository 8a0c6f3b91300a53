/** Copies the `argument` of an actor for another thread. */
import { types } from 'node:util';
import { checkView } from '../attachments.ts';
import { CodedError, messageOf } from '../errors/coded-error.ts';

/** @throws CodedError `ERR_OPTION_INVALID` if it cannot be cloned, or would arrive changed */
export function copyOfArgument(argument: unknown): unknown {
  try {
    checkViewsIn(argument);
    return structuredClone(argument);
  } catch (cause) {
    const line = `option argument cannot be copied to another thread: ${messageOf(cause)}`;
    throw new CodedError('ERR_OPTION_INVALID', line, { option: 'argument' }, { cause });
  }
}

function checkViewsIn(argument: unknown): void {
  // The loop also visits what it adds, and each object only once.
  const found = new Set([argument]);
  for (const value of found) {
    if (ArrayBuffer.isView(value)) checkView(value);
    else if (typeof value === 'object' && value !== null)
      for (const part of types.isMap(value) || types.isSet(value) ? value : Object.values(value))
        if (typeof part === 'object') found.add(part);
  }
}
