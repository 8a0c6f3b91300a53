/** Records which numbered commands were applied. They arrive almost in order, so only the exceptions take memory. */
import type { WriteAudit } from '../../measurement/result.ts';

export interface CommandLedger {
  /** One more than the highest number that was applied. */
  end: number;
  /** The numbers below `end` that were not applied. */
  readonly skipped: Set<number>;
  readonly doubled: Set<number>;
}

/** What the clients were told about the commands below `count`. Those in neither set were acknowledged. */
export interface CommandOutcomes {
  count: number;
  readonly failed: Set<number>;
  readonly unknown: Set<number>;
}

export function emptyLedger(): CommandLedger {
  return { end: 0, skipped: new Set(), doubled: new Set() };
}

export function recordApplied(ledger: CommandLedger, index: number): void {
  if (index < ledger.end) {
    if (!ledger.skipped.delete(index)) ledger.doubled.add(index);
    return;
  }
  while (ledger.end < index) ledger.skipped.add(ledger.end++);
  ledger.end += 1;
}

export function auditCommands(
  ledger: CommandLedger,
  { count, failed, unknown }: CommandOutcomes,
): WriteAudit {
  const isApplied = (index: number): boolean => index < ledger.end && !ledger.skipped.has(index);
  let lost = 0;
  for (let index = 0; index < count; index++) {
    if (!isApplied(index) && !failed.has(index) && !unknown.has(index)) lost += 1;
  }
  return {
    acknowledged: count - failed.size - unknown.size,
    lost,
    doubled: ledger.doubled.size,
    contradicted: [...failed].filter(isApplied).length,
  };
}
