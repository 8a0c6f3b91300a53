/** The options of `Cluster.start` that differ with `storage.etcd`. */
import { optionUnknown } from '@quorate/core/internal';
import { notOnEtcd, operatedByEtcd } from '../format/on-etcd.ts';
import { checkEtcdOptions, type EtcdOptions } from './etcd-options.ts';

/** Keeps the log and the snapshots in etcd. Any number of instances can share them, and none needs a disk. */
export interface EtcdStorage {
  readonly etcd: EtcdOptions;
}

const unavailable: Readonly<Record<string, string>> = {
  nodes: operatedByEtcd,
  algorithm: operatedByEtcd,
  acceptQuorum: operatedByEtcd,
  electionTimeoutMs: operatedByEtcd,
  heartbeatMs: operatedByEtcd,
  peerDownHints: operatedByEtcd,
  here: 'instances do not connect to each other',
  listen: 'instances do not connect to each other',
  secret: 'instances do not connect to each other',
  tls: 'instances do not connect to each other; use storage.etcd.tls for etcd',
  segmentBytes: 'an instance has no log files',
  groups: 'use named groups, which openGroup creates',
};

/** @returns undefined for any other storage. @throws CodedError ERR_OPTION_INVALID */
export function checkEtcdStorage(options: { readonly storage?: unknown }): EtcdOptions | undefined {
  const { storage } = options;
  if (typeof storage !== 'object' || storage === null || !('etcd' in storage)) return undefined;
  const stranger = Object.keys(storage).find((name) => name !== 'etcd');
  if (stranger !== undefined) throw optionUnknown(`storage.${stranger}`, 'with etcd, nothing else');
  for (const [option, reason] of Object.entries(unavailable))
    if (Reflect.get(options, option) !== undefined) throw notOnEtcd(option, reason);
  return checkEtcdOptions(storage.etcd);
}
