/** Reads files of the store for the tasks of one node. */

import { notOnStore } from '@quorate/cluster/format/on-store';
import { environmentOf } from '@quorate/cluster/groups/environment';
import type { ActorSource, ServiceContext } from '@quorate/cluster/groups/service-actor';
import { serviceActorsOf } from '@quorate/cluster/groups/service-actor';
import { Call } from '../client/call.ts';
import { Lifetime } from '../client/lifetime.ts';
import { ServiceGroup } from '../client/service-group.ts';
import { BlockClient } from '../files/block-client.ts';
import { type BlockActors, blockActorName } from '../files/block-message.ts';
import { type ByteRange, Download, type DownloadParts } from '../files/download.ts';
import { FileTree } from '../files/file-tree.ts';
import { filesGroupName } from '../files/needed-blocks.ts';
import { spawnBlockActors } from '../files/repair/upkeep.ts';
import { SmallFiles } from '../files/small-files.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { OwnLeases } from '../lease/own-leases.ts';

/** Where tasks run: on a node, or in a process that was opened with `work`. */
export type TaskHost = ServiceContext | (Pick<ServiceContext, 'clock' | 'log'> & { cluster: ActorSource });

export class NodeFiles {
  readonly #context: TaskHost;
  #parts: DownloadParts | undefined;

  constructor(context: TaskHost) {
    this.#context = context;
  }

  /** One version of the file, a block at a time. */
  async *read(path: string, range: ByteRange, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { cluster, clock } = this.#context;
    if (!environmentOf(cluster).hasDisks)
      throw notOnStore('reading a file', 'instances have no disks for the blocks');
    using call = new Call(clock, { signal }).endsWith(cluster.stopped);
    this.#parts ??= await this.#open(call);
    await using download = new Download(this.#parts, path, call);
    await download.open(range);
    for (let bytes = await download.next(); bytes !== undefined; bytes = await download.next()) yield bytes;
  }

  async #open(call: Call): Promise<DownloadParts> {
    const context = this.#context;
    const { cluster, clock } = context;
    const actors: BlockActors =
      'peers' in context
        ? serviceActorsOf(blockActorName, () => context.peers.nodes, context.actor)
        : await spawnBlockActors(context.cluster, call.remaining());
    const group = await ServiceGroup.open(cluster, filesGroupName, call.remaining());
    return {
      group,
      tree: new FileTree(group),
      blocks: new BlockClient(actors, new SmallFiles(group), clock, cluster.stopped),
      leases: new OwnLeases(new Lifetime(group, 'Files'), Number.POSITIVE_INFINITY),
      ttlMs: ttlMsOf({}),
    };
  }
}
