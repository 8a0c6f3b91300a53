import { expect, test } from 'vitest';
import { auditCommands, emptyLedger, recordApplied } from '../../../src/workloads/app/command-ledger.ts';

test.each([
  [[3, 0], {}],
  [[0, 3, 2], {}],
  [[0], { lost: 1 }],
  [[3, 3], { lost: 1, doubled: 1 }],
  [[0, 3, 2, 2], { doubled: 1 }],
  [[0, 1, 3], { contradicted: 1 }],
])('if command 1 failed and 2 is unknown, applying %j has the faults %j', (applied, faults) => {
  const ledger = emptyLedger();
  for (const index of applied) recordApplied(ledger, index);
  const audit = auditCommands(ledger, { count: 4, failed: new Set([1]), unknown: new Set([2]) });
  expect(audit).toEqual({ acknowledged: 2, lost: 0, doubled: 0, contradicted: 0, ...faults });
});
