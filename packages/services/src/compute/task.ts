/** A task as its author writes it. */
import type { Readable } from 'node:stream';
import { moduleInvalid } from '@quorate/core';
import type { ReadStreamOptions } from '../files/options.ts';
import { checkFunction } from '../limits.ts';

/** What one attempt of a task is given. Its functions need no `this`. */
export interface TaskContext {
  /** Aborts when the job is cancelled, or the task has gone to another node. Its thread is ended a second later. */
  readonly signal: AbortSignal;
  /** Tells the caller's `onProgress` a value of at most 1 KiB. Of values in quick succession only the latest arrives. */
  progress(value: unknown): void;
  /**
   * Writes a key of the `Kv` in the command that completes the task: once, or not at all if the attempt fails. At most
   * 1,000 keys and 4 MiB. In a sharded store the task fails.
   */
  put(key: string, value: unknown): void;
  /** Reads a file of the store through this node, as `Files.readFile` does. The app has to have opened `Files`. */
  readFile(path: string): Promise<Buffer>;
  readFile(path: string, encoding: BufferEncoding): Promise<string>;
  /** As `Files.createReadStream`. It ends with the attempt at the latest. */
  createReadStream(path: string, options?: Pick<ReadStreamOptions, 'start' | 'end' | 'encoding'>): Readable;
}

const definitionMark = Symbol.for('quorate.task');

/** What the module of a task exports as its default. Made by {@link defineTask} only. */
export interface TaskDefinition<In = unknown, Out = unknown> {
  readonly [definitionMark]: true;
  run(input: In, context: TaskContext): Out | Promise<Out>;
}

/** Defines a task for `Jobs`. Its code may run more than once; what it returns and puts counts once. */
export function defineTask<In, Out>(
  run: (input: In, context: TaskContext) => Out | Promise<Out>,
): TaskDefinition<In, Out> {
  checkFunction('run', run);
  return { [definitionMark]: true, run };
}

/** @throws CodedError ERR_MODULE_INVALID */
export function asTask(exported: unknown, module: string): TaskDefinition {
  const definition = exported as TaskDefinition | undefined;
  if (definition?.[definitionMark] === true) return definition;
  throw moduleInvalid(module, 'has no default export made by defineTask');
}
