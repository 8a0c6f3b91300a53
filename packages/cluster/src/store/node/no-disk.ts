/** The `fileSystem` of a service actor on a store. One in memory would confirm writes that end with the instance. */

import type { FileSystem } from '@quorate/storage';
import { notOnStore } from '../../format/on-store.ts';

async function reject(): Promise<never> {
  throw notOnStore('fileSystem', 'instances have no disks. Keep the data in a state machine or in Kv');
}

export const noDisk: FileSystem = {
  open: reject,
  list: reject,
  makeDirectory: reject,
  rename: reject,
  remove: reject,
  syncDirectory: reject,
};
