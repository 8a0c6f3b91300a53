/**
 * Adds the app's frames to the error of a call.
 *
 * An error is made where an answer or a deadline arrives, so its stack does not lead to the call. V8 finds the functions
 * that await a promise when a stack is captured in a handler of that promise. A call that succeeds captures nothing.
 */
import { nextTick } from 'node:process';
import { CodedError, codeFoldersOf, type ErrorDetails, placeOf, placeUrlOf } from './coded-error.ts';

/** The packages through which the app's calls pass. */
const ownFolders = ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web'].flatMap((name) =>
  codeFoldersOf(new URL(`../../../${name}/`, import.meta.url)),
);

/** Added to `Error.stackTraceLimit`, so that Quorate's frames leave room for the app's. */
const ownFramesMax = 20;

/** A capture takes about 0.1 ms, so an outage that fails 100,000 calls at once would block the event loop for seconds. */
const capturesPerTickMax = 1_000;
let captures = 0;

/** The errors that show their caller. The layers above pass them on as they are. */
const traced = new WeakSet<object>();

/** Whether the first frame is Quorate's, or there is none. */
export function isFromQuorate(error: unknown): boolean {
  const place = placeOf(error);
  return place === undefined || ownFolders.some((folder) => placeUrlOf(place).startsWith(folder));
}

/**
 * Returns an error of Quorate with the caller's frames. It is a copy, because one error may end many calls. What the app
 * has thrown itself, such as in a transaction, keeps its identity and its stack.
 * @param origin has the caller's stack, where no promise leads to it
 */
export function withCaller<Thrown>(error: Thrown, origin?: Error): Thrown {
  if (!(error instanceof CodedError) || traced.has(error)) return error;
  // Only apps have subclasses, and a bundler can give their frames names that are not recognized as files.
  if (Object.getPrototypeOf(error) !== CodedError.prototype) return error;
  const frames = callerFrames(origin);
  return frames.length > 0 && isFromQuorate(error)
    ? (append(copyOf(error, error.details), frames) as Thrown)
    : error;
}

/** Like {@link withCaller}, but changes an error that was made for this call. Its stack may be that of the app's handler. */
export function addCaller(error: unknown): unknown {
  const frames = callerFrames();
  return error instanceof CodedError && frames.length > 0 ? append(error, frames) : error;
}

/** A handler for `catch`. @param details what the call adds to those of the error */
export function throwWithCaller(error: unknown, details?: ErrorDetails): Promise<never> {
  const isExtended = details !== undefined && error instanceof CodedError;
  const extended = isExtended ? copyOf(error, { ...error.details, ...details }) : error;
  return new Promise((resolve, reject) => rejectWithCaller(resolve, reject, extended));
}

/**
 * Rejects a promise a few microtasks later, for paths on which a `catch` for each call would cost too much. Nothing else
 * may settle it meanwhile.
 * @param resolve the promise's own function. It is never called, but V8 follows it to the callers.
 */
export function rejectWithCaller(
  resolve: (value: never) => void,
  reject: (error: unknown) => void,
  error: unknown,
  trace: (error: unknown) => unknown = withCaller,
): void {
  // An async function that has just returned the promise needs one microtask to adopt it.
  const adopted = Promise.resolve().then();
  adopted
    .then(() => {
      throw trace(error);
    })
    .then(resolve, reject);
}

/** The stack from the app's first frame on. It is empty in background work. */
function callerFrames(origin?: Error): string[] {
  const limit = Error.stackTraceLimit;
  if (!(limit > 0) || captures === capturesPerTickMax) return [];
  if (captures++ === 0) nextTick(() => (captures = 0));
  // An assignment would throw under `--frozen-intrinsics`.
  Reflect.set(Error, 'stackTraceLimit', limit + ownFramesMax);
  const here = origin ?? new Error();
  Reflect.set(Error, 'stackTraceLimit', limit);
  const lines = String(here.stack).split('\n');
  const first = lines.findIndex((stack) => !isFromQuorate({ stack }));
  return first < 0 ? [] : lines.slice(first, first + limit);
}

function append(error: CodedError, frames: readonly string[]): CodedError {
  const lines = String(error.stack).split('\n');
  Reflect.set(error, 'stack', [...lines, ...frames.filter((frame) => !lines.includes(frame))].join('\n'));
  traced.add(error);
  return error;
}

function copyOf(error: CodedError, details: ErrorDetails): CodedError {
  const cause = 'cause' in error ? { cause: error.cause } : undefined;
  const copy = new CodedError(error.code, error.message, details, cause);
  if (traced.has(error)) traced.add(copy);
  return Object.assign(copy, error, { details, stack: error.stack });
}
