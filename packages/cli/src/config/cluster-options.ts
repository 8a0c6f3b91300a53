/** Combines the configuration file with the environment, into the options of `Cluster.start` or `Cluster.connect`. */
import type { ClusterOptions, ConnectOptions, StoreBackupOptions } from '@quorate/cluster';
import { checkConnectOptions } from '@quorate/cluster/options/connect-options';
import { checkOptions } from '@quorate/cluster/options/options';
import { isRecord } from '@quorate/core/internal';
import { namesStore, type StoreOptions } from '@quorate/storage/stores/store-options';
import { type Config, inFile, readConfig } from './config.ts';
import { readSecrets, secretsIn } from './secrets.ts';
import { fileError } from './text-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** @param hereFlag takes precedence over the environment. @throws CodedError ERR_OPTION_INVALID */
export function startOptionsOf(config: Config, environment: Environment, hereFlag?: string): ClusterOptions {
  const { path, options } = config;
  const { storage } = options;
  if (!isRecord(storage))
    throw fileError(path, 'the field storage needs a directory, such as { "directory": "./data" }');
  let added: object;
  if (isRecord(options['nodes'])) {
    added = { here: hereOf(config, environment, hereFlag), secret: secretOf(config, environment) };
  } else {
    if (config.secretFile !== undefined)
      throw fileError(path, 'secretFile has no effect; allowed: only with addresses in nodes');
    // Without addresses, the directory is the only way to reach the cluster.
    const shared = namesStore(storage) ? {} : { storage: { shared: true, ...storage } };
    added = { ...shared, ...(hereFlag !== undefined && { here: hereFlag }) };
  }
  const all = { ...options, ...added } as unknown as ClusterOptions;
  inFile(path, () => checkOptions(all));
  return all;
}

/** @throws CodedError ERR_OPTION_INVALID */
export function connectOptionsOf(config: Config, environment: Environment): ConnectOptions {
  const { nodes, storage, tls } = config.options;
  const hasAddresses =
    isRecord(nodes) || (Array.isArray(nodes) && nodes.some((one) => String(one).includes(':')));
  if (!hasAddresses && !isRecord(storage))
    throw fileError(
      config.path,
      'the file names no cluster; allowed: nodes with addresses, or storage.directory',
    );
  const options = (
    hasAddresses
      ? { nodes, tls, secret: secretOf(config, environment) }
      : { directory: (storage as { readonly directory?: unknown }).directory }
  ) as ConnectOptions;
  inFile(config.path, () => checkConnectOptions(options));
  return options;
}

/** What the file says about the data in a store. */
export interface StoreData extends Pick<StoreBackupOptions, 'stateMachine' | 'stateMachines'> {
  readonly store: StoreOptions;
}

/** Undefined for any other storage. @throws CodedError ERR_OPTION_INVALID */
export function storeDataOf({ path, options }: Config): StoreData | undefined {
  const { storage, stateMachine, stateMachines } = options;
  if (!namesStore(storage)) return undefined;
  const { store } = inFile(path, () => checkOptions(options as unknown as ClusterOptions));
  return { store, stateMachine, stateMachines } as StoreData;
}

type Modules = Pick<ClusterOptions, 'stateMachine' | 'stateMachines' | 'protocols'>;

/** The app's own code that a file names; none without a file. @throws CodedError ERR_OPTION_INVALID */
export function modulesOf(path: string | undefined): Modules {
  if (path === undefined) return {};
  const { stateMachine, stateMachines, protocols } = readConfig(path).options;
  return { stateMachine, stateMachines, protocols } as Modules;
}

function hereOf({ path, options }: Config, environment: Environment, flag: string | undefined): unknown {
  const given = flag ?? variable(environment, 'QUORATE_HERE');
  const names = given?.split(',').map((name) => name.trim());
  const here = (names?.length === 1 ? names[0] : names) ?? options['here'];
  if (here !== undefined) return here;
  const members = Object.keys(options['nodes'] as object).join(', ');
  throw fileError(
    path,
    `name the member to run with --here, QUORATE_HERE or the field here; allowed: ${members}`,
  );
}

function secretOf({ path, options, secretFile }: Config, environment: Environment): unknown {
  const given = variable(environment, 'QUORATE_SECRET');
  if (given !== undefined) return secretsIn(given, 'QUORATE_SECRET');
  if (secretFile !== undefined) return readSecrets(secretFile);
  if (options['secret'] !== undefined || options['tls'] !== undefined) return options['secret'];
  throw fileError(
    path,
    'the secret is missing; set secretFile or QUORATE_SECRET. `quorate secret` prints a new one. Or set tls to use certificates',
  );
}

/** Compose and systemd pass a variable that has no value as an empty one. */
function variable(environment: Environment, name: string): string | undefined {
  return environment[name]?.trim() || undefined;
}
