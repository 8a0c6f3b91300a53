/**
 * The app's state machine, which may be wrong in any way: it is checked when it is created, its digest is made something
 * that can be hashed, and what it throws is reported with the method and the place.
 */
import { type Clock, CodedError, encodableText, messageOf } from '@quorate/core';
import {
  codeFoldersOf,
  InvariantError,
  isRejection,
  placeOfError as placeOf,
  placeUrlOf,
} from '@quorate/core/internal';
import type { Digest, StateMachine, StateMachineDefinition } from '../state-machine.ts';
import type { AppCode } from './app-code.ts';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

/** Marks the `create` of an SQL state machine. It gets the number of the group, which that of an app must not get. */
export const sqlCreateKey: unique symbol = Symbol.for('quorate.sqlCreate');

export function createsSql(create: () => Machine): boolean {
  return sqlCreateKey in create;
}

/**
 * Creates the state machine, and refuses one that could not work, before the first command or snapshot shows it.
 * @throws CodedError ERR_MODULE_INVALID, with the method in `details`
 */
export function createMachine(definition: Pick<StateMachineDefinition, 'create'>, group = 0): Machine {
  const machine = created(definition, group);
  if (machine instanceof Promise) {
    machine.catch(() => undefined);
    throw machineInvalid(
      'create',
      'create() of the state machine returned a promise: it must return the machine synchronously',
    );
  }
  for (const method of ['apply', 'query', 'snapshot', 'restore'] as const) {
    if (typeof (machine as Partial<Machine> | null | undefined)?.[method] === 'function') continue;
    throw machineInvalid(method, `the state machine has no method ${method}`);
  }
  const wakes = typeof machine.wakeAtMs === 'function';
  if (wakes && typeof machine.wake !== 'function')
    throw machineInvalid('wake', 'the state machine has wakeAtMs, but no method wake');
  const waking = wakes ? (['wake', 'wakeAtMs'] as const) : [];
  for (const method of ['apply', 'query', 'digest', ...waking] as const) {
    const kind = unusualKindOf(machine[method]);
    if (kind === undefined) continue;
    const why = `${method}() of the state machine is ${kind}: it must return its result synchronously`;
    throw machineInvalid(method, why);
  }
  if (unusualKindOf(machine.restore)?.includes('generator') === true) {
    const why =
      'restore() of the state machine is a generator, whose body would never run; make it a function, or an async one';
    throw machineInvalid('restore', why);
  }
  requireDigest(machine);
  return machine;
}

function created(definition: Pick<StateMachineDefinition, 'create'>, group: number): Machine {
  try {
    const create: (group?: number) => Machine = definition.create;
    return createsSql(create) ? create(group) : definition.create();
  } catch (error) {
    throw thrownBy('create', error);
  }
}

function machineInvalid(method: string, why: string): CodedError {
  return new CodedError('ERR_MODULE_INVALID', why, { method });
}

const unusualKinds: Readonly<Record<string, string>> = {
  AsyncFunction: 'an async function',
  GeneratorFunction: 'a generator function',
  AsyncGeneratorFunction: 'an async generator function',
};

/** Undefined for a plain function, and for none. */
function unusualKindOf(method: unknown): string | undefined {
  return unusualKinds[Object.prototype.toString.call(method).slice('[object '.length, -1)];
}

/** The digest of the machine's state; null for a machine without one. Never throws, whatever the machine does. */
export function digestOf(machine: Pick<Machine, 'digest'>): Digest | null {
  try {
    const digest: unknown = machine.digest?.() ?? null;
    if (typeof digest === 'string') return encodableText(digest);
    return digest === null || isDigest(digest) ? digest : `no digest: ${typeof digest}`;
  } catch (error) {
    // Every replica with an equal state comes to the same error, so it can be hashed like a digest.
    return encodableText(`threw: ${messageOf(error)}`, 1_000);
  }
}

/** @throws CodedError ERR_MODULE_INVALID if `digest` gives anything that cannot be compared */
function requireDigest(machine: Pick<Machine, 'digest'>): void {
  if (machine.digest === undefined) return;
  let digest: unknown;
  try {
    digest = machine.digest();
  } catch (error) {
    throw thrownBy('digest', error);
  }
  if (isDigest(digest)) return;
  const given = digest instanceof Promise ? 'a promise' : digest === null ? 'null' : typeof digest;
  throw new CodedError(
    'ERR_MODULE_INVALID',
    `digest() of the state machine must return a number, a string or a Uint8Array; it returned ${given}`,
    { method: 'digest' },
  );
}

function isDigest(value: unknown): value is Digest {
  return typeof value === 'number' || typeof value === 'string' || value instanceof Uint8Array;
}

/**
 * The error to report when a method of the app has thrown. An error of this library stays as it is: `restore` passes on why
 * its snapshot could not be read, and a broken invariant is no fault of the app.
 * @param owner what has the method
 */
export function thrownBy(method: string, error: unknown, owner = 'the state machine'): Error {
  if (error instanceof CodedError || error instanceof InvariantError) return error;
  const place = placeOf(error);
  const where = place === undefined ? '' : ` (${place})`;
  const why = `${method}() of ${owner} threw: ${encodableText(messageOf(error), 1_000)}${where}`;
  return new CodedError('ERR_MODULE_INVALID', why, { method, place }, { cause: error });
}

/** Called when the state machine has thrown, on the node where that happened. */
export type ThrowListener = (
  method: 'addsData' | 'apply' | 'query' | 'wake' | 'wakeAtMs',
  error: unknown,
) => void;

/** Places that each replica remembers. */
const placesMax = 1_000;
/** Reading the stack of an error takes longer than most commands do. */
const looksPerSecondMax = 100;
const stackLengthMax = 4_096;
const ownFolders = ['consensus', 'cluster', 'sql'].flatMap((name) =>
  codeFoldersOf(new URL(`../../../${name}/`, import.meta.url)),
);

/** Lines of this package are cut from the stack: they say nothing about the state machine. */
function isOwnLine(line: string): boolean {
  const place = placeOf({ stack: line });
  return place !== undefined && ownFolders.some((folder) => placeUrlOf(place).startsWith(folder));
}

/**
 * Writes to the log where the state machine throws, with the stack. Each place is written once, for an error may be an
 * ordinary answer to a command, and the caller gets the message each time. A rejection is known to be such an answer.
 */
export function tellingOfThrows(
  clock: Pick<Clock, 'nowMs'>,
  tell: (line: string) => void,
  state?: { readonly appCode: AppCode | undefined },
): ThrowListener {
  const places = new Set<string>();
  let looksLeft = 0;
  let refilledMs = Number.NEGATIVE_INFINITY;
  return (method, error) => {
    const hasCaller = method === 'apply' || method === 'query';
    if (hasCaller && isRejection(error)) return;
    const nowMs = clock.nowMs();
    if (nowMs - refilledMs >= 1_000) [looksLeft, refilledMs] = [looksPerSecondMax, nowMs];
    if (looksLeft === 0 || places.size === placesMax) return;
    looksLeft -= 1;
    const place = placeOf(error);
    if (place === undefined || places.has(place)) return;
    places.add(place);
    const lines = String((error as Error).stack)
      .slice(0, stackLengthMax)
      .split('\n');
    const stack = lines.filter((line) => !isOwnLine(line)).join('\n');
    const told = hasCaller ? ', and the caller received the error' : '';
    // The stack of a handler begins with its name and its actor.
    tell(
      state?.appCode?.isOfActors === true ? stack : `${method}() of the state machine threw${told}: ${stack}`,
    );
  };
}
