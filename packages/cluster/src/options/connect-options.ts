/** The options of `Cluster.connect` and their checks. */
import { resolve } from 'node:path';
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { addressesMax, type Credentials } from '@quorate/consensus/format/roster';
import { type NodeId, optionInvalid } from '@quorate/core';
import { checkCallerVersion } from '../groups/caller-version.ts';
import { type ClusterLogger, checkLogger } from './log-option.ts';
import {
  checkAddress,
  checkAddresses,
  checkCredentials,
  hasAddresses,
  type TlsOptions,
} from './network-options.ts';

/** An address of the option `nodes`, with the name of its member if the option has one. */
export type Seed = readonly [node: NodeId | undefined, address: string];

/** The options of {@link Cluster.connect}. It needs either `directory`, or `nodes` with `secret` or `tls`. */
export interface ConnectOptions {
  /** The directory of a cluster that runs on this machine with `storage.shared`. */
  readonly directory?: string;
  /** The `host:port` of members, by name or as a list. One that answers is enough: it tells the others. */
  readonly nodes?: Readonly<Record<string, string>> | readonly string[];
  /** The client secret, or the full secret for a process that administers the cluster. Of a list, the first is used. */
  readonly secret?: string | readonly string[] | undefined;
  /** Certificates, in place of `secret` or beside it. A member's certificate lets the process administer the cluster. */
  readonly tls?: TlsOptions | undefined;
  /** The version of the state machine under which this process calls. Default: the one in force when it connects. */
  readonly version?: number;
  /** How long to wait for the cluster, which may be starting. Default 10,000. */
  readonly timeoutMs?: number;
  /** Cancels the attempt to connect. It has no effect afterwards. */
  readonly signal?: AbortSignal;
  /** A logger, such as pino, that receives one line per event. Default: only warnings without a listener are printed. */
  readonly log?: ClusterLogger;
}

const optionNames = ['directory', 'nodes', 'secret', 'tls', 'version', 'timeoutMs', 'signal', 'log'];
const timeoutMsDefault = 10_000;

/** @throws CodedError ERR_OPTION_INVALID */
export function checkConnectOptions(options: ConnectOptions) {
  checkOptionNames(options, optionNames);
  const { version, timeoutMs = timeoutMsDefault, signal } = options;
  const target =
    options.nodes === undefined && options.secret === undefined && options.tls === undefined
      ? checkDirectory(options)
      : checkMembers(options);
  checkCallerVersion(version);
  return { target, version, timeoutMs, signal, log: checkLogger(options.log) };
}

function checkDirectory({ directory }: ConnectOptions): { readonly directory: string } {
  if (typeof directory === 'string' && directory !== '') return { directory: resolve(directory) };
  const allowed = 'the path of a directory that a cluster shares, or the options nodes and secret instead';
  throw optionInvalid('directory', directory, allowed);
}

function checkMembers(options: ConnectOptions): Credentials & { readonly seeds: readonly Seed[] } {
  const { directory, nodes } = options;
  if (directory !== undefined)
    throw optionInvalid('directory', directory, 'no value together with nodes, secret or tls');
  return { seeds: checkSeeds(nodes), ...checkCredentials(options, []) };
}

function checkSeeds(nodes: unknown): readonly Seed[] {
  if (hasAddresses(nodes)) return checkAddresses(nodes);
  if (!Array.isArray(nodes) || nodes.length === 0 || nodes.length > addressesMax)
    throw optionInvalid(
      'nodes',
      nodes,
      `addresses by name, such as { a: 'one.example:7400' }, or a list of 1 to ${addressesMax}`,
    );
  return [...new Set(nodes)].map((address) => [undefined, checkAddress('nodes', address)]);
}
