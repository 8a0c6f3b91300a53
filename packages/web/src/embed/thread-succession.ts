/**
 * Lets the newest thread of a development server take the directory over. After an edit, `nuxt dev` keeps the former thread
 * until its requests have ended, and a stream ends only when that thread's cluster closes.
 */
import { resolve } from 'node:path';
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads';
import type { Settings } from './embed-options.ts';

/** Tells older threads to leave, and calls `leave` when a newer one does so. Undefined if threads need not take turns. */
export function succeedOlderThreads(
  { reload, cluster }: Settings,
  leave: () => void,
): BroadcastChannel | undefined {
  const { directory, shared } = Object(cluster.storage);
  if (!reload || isMainThread || typeof directory !== 'string' || shared === true) return undefined;
  const channel = new BroadcastChannel(`quorate.embed:${resolve(directory)}`).unref();
  channel.onmessage = (event) => {
    if (Object(event).data > threadId) leave();
  };
  channel.postMessage(threadId);
  return channel;
}
