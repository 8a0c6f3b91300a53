/** Loads modules in the thread of a running node. Node remembers a failed import for as long as its thread lives. */
import { type ActorContext, hasCode } from '@quorate/core';
import type { Platform } from '../platform/platform.ts';

export type NodeLoader = Pick<Platform, 'loadModule'>;

/**
 * The first import of a module waits until descriptors are free. If they run out during the import, only a new thread
 * can load the module, so the node's actor fails and its host restarts it.
 * @param node `isOpen`: false during the start, which fails instead. `isRestartable`: false if a restart would lose its data.
 */
export function nodeLoader(
  { timers }: Pick<ActorContext, 'timers'>,
  platform: Platform,
  node: { isOpen(): boolean; readonly isRestartable: boolean },
): NodeLoader {
  const loaded = new Set<string>();
  return {
    async loadModule(url, options) {
      if (node.isOpen() && !loaded.has(url) && platform.untilDescriptorsFree)
        await platform.untilDescriptorsFree();
      try {
        const exports = await platform.loadModule(url, options);
        loaded.add(url);
        return exports;
      } catch (error) {
        if (!hasCode(error, 'ERR_DISK_FAILED') || !node.isOpen() || !node.isRestartable) throw error;
        timers.after(0, () => {
          throw error;
        });
        // A rejection would mark the replica as failed, which prevents the restart.
        return new Promise(() => undefined);
      }
    },
  };
}
