/** The state machine of most tests on etcd, and what they look at in the simulated etcd. */
import { defineStateMachine } from '@quorate/consensus';
import { decodeSnapshots, type SnapshotInfo } from '../../../cluster/src/store/format/values.ts';
import { keysOf } from '../../../storage/src/stores/keys.ts';
import { type SimulatedInstance, simulatedPrefix } from '../instances/instance.ts';
import type { InstancesRun } from '../instances/simulate-instances.ts';

export const patient = { timeoutMs: 120_000 };
export const keys = keysOf(simulatedPrefix);
/** A snapshot is due after eight small records. */
export const tuning = { snapshotEveryBytes: 8 * 1_024 };

interface LedgerOptions {
  /** Added to each snapshot. */
  readonly ballastBytes?: number;
  /** Whether it always has a deadline ahead, so that lease time passes. */
  readonly isTimed?: boolean;
}

/** A list of ids. A command returns its number in the list. */
export function ledgerWith({ ballastBytes = 0, isTimed = false }: LedgerOptions) {
  return defineStateMachine<string, null, number, readonly string[]>({ version: 1 }, () => {
    let ids: string[] = [];
    return {
      apply: (id) => ids.push(id.trimEnd()),
      query: () => ids,
      digest: () => `${ids.length} ${ids.at(-1)}`,
      ...(isTimed && { wakeAtMs: () => 2 ** 40, wake: () => undefined }),
      snapshot: () => ({ ids, ballast: new Uint8Array(ballastBytes) }),
      restore(saved) {
        ({ ids } = saved as { ids: string[] });
      },
    };
  });
}

export const ledger = ledgerWith({});
export type Ledger = typeof ledger;

/** Proposes `count` ids one after the other, so that each is a record of its own. */
export async function write(
  instance: SimulatedInstance<Ledger>,
  name: string,
  count: number,
): Promise<string[]> {
  const ids = Array.from({ length: count }, (_, at) => `${name}${at}`);
  for (const id of ids) await instance.group.propose(id, patient);
  return ids;
}

export function read(instance: SimulatedInstance<Ledger>): Promise<readonly string[]> {
  return instance.group.query(null, patient);
}

export function snapshotsIn({ etcd }: Pick<InstancesRun, 'etcd'>): readonly SnapshotInfo[] {
  return decodeSnapshots(etcd.data.get(keys.snapshot));
}

/** The code and the message of a call's error. */
export function failureOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'it succeeded',
    ({ code, message }: Error & { code?: string }) => `${code}: ${message}`,
  );
}

/** Calls `strike` at the moment at which etcd applies the `step`th write to a key that `matches`. */
export function atWrite(
  { etcd }: Pick<InstancesRun, 'etcd'>,
  matches: (key: string) => boolean,
  step: number,
  strike: () => void,
): void {
  let steps = 0;
  etcd.listeners.add((change) => {
    if (change.some(({ key }) => matches(key)) && ++steps === step) strike();
  });
}
