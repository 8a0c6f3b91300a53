/** The options that name a store, whichever engine it has. */
import { CodedError } from '@quorate/core';
import { type Engine, engineNames, engines } from './engines.ts';
import { checkEtcdOptions, type EtcdOptions } from './etcd-options.ts';
import { type CheckedPostgresOptions, checkPostgresOptions, endpointOf } from './postgres-options.ts';

/** Checked. They are still valid as `storage`, and as options of a backup or a restore. */
export type StoreOptions = { readonly etcd: EtcdOptions } | { readonly postgres: CheckedPostgresOptions };

/** What both engines have. */
export interface StorePlace {
  readonly engine: Engine;
  /** Of the engine, for messages. */
  readonly name: string;
  /** Without credentials. */
  readonly endpoints: readonly string[];
  readonly prefix: string;
  readonly scratchDirectory: string | false | undefined;
  readonly upgradeDelayMs: number | undefined;
}

export function namesStore(
  options: unknown,
): options is { readonly etcd: unknown } | { readonly postgres: unknown } {
  return typeof options === 'object' && options !== null && engines.some((engine) => engine in options);
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkStoreOptions(options: {
  readonly etcd?: unknown;
  readonly postgres?: unknown;
}): StoreOptions {
  if (!('postgres' in options)) return { etcd: checkEtcdOptions(options.etcd) };
  if (!('etcd' in options)) return { postgres: checkPostgresOptions(options.postgres) };
  const line = 'the options etcd and postgres are both set; allowed: one of them';
  throw new CodedError('ERR_OPTION_INVALID', line, { option: 'storage' });
}

export function hasRows(options: StoreOptions): boolean {
  return 'postgres' in options && options.postgres.actors === 'rows';
}

export function placeOf(options: StoreOptions): StorePlace {
  const [engine, { prefix, scratchDirectory, upgradeDelayMs }, endpoints] =
    'etcd' in options
      ? (['etcd', options.etcd, options.etcd.endpoints] as const)
      : (['postgres', options.postgres, [endpointOf(options.postgres.url)]] as const);
  return { engine, name: engineNames[engine], endpoints, prefix, scratchDirectory, upgradeDelayMs };
}
