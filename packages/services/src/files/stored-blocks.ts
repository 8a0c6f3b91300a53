/** Stores the blocks of one upload, and stores them again if the members have changed before its manifest commits. */
import { CodedError, messageOf } from '@quorate/core';
import type { Call } from '../client/call.ts';
import type { BlockClient, BlockWrite } from './block-client.ts';
import { forEachAtOnce } from './loops.ts';
import type { Block } from './manifest.ts';
import { areSameTargets, fenceKey, type Targets, type WriteFence } from './write-fence.ts';

const movedAtOnce = 4;

export interface StoredBlocksParts {
  readonly blocks: BlockClient;
  readonly fence: WriteFence;
}

export class StoredBlocks {
  readonly #parts: StoredBlocksParts;
  readonly #call: Call;
  /** By block, the nodes among which it has its copies. */
  readonly #targets = new Map<string, Targets>();

  constructor(parts: StoredBlocksParts, call: Call) {
    this.#parts = parts;
    this.#call = call;
  }

  async put(write: BlockWrite): Promise<void> {
    this.#targets.set(write.name, await this.#parts.blocks.put(write, this.#parts.fence, this.#call));
  }

  /**
   * Runs `commit` when those of `blocks` that this upload has stored have their copies among the current members.
   * @param commit has to fail with `ERR_CONFLICT` unless the fence has the given revision
   */
  async commit<T>(
    blocks: readonly Block[],
    terms: Pick<BlockWrite, 'mark' | 'replicas'>,
    commit: (fenceRevision: number) => Promise<T>,
  ): Promise<T> {
    const { fence } = this.#parts;
    const names = [...new Set(blocks.map(({ name }) => name))];
    for (;;) {
      const { targets } = fence;
      const outdated = names.filter((name) => !areSameTargets(this.#targets.get(name) ?? targets, targets));
      if (outdated.length > 0) {
        await forEachAtOnce(outdated, movedAtOnce, (name) => this.#move({ ...terms, name }));
        continue;
      }
      try {
        return await commit(targets.revision);
      } catch (error) {
        if (!isFenced(error)) throw error;
        await fence.refresh(this.#call);
      }
    }
  }

  async #move(write: Omit<BlockWrite, 'bytes'>): Promise<void> {
    const bytes = await this.#parts.blocks.get(write.name, this.#call).catch((error: unknown) => {
      if (!(error instanceof CodedError && error.code === 'ERR_DATA_LOST')) throw error;
      const line = `the file was not written, because the members changed during the upload and ${messageOf(error)}`;
      throw new CodedError('ERR_DATA_LOST', line, error.details);
    });
    await this.put({ ...write, bytes });
  }
}

export function isFenced(error: unknown): boolean {
  return error instanceof CodedError && error.code === 'ERR_CONFLICT' && error.details['key'] === fenceKey;
}
