/** All workloads, by name. */

import { optionInvalid } from '@quorate/core';
import { appKind } from './app/app-workload.ts';
import { bankKind } from './bank.ts';
import { filesKind } from './files.ts';
import type { WorkloadKind } from './kind.ts';
import { kvKind } from './kv.ts';
import { listAppendKind } from './list-append.ts';
import { lockKind } from './lock.ts';
import { migrationKind } from './migration.ts';
import { registerKind } from './register.ts';

const kinds: readonly WorkloadKind[] = [
  registerKind,
  kvKind,
  lockKind,
  bankKind,
  listAppendKind,
  migrationKind,
  filesKind,
];

/** The choices of `--workload`. The workload `app` is chosen by `--state-machine` instead. */
export const workloadNames = kinds.map(({ name }) => name);

/** The bare state machine, with which the others are compared. */
export const workloadDefault = registerKind.name;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function workloadNamed(name = workloadDefault): WorkloadKind {
  const kind = [...kinds, appKind].find((one) => one.name === name);
  if (kind === undefined) throw optionInvalid('--workload', name, workloadNames.join(', '));
  return kind;
}
