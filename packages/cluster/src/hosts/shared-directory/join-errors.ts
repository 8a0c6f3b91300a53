/** Why a process could not join a shared directory, and what to do about it. */
import { CodedError, messageOf } from '@quorate/core';

/** The error for a failed attempt to connect, if waiting cannot help. */
export function refusalOf(failure: unknown, directory: string): CodedError | undefined {
  const code = codeOf(failure);
  if (code === 'ERR_INCOMPATIBLE')
    return new CodedError(code, `cannot join the owner of ${directory}: ${messageOf(failure)}`, {
      directory,
    });
  if (code !== 'EACCES' && code !== 'EPERM') return undefined;
  const line = `only the user who runs the cluster in ${directory} can connect to it: run this process as that user`;
  return new CodedError('ERR_NOT_ALLOWED', line, { directory }, { cause: failure });
}

export interface FailedJoin {
  readonly directory: string;
  readonly timeoutMs: number;
  /** The error of the lock; undefined for a process that has not tried to take it. */
  readonly inUse: CodedError | undefined;
  /** Whether the owner's socket accepts connections. */
  readonly isListening: boolean;
  readonly isLinked: boolean;
  /** Why the latest attempt to connect has failed. */
  readonly failure: unknown;
}

export function joinError(failed: FailedJoin): CodedError {
  const { directory, timeoutMs, inUse, isListening, isLinked, failure } = failed;
  if (inUse !== undefined && !isListening) {
    if (inUse.details['isKnown'] === false) return inUse;
    const line = `${inUse.message}, and it accepts no guests. Start every process with storage.shared: true`;
    return new CodedError('ERR_DIRECTORY_IN_USE', line, { ...inUse.details, option: 'storage.shared' });
  }
  const owner = `the process that owns ${directory}`;
  // The socket of a paused process leaves the hello unanswered, or fails with EAGAIN once its backlog is full.
  const isSilent = failure === undefined || ['ERR_ASK_TIMEOUT', 'EAGAIN'].includes(codeOf(failure) ?? '');
  const unreached = isSilent
    ? `${owner} has not answered within ${timeoutMs} ms: it is paused or blocked`
    : `cannot connect to a cluster in ${directory}: ${messageOf(failure)}`;
  const reason = isLinked
    ? `${owner} has not opened its nodes within ${timeoutMs} ms`
    : isListening
      ? unreached
      : `no cluster that accepts guests runs in ${directory}. Start the app with storage: { directory, shared: true }, or use Cluster.start here to run the nodes in this process`;
  return new CodedError('ERR_NO_QUORUM', reason, { directory, reasons: { owner: reason } });
}

function codeOf(failure: unknown): string | undefined {
  return (failure as NodeJS.ErrnoException | undefined)?.code;
}
