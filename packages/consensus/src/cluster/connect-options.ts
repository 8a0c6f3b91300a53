/** The options of `Cluster.connect` and their checks. */
import { resolve } from 'node:path';
import { optionInvalid } from '@quorate/core';
import { timeoutMsOf } from '../client/waiting-call.ts';
import { checkCallerVersion } from '../groups/caller-version.ts';
import { type ClusterLogger, checkLogger } from './monitoring/cluster-log.ts';

/** The options of {@link Cluster.connect}. */
export interface ConnectOptions {
  /** The directory of a cluster that runs on this machine with `storage.shared`. */
  readonly directory: string;
  /** The version of the state machine under which this process calls. Default: the one in force when it connects. */
  readonly version?: number;
  /** How long to wait for the cluster, which may be starting. Default 10,000. */
  readonly timeoutMs?: number;
  /** Cancels the attempt to connect. It has no effect afterwards. */
  readonly signal?: AbortSignal;
  /** A logger, such as pino, that receives one line per event. Default: nothing is logged. */
  readonly log?: ClusterLogger;
}

const optionNames = ['directory', 'version', 'timeoutMs', 'signal', 'log'];
const timeoutMsDefault = 10_000;

/** @throws CodedError ERR_OPTION_INVALID */
export function checkConnectOptions(options: ConnectOptions) {
  timeoutMsOf(options, optionNames);
  const { directory, version, timeoutMs = timeoutMsDefault, signal } = options;
  if (typeof directory !== 'string' || directory === '')
    throw optionInvalid('directory', directory, 'the path of a directory that a cluster shares');
  checkCallerVersion(version);
  return { directory: resolve(directory), version, timeoutMs, signal, log: checkLogger(options.log) };
}
