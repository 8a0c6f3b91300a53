/**
 * The directory of a simulated cluster as the app's thread sees it: the record of the cluster is a file there, and the
 * disk of each node appears as a folder with the node's name.
 */
import type { NodeId } from '@quorate/core';
import type { File, FileSystem, OpenMode } from '@quorate/storage';
import type { SimulatedCluster } from './simulated-cluster.ts';
import { SimulatedDisk } from './simulated-disk.ts';
import { dataDirectory } from './simulated-node.ts';

export const clusterDirectory = '/cluster';

export class SimulatedDirectory implements FileSystem {
  readonly #cluster: SimulatedCluster;
  /** Everything outside of the nodes' folders: the record, and the names of folders that were set aside. */
  readonly #own: FileSystem;

  /** @param own as one process of the app sees it */
  constructor(cluster: SimulatedCluster, own: FileSystem) {
    this.#cluster = cluster;
    this.#own = own;
  }

  async open(path: string, mode: OpenMode): Promise<File> {
    const found = mode === 'read' ? this.#bytesOfNode(path) : undefined;
    return found === undefined ? this.#own.open(path, mode) : readOnly(found);
  }

  async list(directory: string): Promise<readonly string[]> {
    const own = await this.#own.list(directory);
    if (directory !== clusterDirectory) return own;
    const folders = this.#cluster.nodes.filter(({ disk }) => disk.content.paths().length > 0);
    return [...own, ...folders.map(({ name }) => name)].sort();
  }

  makeDirectory(directory: string): Promise<void> {
    return this.#own.makeDirectory(directory);
  }

  /** To set a node's folder aside is to take its disk out. */
  async rename(from: string, to: string): Promise<void> {
    const node = this.#nodeOf(from);
    if (node === undefined) return this.#own.rename(from, to);
    this.#cluster.node(node).insertDisk(new SimulatedDisk());
    await this.#own.makeDirectory(to);
  }

  remove(path: string): Promise<void> {
    return this.#own.remove(path);
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#own.syncDirectory(directory);
  }

  #nodeOf(path: string): NodeId | undefined {
    const [, name] = path.slice(clusterDirectory.length).split('/');
    return this.#cluster.members.find((node) => node === name);
  }

  /** Read directly from the disk: the node's thread may be busy, paused or ended. */
  #bytesOfNode(path: string): Uint8Array | undefined {
    const node = this.#nodeOf(path);
    if (node === undefined) return undefined;
    const { content } = this.#cluster.node(node).disk;
    const there = `${dataDirectory}${path.slice(`${clusterDirectory}/${node}`.length)}`;
    return content.paths().includes(there) ? content.image(there) : undefined;
  }
}

function readOnly(bytes: Uint8Array): File {
  const refuse = (): Promise<never> => Promise.reject(new TypeError('the app only reads what nodes have'));
  return {
    async read(into, position) {
      const part = bytes.subarray(position, position + into.byteLength);
      into.set(part);
      return part.byteLength;
    },
    sizeBytes: async () => bytes.byteLength,
    close: async () => undefined,
    write: refuse,
    datasync: refuse,
    truncate: refuse,
  };
}
