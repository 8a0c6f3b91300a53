/** Describes the data under a prefix for `quorate status` and `quorate inspect`. It changes nothing and loads no module. */

import type { Formats } from '@quorate/consensus/format/formats';
import { describeGroup } from '@quorate/consensus/format/names';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { type Clock, CodedError, hasCode } from '@quorate/core';
import type { Engine } from '@quorate/storage/stores/engines';
import { type Keys, keysOf } from '@quorate/storage/stores/keys';
import type { Break, Guard, Store, StoreRequests } from '@quorate/storage/stores/store';
import {
  decodeGate,
  decodePresence,
  decodeRecord,
  decodeSnapshots,
  type Identity,
  rowsFormat,
} from './format/values.ts';
import { isIntact } from './log/chunks.ts';
import { openPrefix, requireOwnCluster } from './log/open-prefix.ts';
import { readLog, readRecords } from './log/read-log.ts';
import { freeze, frozenAt } from './move/frozen-store.ts';
import { retrying } from './move/retrying.ts';

export interface PrefixReport {
  readonly kind: Engine;
  readonly prefix: string;
  readonly clusterId: string;
  readonly state: Identity['state'];
  /** Set if actors without `version` are rows. The report covers only the state of their tables. */
  readonly actors?: 'rows';
  /** `versions` are those of the state machine of group 0. */
  readonly instances: readonly {
    readonly name: string;
    readonly release?: string | undefined;
    readonly versions: readonly number[];
    /** The highest ones that its groups have reached. Absent from releases up to 0.3.0. */
    readonly formatsInUse?: Formats | undefined;
  }[];
  /** The names of groups are in the state of group 0, which is not loaded. */
  readonly groups: readonly StoredGroup[];
  readonly problems: readonly string[];
  /** Absent if there are none. */
  readonly warnings?: readonly string[];
  /** Absent if there was none. */
  readonly lastBreak?: Break | undefined;
}

interface StoredGroup {
  readonly number: number;
  /** How many were ever appended. */
  readonly records: number;
  /** The newest first. `records` counts those that it includes. */
  readonly snapshots: readonly { readonly records: number; readonly sizeBytes: number }[];
}

export interface InspectParts {
  readonly store: StoreRequests & Pick<Store, 'freeze' | 'select'>;
  readonly engine: Engine;
  readonly prefix: string;
  readonly clock: Clock;
  /** Whether to read all snapshots and the records that a start needs. */
  readonly verifies: boolean;
  /** The schema in PostgreSQL, if the tables of actors in rows are to be checked. */
  readonly rowsSchema?: string | undefined;
}

/** @throws CodedError ERR_NOT_FOUND, ERR_FOREIGN_DATA; the errors of the store */
export async function inspectPrefix(parts: InspectParts): Promise<PrefixReport> {
  const { prefix, clock, verifies } = parts;
  const keys = keysOf(prefix);
  // This precedes the snapshot, in which a failure could not be retried.
  const rows = await findingsInRows(parts, keys);
  const read = () => parts.store.transact([], [{ get: keys.id }]);
  const revision = (await freeze(parts.store, clock)) ?? (await retrying(clock, read)).revision;
  const store = frozenAt(parts.store, revision, clock);
  const opened = await openPrefix(store, keys);
  const { id: clusterId, state } = opened.identity;
  const problems = state === 'restoring' ? ['a restore has not finished: wait for it, or run it again'] : [];
  const noting = async (check: () => unknown): Promise<void> => {
    try {
      await check();
    } catch (error) {
      const codes = ['ERR_LOG_CORRUPT', 'ERR_FOREIGN_DATA', 'ERR_DISK_FULL'] as const;
      if (!(error instanceof CodedError && codes.some((code) => hasCode(error, code)))) throw error;
      problems.push(error.message);
    }
  };
  await noting(() => requireOwnCluster(keys, opened, opened.etcdCluster));
  await noting(() => requireSpace(parts, keys));
  const groups: StoredGroup[] = [];
  for (const number of await groupNumbers(store, keys)) {
    await noting(async () => {
      const own = keysOf(prefix, number);
      const { found } = await store.transact(
        [],
        [{ get: own.gate }, { get: own.head }, { get: own.snapshot }],
      );
      const gate = found.get(own.gate);
      if (gate !== undefined && decodeGate(gate).state === 'removed') return;
      const saved = decodeSnapshots(found.get(own.snapshot));
      const snapshots = saved.map(({ place, sizeBytes }) => ({ records: place.count, sizeBytes }));
      groups.push({ number, records: found.get(own.head)?.version ?? 0, snapshots });
      if (!verifies) return;
      for (const info of saved)
        if (!(await isIntact(store, own, info)))
          problems.push(
            `the snapshot of ${describeGroup(number)} after record ${info.place.count} is damaged`,
          );
      await verifyRecords(store, own, opened.id);
    });
  }
  return {
    kind: parts.engine,
    prefix,
    clusterId,
    state,
    ...(opened.identity.format === rowsFormat && { actors: 'rows' as const }),
    instances: await instancesIn(store, keys),
    groups,
    problems: [...problems, ...(rows?.problems ?? [])],
    ...(rows !== undefined && rows.warnings.length > 0 && { warnings: rows.warnings }),
    ...(opened.breaks.length > 0 && { lastBreak: opened.breaks.at(-1) }),
  };
}

async function findingsInRows({ store, clock, rowsSchema }: InspectParts, keys: Keys) {
  if (rowsSchema === undefined) return undefined;
  return retrying(clock, async () => {
    const { identity } = await openPrefix(store, keys);
    if (identity.format !== rowsFormat) return undefined;
    return (await import('./inspect-rows.ts')).inspectRows(store, rowsSchema, identity.id);
  });
}

/** During etcd's alarm even a write whose guard cannot hold is rejected. A user that may only read cannot tell. */
async function requireSpace({ store, clock }: InspectParts, { id }: Keys): Promise<void> {
  const probe = () => store.transact([{ key: id, revision: 1 }], [{ put: id, value: new Uint8Array(0) }]);
  await retrying(clock, probe).catch((error: unknown) => {
    if (!hasCode(error, 'ERR_NOT_ALLOWED')) throw error;
  });
}

async function groupNumbers(store: StoreRequests, { root }: Keys): Promise<number[]> {
  const numbers = new Set<number>();
  for await (const { key } of store.scan(root, { pageKeys: 4_096, keysOnly: true }))
    numbers.add(Number.parseInt(key.slice(root.length), 10));
  return [...numbers].filter(Number.isInteger).sort((one, other) => one - other);
}

async function verifyRecords(store: StoreRequests, keys: Keys, id: Guard): Promise<void> {
  const { places } = await readLog(store, keys, id, undefined);
  for await (const records of readRecords(store, places))
    for (const record of records) decodeRecord(record, 0 as LogIndex);
}

async function instancesIn(store: StoreRequests, keys: Keys): Promise<PrefixReport['instances']> {
  const instances = [];
  for await (const stored of store.scan(keys.instances, { pageKeys: 256 })) {
    const { name, release, groups, formatsInUse } = decodePresence(stored);
    // Version 0 stands for no state machine.
    instances.push({
      name,
      release,
      ...(formatsInUse && { formatsInUse }),
      versions: (new Map(groups).get(0) ?? []).filter((version) => version > 0),
    });
  }
  return instances;
}
