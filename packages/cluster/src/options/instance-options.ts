/** The options of `Cluster.start` that differ with `storage.etcd` and `storage.postgres`. */

import { optionUnknown } from '@quorate/core/internal';
import { type Engine, engines } from '@quorate/storage/stores/engines';
import type { EtcdOptions } from '@quorate/storage/stores/etcd-options';
import type { PostgresOptions } from '@quorate/storage/stores/postgres-options';
import { checkStoreOptions, namesStore, type StoreOptions } from '@quorate/storage/stores/store-options';
import { notOnStore, operatedByStore } from '../format/on-store.ts';

/** Keeps the log and the snapshots in etcd. Any number of instances can share them, and none needs a disk. */
export interface EtcdStorage {
  readonly etcd: EtcdOptions;
}

/** Keeps the log and the snapshots in PostgreSQL. Any number of instances can share them, and none needs a disk. */
export interface PostgresStorage {
  /** A string stands for the `url`. `undefined` is rejected, so a variable of the environment needs no check. */
  readonly postgres: string | PostgresOptions | undefined;
}

const unavailable: Readonly<Record<string, string>> = {
  nodes: operatedByStore,
  algorithm: operatedByStore,
  acceptQuorum: operatedByStore,
  electionTimeoutMs: operatedByStore,
  heartbeatMs: operatedByStore,
  peerDownHints: operatedByStore,
  handOverWhenSlow: operatedByStore,
  here: 'instances do not connect to each other',
  listen: 'instances do not connect to each other',
  secret: 'instances do not connect to each other',
  tls: 'instances do not connect to each other; use storage.etcd.tls, or sslmode in the URL of PostgreSQL',
  clientsFile: 'an instance holds all data, so separate apps by their prefixes and by the roles of the store',
  segmentBytes: 'an instance has no log files',
  groups: 'use named groups, which openGroup creates',
};

/** @returns undefined for any other storage. @throws CodedError ERR_OPTION_INVALID */
export function checkStoreStorage(options: { readonly storage?: unknown }): StoreOptions | undefined {
  const { storage } = options;
  if (!namesStore(storage)) return undefined;
  const stranger = Object.keys(storage).find((name) => !engines.includes(name as Engine));
  if (stranger !== undefined)
    throw optionUnknown(`storage.${stranger}`, 'with etcd or postgres, nothing else');
  for (const [option, reason] of Object.entries(unavailable))
    if (Reflect.get(options, option) !== undefined) throw notOnStore(option, reason);
  return checkStoreOptions(storage);
}
