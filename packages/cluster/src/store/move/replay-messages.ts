/** What passes between a backup and the thread that replays the groups for it. */
import type { StoreOptions } from '@quorate/storage/stores/store-options';
import type { ReplayedGroup } from './replay-groups.ts';

export interface ReplayArgument {
  readonly storage: StoreOptions;
  readonly prefix: string;
  readonly revision: number;
  readonly stateMachine: string | undefined;
  /** The URLs by key. */
  readonly stateMachines: ReadonlyMap<string, string>;
  /** The module of the `RowMover`, if the prefix keeps its actors in rows. */
  readonly rowMover: string | undefined;
}

/**
 * Each ask gets the next of these: a group, then the parts of its snapshot, and null after the last group. A group that is
 * made from rows is preceded by the sizes of their pages.
 */
export type ReplayAnswer =
  | { readonly group: Omit<ReplayedGroup, 'snapshot' | 'epoch'>; readonly epoch: unknown }
  | { readonly bytes: Uint8Array; readonly isLast: boolean }
  | { readonly readBytes: number }
  | null;
