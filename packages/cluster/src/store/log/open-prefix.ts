/** Finds or creates the data under a prefix, and the blank state of one of its groups. */

import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { canRun, versionMissing } from '@quorate/consensus/state/machine-versions';
import { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { CodedError } from '@quorate/core';
import type { Keys } from '@quorate/storage/stores/keys';
import type { Break, Guard, StoreRequests } from '@quorate/storage/stores/store';
import {
  decodeGate,
  decodeIdentity,
  encodeJson,
  engineFormat,
  foundingEpoch,
  type Gate,
  type Identity,
  rowsFormat,
} from '../format/values.ts';

export interface Prefix {
  /** Holds until the data is closed, removed or replaced. */
  readonly id: Guard;
  readonly identity: Identity;
  /** The id of the etcd cluster that has answered. */
  readonly etcdCluster: string;
  readonly breaks: readonly Break[];
}

/**
 * @param founding the identity to write if there is none
 * @param rows set if a new prefix keeps its actors in rows, whose tables have to exist first
 * @throws CodedError ERR_NOT_FOUND if there is none and no `founding`; ERR_FOREIGN_DATA; the errors of the store
 */
export async function openPrefix(
  store: StoreRequests,
  keys: Keys,
  founding?: Pick<Identity, 'id' | 'countFrom' | 'state'>,
  rows?: { found(id: string): Promise<void> },
): Promise<Prefix> {
  const get = { get: keys.id };
  let { found, clusterId, breaks = [] } = await store.transact([], [get]);
  if (found.size === 0 && founding !== undefined) {
    await requireEmpty(store, keys);
    await rows?.found(founding.id);
    const format = rows === undefined ? engineFormat : rowsFormat;
    const value = encodeJson({ format, etcdCluster: clusterId, ...founding });
    ({ found } = await store.transact([{ key: keys.id, revision: 0 }], [{ put: keys.id, value }, get]));
  }
  const stored = found.get(keys.id);
  if (stored === undefined)
    throw new CodedError('ERR_NOT_FOUND', `the store has no data under ${keys.root}`, { key: keys.id });
  const id = { key: keys.id, revision: stored.revision };
  return { id, identity: decodeIdentity(stored), etcdCluster: clusterId, breaks };
}

/** A log whose `id` was deleted must not be adopted under a new one, which would lack its `countFrom`. */
async function requireEmpty(store: StoreRequests, keys: Keys): Promise<void> {
  const { found } = await store.transact([], [{ get: keys.id }, { get: keys.gate }]);
  if (found.has(keys.id) || !found.has(keys.gate)) return;
  const line = `the store has data under ${keys.root}, but ${keys.id} is missing: remove all of it, or use another prefix`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { key: keys.id });
}

export interface OpenedGroup {
  /** Blank. `readLog` has what it has to restore and apply. */
  readonly state: ReplicatedState;
  readonly firstVersion: number;
}

/**
 * Creates the gate of the group if it has none and the prefix is open.
 * @param entry undefined for group 0
 * @throws CodedError ERR_NOT_FOUND if the group was removed; ERR_FOREIGN_DATA if the module lacks the first version;
 *   ERR_MODULE_INVALID; the errors of the store
 */
export async function openGroup(
  store: StoreRequests,
  keys: Keys,
  { id, identity }: Prefix,
  machine: StateMachineDefinition,
  entry?: CatalogEntry,
): Promise<OpenedGroup> {
  const gets = [{ get: keys.gate }, { get: keys.snapshot }];
  const founded: Gate = { firstVersion: entry?.version ?? machine.version, state: 'open' };
  let { found } = await store.transact([], gets);
  if (!found.has(keys.gate) && identity.state === 'open') {
    const put = { put: keys.gate, value: encodeJson(founded) };
    ({ found } = await store.transact([id, { key: keys.gate, revision: 0 }], [put, ...gets]));
  }
  const stored = found.get(keys.gate);
  const gate = stored === undefined ? founded : decodeGate(stored);
  if (gate.state === 'removed') throw groupRemoved();
  const { firstVersion } = gate;
  if (!found.has(keys.snapshot) && !canRun(machine, firstVersion))
    throw versionMissing(machine, firstVersion);
  const epoch = entry === undefined ? foundingEpoch : { ...entry.firstEpoch, base: 0 as LogIndex };
  const state = new ReplicatedState(machine, epoch, undefined, firstVersion, entry?.number);
  if (!found.has(keys.snapshot)) state.requireSchema();
  state.countFrom(identity.countFrom);
  return { state, firstVersion };
}

/** An instance that looks for the actors in the wrong place would find them empty. */
export function requireSameHome(keys: Keys, { identity }: Prefix, hasRows: boolean): void {
  if (hasRows === (identity.format === rowsFormat)) return;
  const cure = hasRows
    ? 'the log: omit storage.postgres.actors'
    : "rows: set storage.postgres.actors to 'rows'";
  const line = `the data under ${keys.root} keeps its actors in ${cure}, or move them to another prefix by a backup and a restore`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { key: keys.id });
}

export function groupRemoved(): CodedError {
  return new CodedError('ERR_NOT_FOUND', 'the group was removed', {});
}

/** A restored etcd may lack acknowledged commands, and would issue their fencing tokens again. */
export function requireOwnCluster(keys: Keys, { identity }: Prefix, etcdCluster: string): void {
  if (identity.etcdCluster === etcdCluster) return;
  const line = `the data under ${keys.root} was written in another etcd cluster (${identity.etcdCluster}, not ${etcdCluster}). If etcd was restored from a backup, back the data up and restore it into a new prefix`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { found: identity.etcdCluster, expected: etcdCluster });
}
