/** Synchronous work that runs in a thread beside a node. Its values cross threads as structured clones. */
import type { File } from '@quorate/storage';

/** What a task can reach from its thread. */
export interface SideLink<Request = unknown> {
  /** Infinite in a real thread. A simulated one cannot be interrupted, so the task has to limit its own work. */
  readonly instructionsPerMs: number;
  /** The default export of the order's `appModule`. */
  readonly appExport?: unknown;
  /** Reads the order's file. @returns 0 if that is not possible */
  read(into: Uint8Array, offset: number): number;
  /** Blocks until the node has answered. */
  ask(request: Request): Uint8Array | undefined;
}

export type SideTask = (input: unknown, link: SideLink) => Iterable<unknown>;

export interface SideOrder {
  /** The URL of a module whose default export is a `SideTask`. */
  readonly module: string;
  /** The URL of a module of the app, which is loaded for the task because a task cannot await. */
  readonly appModule?: string | undefined;
  readonly input: unknown;
  readonly file: { readonly path: string; readonly file: File } | undefined;
  /** Terminates the thread. */
  readonly signal: AbortSignal;
  answer(request: unknown): Uint8Array | undefined;
  /** Gets what the task yields. The task pauses until this resolves. */
  take(piece: unknown): Promise<void> | void;
}

/** The side threads for SQL on each node. A command never waits for a read, nor a query for a paused stream. */
export const threadsMax = { write: 2, query: 4, stream: 16, draft: 8 } as const;
