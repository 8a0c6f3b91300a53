/**
 * Memory in which a node's thread notes the command that it is applying. The app's thread can still read it when the
 * node hangs or has ended.
 */

const methods = [undefined, 'apply', 'wake'] as const;

/** `method` is an index of `methods`. The writer uses plain stores, because every command pays for them. */
export const markAt = { method: 0, group: 1, position: 2 } as const;
export const markedMethod = { none: 0, apply: 1, wake: 2 } as const;

export interface Applying {
  readonly method: 'apply' | 'wake';
  readonly group: number;
  readonly position: number;
}

export function newApplyMark(): SharedArrayBuffer {
  return new SharedArrayBuffer(3 * Float64Array.BYTES_PER_ELEMENT);
}

/** For the commands that run no code of the app, and for threads that nobody watches. */
export const unwatchedMark: Float64Array = new Float64Array(3);

let ofThread = unwatchedMark;

/** It holds for the state machines that this thread creates from now on. */
export function setThreadMark(memory: SharedArrayBuffer | undefined): void {
  if (memory !== undefined) ofThread = new Float64Array(memory);
}

export function threadMark(): Float64Array {
  return ofThread;
}

export function readApplyMark(memory: SharedArrayBuffer): Applying | undefined {
  const [index = 0, group = 0, position = 0] = new Float64Array(memory);
  const method = methods[index];
  return method && { method, group, position };
}
