/** Runs a `SideTask` in a thread of the pool. */
import { closeSync, openSync, readSync } from 'node:fs';
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import { bellBits, loadModule, ringBell } from '@quorate/core/internal';
import type { SideOrder, SideTask } from './side-task.ts';

export type SideMessage = 'begin' | { readonly request: unknown } | { readonly piece: unknown };

export interface ThreadOrder extends Pick<SideOrder, 'module' | 'appModule' | 'input'> {
  readonly path: string | undefined;
  readonly port: MessagePort;
  /** The node sets it to 1 after it has posted a reply. */
  readonly gate: Int32Array;
  /** A call can ask for thousands of pages, one after the other, and a parked node would delay each answer. */
  readonly nodeBell: Int32Array;
}

export default async function runTask(order: ThreadOrder): Promise<void> {
  const { module, appModule, input, port, gate, nodeBell } = order;
  let { path } = order;
  const appExport = appModule && (await loadModule(appModule).catch(endThread))['default'];
  const task: SideTask = (await import(module).catch(endThread)).default;
  const send = (message: SideMessage): Uint8Array | undefined => {
    Atomics.store(gate, 0, 0);
    port.postMessage(message);
    ringBell(nodeBell, bellBits.posted);
    while (Atomics.load(gate, 0) === 0) Atomics.wait(gate, 0, 0);
    return receiveMessageOnPort(port)?.message;
  };
  let file: number | undefined;
  const read = (into: Uint8Array, offset: number): number => {
    if (path === undefined) return 0;
    try {
      file ??= openSync(path, 'r');
      return readSync(file, into, 0, into.length, offset);
    } catch {
      // The file may have been renamed. The node still has it open, and reports any real error of the disk.
      path = undefined;
      return 0;
    }
  };
  send('begin');
  try {
    const ask = (request: unknown) => send({ request });
    for (const piece of task(input, { instructionsPerMs: Number.POSITIVE_INFINITY, appExport, read, ask }))
      send({ piece });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Node remembers a failed import, so the pool must not use this thread again. Its task fails with `error`. */
function endThread(error: unknown): Promise<never> {
  return new Promise(() =>
    systemClock.defer(() => {
      throw error;
    }),
  );
}
