/**
 * Abort signals that the app passes in. They are checked by their methods rather than their class, because test
 * frameworks create signals in another realm. Their methods may be the app's own code, so an error that they throw must
 * not interrupt ours.
 */

import { CodedError } from '../errors/coded-error.ts';
import { callApart } from './call-apart.ts';

/** Describes a valid signal, for error messages. */
export const abortSignalWanted =
  'an AbortSignal (an object with aborted, addEventListener() and removeEventListener())';

/** Whether `value` has the members of an `AbortSignal` that Quorate uses. */
export function isAbortSignal(value: unknown): value is AbortSignal {
  try {
    const { aborted, addEventListener, removeEventListener } = (value ?? {}) as Partial<AbortSignal>;
    return (
      typeof aborted === 'boolean' &&
      typeof addEventListener === 'function' &&
      typeof removeEventListener === 'function'
    );
  } catch {
    return false;
  }
}

interface Listening {
  readonly listeners: Set<() => void>;
  readonly tellAll: () => void;
}

/**
 * We add only one listener to each signal: Node warns when there are more than ten, and scans all of them to add or
 * remove one.
 */
const listening = new WeakMap<AbortSignal, Listening>();

/** Calls `aborted` when the signal is aborted. @returns a function that removes the listener */
export function onAbort(signal: AbortSignal, aborted: () => void): () => void {
  const { listeners, tellAll } = listening.get(signal) ?? listenTo(signal, aborted);
  listeners.add(aborted);
  return () => {
    if (!listeners.delete(aborted) || listeners.size > 0) return;
    listening.delete(signal);
    callApart(() => signal.removeEventListener('abort', tellAll));
  };
}

/** Like `onAbort`, but calls `listener` immediately if the signal is already aborted. */
export function whenAborted(signal: AbortSignal, listener: () => void): () => void {
  if (!signal.aborted) return onAbort(signal, listener);
  listener();
  return () => undefined;
}

function listenTo(signal: AbortSignal, first: () => void): Listening {
  const listeners = new Set([first]);
  const tellAll = (): void => {
    for (const listener of listeners) callApart(listener);
  };
  listening.set(signal, { listeners, tellAll });
  callApart(() => signal.addEventListener('abort', tellAll, { once: true }));
  return { listeners, tellAll };
}

/** The reason that the signal gives, if any. */
export function abortReasonOf(signal: AbortSignal | undefined): unknown {
  try {
    return signal?.reason;
  } catch {
    return undefined;
  }
}

/** The error for a signal that the caller has aborted. */
export function abortedBy(signal: AbortSignal | undefined, message = 'the call was aborted'): CodedError {
  return new CodedError('ERR_ABORTED', message, {}, { cause: abortReasonOf(signal) });
}
