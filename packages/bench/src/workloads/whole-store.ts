/** Work on all keys of a store: filling it before a load, and reading it afterwards. */
import { CodedError } from '@quorate/core';
import { writesAtFault } from '../measurement/account.ts';
import type { WriteAudit } from '../measurement/result.ts';
import type { Evidence } from './kind.ts';

const callsAtOnce = 256;

/** Stops at the first error, because leaving a loop over a generator ends it for all. */
export async function callForEach<T>(
  items: Generator<T>,
  call: (item: T) => Promise<unknown>,
): Promise<void> {
  const caller = async (): Promise<void> => {
    for (const item of items) await call(item);
  };
  await Promise.all(Array.from({ length: callsAtOnce }, caller));
}

export function* numbersBelow(count: number): Generator<number> {
  for (let number = 0; number < count; number++) yield number;
}

/** A write at fault overrules the verdict of the evidence, and a store that does not answer cannot pass. */
export async function afterFinalReads(
  evidence: Evidence,
  readAll: () => Promise<WriteAudit | undefined>,
): Promise<Evidence> {
  try {
    const audit = await readAll();
    if (audit === undefined) return evidence;
    const fault = writesAtFault(audit);
    if (fault === undefined) return { ...evidence, audit };
    return { ...evidence, audit, judge: async () => ({ verified: false, verdictNote: fault }) };
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const verdictNote = `the store did not answer after the load: ${error.message}`;
    return {
      ...evidence,
      async judge() {
        const verdict = await evidence.judge();
        return verdict.verified === false ? verdict : { verified: null, verdictNote };
      },
    };
  }
}
