/** What a test of the files needs of a cluster, so that it is written once for the simulation and for real threads. */
import assert from 'node:assert/strict';
import { createHash, hash } from 'node:crypto';
import type { ActorSource, ClusterFaults, ServiceActors } from '@quorate/cluster';
import type { Clock } from '@quorate/core';
import type { BlockMessage } from '../../src/files/block-message.ts';
import { intercepted } from '../intercept.ts';

export interface FilesCluster {
  /** Four. */
  readonly nodes: readonly string[];
  readonly clock: Clock;
  readonly faults: Pick<ClusterFaults, 'kill' | 'restart'>;
  /** The default in the simulation, and a short time on real threads. */
  readonly lostAfterMs: number;
  addClient(): ActorSource & { kill(): Promise<void> };
  /** What is on the disk of a node that is up, by the name of the block. */
  blocksOf(node: string): Promise<Map<string, Uint8Array>>;
  /** Changes a byte of a copy, without the node's knowledge. */
  rot(node: string, block: string): Promise<void>;
}

export interface FilesTest {
  /** What has to hold. */
  readonly name: string;
  run(cluster: FilesCluster): Promise<void>;
}

export const blockBytes = 1_024;

/** Bytes that look random, and are the same for the same label. */
export function contentOf(label: string, size: number): Buffer {
  return createHash('shake128', { outputLength: size }).update(label).digest();
}

export function blockNamesOf(content: Uint8Array): string[] {
  return Array.from({ length: Math.ceil(content.length / blockBytes) }, (_, at) =>
    hash('sha256', content.subarray(at * blockBytes, (at + 1) * blockBytes)),
  );
}

export function sleep(clock: Clock, durationMs: number): Promise<void> {
  return new Promise((resolve) => clock.after(durationMs, resolve));
}

/** How many copies each block has on the disks of these nodes; a bad one counts as 100. */
export async function copiesOn(cluster: FilesCluster, nodes = cluster.nodes): Promise<Map<string, number>> {
  const copies = new Map<string, number>();
  for (const node of nodes) {
    for (const [name, bytes] of await cluster.blocksOf(node))
      copies.set(name, (copies.get(name) ?? 0) + (hash('sha256', bytes) === name ? 1 : 100));
  }
  return copies;
}

/** Fails with `otherwise` unless it holds in time. */
export async function eventually(
  clock: Clock,
  otherwise: string,
  holds: () => Promise<boolean>,
  limitMs = 40_000,
): Promise<void> {
  const deadlineMs = clock.nowMs() + limitMs;
  for (let pauseMs = 50; !(await holds()); pauseMs = Math.min(1.2 * pauseMs, 1_000)) {
    assert(clock.nowMs() < deadlineMs, otherwise);
    await sleep(clock, pauseMs);
  }
}

/** Waits until the disks hold three intact copies of each block of these contents, and nothing else. */
export function untilExactly(
  cluster: FilesCluster,
  contents: readonly Uint8Array[],
  nodes = cluster.nodes,
): Promise<void> {
  const names = new Set(contents.flatMap(blockNamesOf));
  return eventually(
    cluster.clock,
    'the disks do not hold just three intact copies of each block',
    async () => {
      const copies = await copiesOn(cluster, nodes);
      return copies.size === names.size && [...names].every((name) => copies.get(name) === 3);
    },
  );
}

export interface Observers {
  /** See `intercepted`. */
  readonly before?: Parameters<typeof intercepted>[1];
  /** The message is sent when what this returns has resolved. */
  readonly beforeAsk?: (message: BlockMessage) => unknown;
  readonly onAnswer?: (message: BlockMessage) => void;
  readonly stopped?: AbortSignal;
}

/** A client of its own, whose commands, queries and messages to the block actors a test can watch. */
export function observed(
  client: ActorSource,
  { before = () => undefined, beforeAsk, onAnswer, stopped = client.stopped }: Observers,
): ActorSource {
  const { clock } = client;
  const source = {
    clock,
    stopped,
    members: client.members.bind(client),
    openGroup: client.openGroup.bind(client),
  };
  return {
    ...intercepted(source, before),
    async spawn<M, R>(...given: Parameters<ActorSource['spawn']>): Promise<ServiceActors<M, R>> {
      const actors = await client.spawn<M, R>(...given);
      return {
        get nodes() {
          return actors.nodes;
        },
        get voters() {
          return actors.voters ?? actors.nodes;
        },
        at: (node) => ({
          address: actors.at(node).address,
          tell: (message) => actors.at(node).tell(message),
          async ask(message, options) {
            await beforeAsk?.(message as BlockMessage);
            const answer = await actors.at(node).ask(message, options);
            onAnswer?.(message as BlockMessage);
            return answer;
          },
        }),
      };
    },
  };
}
