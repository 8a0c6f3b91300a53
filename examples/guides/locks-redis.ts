/** Redis's lock on `Kv`: set if absent with an expiry, delete if still mine. */
import { hasCode } from 'quorate/core';
import type { Kv, Lease } from 'quorate/services';

export async function redisLock(kv: Kv, name: string, lease: Lease) {
  const token = await kv.put(name, null, { ifRevision: 0, lease }).catch(falseOnConflict);
  if (token === false) return undefined; // another caller holds it: retry later
  return { token, release: () => kv.delete(name, { ifRevision: token }).catch(falseOnConflict) };
}

function falseOnConflict(error: unknown): false {
  if (hasCode(error, 'ERR_CONFLICT')) return false;
  throw error;
}
