/** Writes and reads single blocks. A block belongs on the first nodes of its rendezvous order, and may be on any. */

import { majoritySize } from '@quorate/consensus';
import { type Clock, CodedError, hasCode, messageOf } from '@quorate/core';
import { backoffMs, movedAtMs, pause, Semaphore } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { rendezvousOrder } from '../shard/rendezvous-hash.ts';
import { askBlocks, type BlockActors, type BlockMessage } from './block-message.ts';
import { blockNameOf } from './manifest.ts';
import type { SmallFiles } from './small-files.ts';
import { areSameTargets, type Targets, type WriteFence } from './write-fence.ts';

/** Of all uploads of a client together, and likewise of its readers. */
const blocksAtOnce = 16;
/** Doubles with each attempt, to give a slow disk enough time. */
const firstTimeoutMs = 2_000;
const timeoutMsMax = 32_000;
/** How long a write that has its majority waits for the other replicas. */
const stragglerMs = 1_000;
const retryAfterMs = 100;
const probeEveryMs = 250;
/** How long a read keeps retrying nodes that do not answer, when no other has an intact copy. */
const searchMsMax = 10_000;

type Put = Extract<BlockMessage, { type: 'put' }>;

export interface BlockWrite {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly mark: number;
  readonly replicas: number;
}

interface PutProgress {
  readonly holders: Set<string>;
  /** The errors of disks. */
  readonly refusals: Map<string, unknown>;
  readonly majority: number;
  readonly attempt: number;
}

export class BlockClient {
  readonly #actors: BlockActors;
  readonly #smallFiles: SmallFiles;
  readonly #clock: Clock;
  readonly #closed: AbortSignal;
  readonly #writes = new Semaphore(blocksAtOnce);
  readonly #reads = new Semaphore(blocksAtOnce);
  /** Nodes that have failed to answer, with the time for their next probe. They are asked last, so they delay only one block. */
  readonly #suspects = new Map<string, number>();

  constructor(actors: BlockActors, smallFiles: SmallFiles, clock: Clock, closed: AbortSignal) {
    this.#smallFiles = smallFiles;
    this.#actors = actors;
    this.#clock = clock;
    this.#closed = closed;
  }

  /**
   * Resolves when the block is durable on a majority of its replicas, and on the others unless they are slow.
   * @returns the nodes among which it has these copies
   * @throws CodedError ERR_DISK_FULL, ERR_DISK_FAILED if the disks that reject the block leave no majority
   */
  put(write: BlockWrite, fence: WriteFence, call: Call): Promise<Targets> {
    return this.#writes.run(async () => {
      if (fence.isDue) await fence.refresh(call);
      for (;;) {
        const { targets } = fence;
        if (await this.#put(write, targets, fence, call)) return targets;
      }
    }, call.signal);
  }

  /** The verified bytes. @throws CodedError ERR_DATA_LOST */
  async get(name: string, call: Call, isOfSmallFile = false): Promise<Uint8Array> {
    if (!isOfSmallFile) return this.#reads.run(() => this.#get(name, call), call.signal);
    const bytes = await this.#smallFiles.block(name, call);
    if (bytes === undefined) throw lost(name, new Map());
    return bytes;
  }

  /** Tells the nodes that there may be garbage, so that the controller collects it. */
  noteChange(): void {
    for (const node of this.#actors.nodes) this.#notify(node, { type: 'changed' });
  }

  async isIntact(name: string, bytes: Uint8Array): Promise<boolean> {
    return (await blockNameOf(bytes, this.#clock)) === name;
  }

  /** @returns false if the targets have changed meanwhile */
  async #put(
    { replicas, ...block }: BlockWrite,
    among: Targets,
    fence: WriteFence,
    call: Call,
  ): Promise<boolean> {
    const message = { type: 'put', ...block } as const;
    const holders = new Set<string>();
    const refusals = new Map<string, unknown>();
    for (let attempt = 0; ; attempt++) {
      call.throwIfAborted();
      const nodes = this.#orderFor(message.name, among.nodes);
      const wanted = Math.max(1, Math.min(replicas, nodes.length));
      const majority = majoritySize(wanted);
      const others = nodes.filter((node) => !holders.has(node) && !refusals.has(node));
      const sound = others.filter((node) => !this.#suspects.has(node));
      if (holders.size >= wanted || (holders.size >= majority && (sound.length === 0 || attempt > 1)))
        return true;
      if (refusals.size > 0 && holders.size + others.length < majority) throw [...refusals.values()][0];
      const needsSuspects = holders.size + sound.length < majority;
      if (needsSuspects && attempt > 0) {
        await pause(this.#clock, retryAfterMs, call.signal);
        // The nodes may have failed because they are leaving.
        await fence.refresh(call);
      }
      if (!areSameTargets(among, fence.targets)) return false;
      const targets = needsSuspects ? others : sound.slice(0, wanted - holders.size);
      await this.#send(message, targets, { holders, refusals, majority, attempt }, call);
    }
  }

  /** Returns when all targets have answered, or a while after the majority has. */
  async #send(message: Put, targets: readonly string[], progress: PutProgress, call: Call): Promise<void> {
    const { holders, refusals, majority, attempt } = progress;
    const options = { timeoutMs: timeoutMsOf(attempt), signal: call.signal };
    const beganMs = this.#clock.nowMs();
    const pending = new Map<string, Promise<unknown>>();
    for (const node of targets) {
      const answered = askBlocks(this.#actors, node, message, options).then(
        () => {
          holders.add(node);
          this.#suspects.delete(node);
        },
        (error: unknown) => {
          if (isOfDisk(error)) refusals.set(node, error);
          else if (!call.signal.aborted) this.#suspect(node);
        },
      );
      pending.set(
        node,
        answered.finally(() => pending.delete(node)),
      );
    }
    while (pending.size > 0 && holders.size < majority) await Promise.race(pending.values());
    // Connections share a slow line unevenly. The wait is limited, so that one slow member does not set the pace.
    const untilMs = 2 * this.#clock.nowMs() - beganMs;
    const isMoving = (node: string) => this.#clock.nowMs() - movedAtMs(this.#actors.at(node)) < stragglerMs;
    while (pending.size > 0) {
      await call.atMost(stragglerMs, Promise.all(pending.values()));
      if (call.signal.aborted || this.#clock.nowMs() > untilMs || ![...pending.keys()].some(isMoving)) break;
    }
    call.throwIfAborted();
    for (const node of pending.keys()) this.#suspect(node);
  }

  async #get(name: string, call: Call): Promise<Uint8Array> {
    const beganMs = this.#clock.nowMs();
    const lacking = new Set<string>();
    for (let attempt = 0; ; attempt++) {
      const failures = new Map<string, unknown>();
      for (const node of this.#orderFor(name, this.#actors.nodes)) {
        const options = { timeoutMs: timeoutMsOf(attempt), signal: call.signal };
        const bytes = await askBlocks(this.#actors, node, { type: 'get', name }, options).catch(
          (error: unknown) => {
            if (isOfDisk(error)) return null;
            failures.set(node, error);
            return undefined;
          },
        );
        call.throwIfAborted();
        if (bytes === undefined) this.#suspect(node);
        else if (bytes === null || !(await this.isIntact(name, bytes))) lacking.add(node);
        else {
          // They find out for themselves, and the next repair round fixes it.
          for (const other of lacking) this.#notify(other, { type: 'verify', name });
          return bytes;
        }
      }
      const small = await this.#formerSmallFile(name, call);
      call.throwIfAborted();
      if (small !== undefined) return small;
      // A repair may have moved the block behind the first pass.
      if (attempt > 0 && (failures.size === 0 || this.#clock.nowMs() - beganMs > searchMsMax))
        throw lost(name, failures);
      if (failures.size > 0) await pause(this.#clock, retryAfterMs, call.signal);
    }
  }

  /**
   * If a client of an earlier release has appended to a small file, its first block is still in the state. The disks can be read
   * without a quorum, so this does not wait long for one.
   */
  async #formerSmallFile(name: string, { signal }: Call): Promise<Uint8Array | undefined> {
    using call = new Call(this.#clock, { signal, timeoutMs: firstTimeoutMs });
    return await this.#smallFiles.block(name, call).catch((error: unknown) => {
      // The nodes have then rejected the client too, and the block is not lost.
      if (hasCode(error, 'ERR_NOT_ALLOWED')) throw error;
      return undefined;
    });
  }

  #suspect(node: string): void {
    if (!this.#suspects.has(node)) this.#suspects.set(node, 0);
  }

  /** The suspects last. Those are probed, without a block that would pile up in front of a node that hangs. */
  #orderFor(name: string, among: readonly string[]): string[] {
    const nodes = rendezvousOrder(name, among);
    const suspects = nodes.filter((node) => this.#suspects.has(node));
    for (const node of suspects) {
      if (this.#clock.nowMs() < (this.#suspects.get(node) ?? 0)) continue;
      this.#suspects.set(node, this.#clock.nowMs() + probeEveryMs);
      askBlocks(
        this.#actors,
        node,
        { type: 'probe' },
        { timeoutMs: firstTimeoutMs, signal: this.#closed },
      ).then(
        () => this.#suspects.delete(node),
        () => undefined,
      );
    }
    return [...nodes.filter((node) => !suspects.includes(node)), ...suspects];
  }

  /** An ask, because a tell to a node that is down would be reported as a dead letter. */
  #notify(node: string, message: BlockMessage): void {
    askBlocks(this.#actors, node, message, { timeoutMs: firstTimeoutMs, signal: this.#closed }).catch(
      () => undefined,
    );
  }
}

export function isOfDisk(error: unknown): boolean {
  return hasCode(error, 'ERR_DISK_FULL') || hasCode(error, 'ERR_DISK_FAILED');
}

function timeoutMsOf(attempt: number): number {
  return backoffMs([firstTimeoutMs, timeoutMsMax], attempt);
}

function lost(block: string, failures: ReadonlyMap<string, unknown>): CodedError {
  const silent = [...failures].map(([node, error]) => `; ${node} did not answer: ${messageOf(error)}`);
  return new CodedError(
    'ERR_DATA_LOST',
    `no node returned an intact copy of block ${block}${silent.join('')}`,
    {
      block,
      unreachable: [...failures.keys()],
    },
  );
}
