/**
 * The identity of a cluster in memory and in `cluster.json`. Changes are made one after the other, and each is durable
 * before it becomes visible.
 */
import { CodedError, type NodeId } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { checkFileName, readNodeDirectory } from '@quorate/storage/internal';
import {
  type ClusterIdentity,
  checkFolderNames,
  nodesOf,
  ownNodesOf,
  withSafeDisks,
  writeIdentity,
} from './cluster-directory.ts';

/** Where a cluster keeps its record and the folders of its nodes. */
export interface ClusterStorage {
  readonly fileSystem: FileSystem;
  readonly directory: string;
}

/** Reads and changes the identity of a cluster. */
export class ClusterRecord {
  /** Undefined when nodes keep their data in memory. */
  readonly #storage: ClusterStorage | undefined;
  readonly #onChange: (() => void) | undefined;
  #identity: ClusterIdentity;
  #changing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(identity: ClusterIdentity, storage: ClusterStorage | undefined, onChange?: () => void) {
    this.#onChange = onChange;
    this.#identity = withSafeDisks(identity);
    this.#storage = storage;
  }

  get identity(): ClusterIdentity {
    return this.#identity;
  }

  /** Checks that new nodes can get folders of these names. @throws CodedError ERR_OPTION_INVALID */
  async checkJoiners(joiners: readonly NodeId[]): Promise<void> {
    if (this.#storage === undefined) return;
    const names = await this.#storage.fileSystem.list(this.#storage.directory);
    checkFolderNames('members', joiners, [...names, ...nodesOf(this.#identity)]);
    // A joiner with an address gets its folder on its own machine.
    if (this.#identity.here === undefined) for (const node of joiners) checkFileName('members', node);
  }

  /** @param change gets the identity as all earlier changes left it. @throws CodedError ERR_STOPPED after `close` */
  change(change: (identity: ClusterIdentity) => ClusterIdentity | Promise<ClusterIdentity>): Promise<void> {
    if (this.#isClosed) return Promise.reject(new CodedError('ERR_STOPPED', 'the cluster has stopped', {}));
    const changed = this.#changing.then(async () => {
      const identity = await change(this.#identity);
      if (identity === this.#identity) return;
      if (this.#storage !== undefined)
        await writeIdentity(this.#storage.fileSystem, this.#storage.directory, identity);
      this.#identity = withSafeDisks(identity);
      this.#onChange?.();
    });
    this.#changing = changed.catch(() => undefined);
    return changed;
  }

  /**
   * Notes the disk id of a node, so that the node is rejected later when its folder is blank or on another disk. Has to
   * be called each time a node has opened: a node whose disk was never noted could lose it, come back blank, and vote
   * as if it had promised nothing.
   */
  async noteDisk(node: NodeId): Promise<void> {
    if (this.#storage === undefined || this.#identity.disks?.[node] !== undefined) return;
    const { fileSystem, directory } = this.#storage;
    await this.change(async (identity) => {
      // The node may have been removed while it opened.
      if (!ownNodesOf(identity).includes(node) || identity.disks?.[node] !== undefined) return identity;
      // Read only now: an earlier change may have replaced the disk.
      const found = await readNodeDirectory({ fileSystem, directory: `${directory}/${node}` });
      if (found === undefined) return identity;
      return { ...identity, disks: { ...identity.disks, [node]: found.diskId } };
    });
  }

  /** Stops all writing, because another process may soon use the directory. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#changing;
  }
}

export function withoutKeys(
  record: Readonly<Record<string, string>>,
  keys: readonly string[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)));
}
