/**
 * Resolves host names for diallers, with one lookup at a time for each name.
 *
 * A lookup cannot be cancelled, and a process runs only two at once. If every attempt began its own, those for a name that
 * hangs would pile up in front of all others, and a resolver that is slower than an attempt would never be of use.
 */
import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { systemClock } from '../async/clock.ts';

interface Lookup {
  readonly addresses: Promise<LookupAddress[]>;
  usableUntilMs: number;
}

/** The answer to a lookup that took this long may arrive between two attempts, so it is kept for as long again. */
const slowMs = 2_000;
const lookups = new Map<string, Lookup>();

export const sharedLookup: LookupFunction = (host, { all, hints }, callback) => {
  for (const [name, { usableUntilMs }] of lookups)
    if (usableUntilMs <= systemClock.nowMs()) lookups.delete(name);
  const lookup = lookups.get(host) ?? beginLookup(host, hints);
  lookups.set(host, lookup);
  lookup.addresses.then(
    (found) =>
      all === true ? callback(null, found) : callback(null, found[0]?.address ?? '', found[0]?.family),
    (error) => callback(error, []),
  );
};

function beginLookup(host: string, hints = 0): Lookup {
  const beganMs = systemClock.nowMs();
  const addresses = new Promise<LookupAddress[]>((resolve, reject) =>
    dns.lookup(host, { all: true, hints }, (error, found) => (error ? reject(error) : resolve(found))),
  );
  const lookup = { addresses, usableUntilMs: Number.POSITIVE_INFINITY };
  const end = (isFound: boolean): void => {
    const nowMs = systemClock.nowMs();
    lookup.usableUntilMs = isFound && nowMs - beganMs >= slowMs ? nowMs + slowMs : nowMs;
  };
  addresses.then(
    () => end(true),
    () => end(false),
  );
  return lookup;
}
