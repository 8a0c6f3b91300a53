/** Tells the running clusters of this process when a library has registered something, which it does when it is imported. */
import { onAbort } from '@quorate/core';

const watchers = new Set<() => void>();

export function announceRegistration(): void {
  for (const watcher of watchers) watcher();
}

export function watchRegistrations(watcher: () => void, until: AbortSignal): void {
  watchers.add(watcher);
  onAbort(until, () => watchers.delete(watcher));
}
