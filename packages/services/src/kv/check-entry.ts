/** Checks a key and its value as `Kv.put` does, for an import that must find a bad record before it writes anything. */
import { keyTtlMsOf } from '../client/conditions.ts';
import { checkName } from '../format/limits.ts';
import { toStored } from '../format/value.ts';

/** @throws CodedError ERR_OPTION_INVALID */
export function checkEntry(key: string, value: unknown, ttlMs: number | undefined): void {
  checkName('key', key);
  toStored(value);
  keyTtlMsOf({ ttlMs });
}
