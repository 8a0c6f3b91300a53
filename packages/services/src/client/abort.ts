/** Waiting that a signal ends. */
import { type Clock, onAbort } from '@quorate/core';

interface Listening {
  readonly listeners: Set<() => void>;
  readonly stop: () => void;
}

/** One listener of ours on each signal: Node warns from the eleventh on, and searches all of them to add or remove one. */
const listening = new WeakMap<AbortSignal, Listening>();

/** Calls `listener` when the signal is aborted, at once if it is. @returns a function that removes the listener */
export function whenAborted(signal: AbortSignal, listener: () => void): () => void {
  if (signal.aborted) {
    listener();
    return () => undefined;
  }
  const { listeners, stop } = listening.get(signal) ?? listenTo(signal);
  listeners.add(listener);
  return () => {
    if (!listeners.delete(listener) || listeners.size > 0) return;
    listening.delete(signal);
    stop();
  };
}

function listenTo(signal: AbortSignal): Listening {
  const listeners = new Set<() => void>();
  const stop = onAbort(signal, () => {
    for (const listener of listeners) listener();
  });
  listening.set(signal, { listeners, stop });
  return { listeners, stop };
}

/** Resolves after the delay, or when the signal is aborted. */
export function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.after(delayMs, () => {
      stopListening();
      resolve();
    });
    const stopListening = whenAborted(signal, () => {
      timer.cancel();
      resolve();
    });
  });
}
