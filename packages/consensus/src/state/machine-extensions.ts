/**
 * The private interface through which Quorate's own state machines offer a replica more than an app's can.
 *
 * The keys are registered symbols, and their descriptions must not change: the owner of a shared directory runs the
 * machines that a guest's copy of Quorate creates, which can be that of the previous release.
 */
import type { BuiltIn } from './built-in.ts';
import type { Paged } from './paged.ts';
import type { WallTimeUser } from './wall-time.ts';

/** On a definition, this key says that `migrate` takes the level as its second argument. */
export const builtInKey: unique symbol = Symbol.for('quorate.built-in');
export const wallTimeKey: unique symbol = Symbol.for('quorate.wall-time');
export const pagedKey: unique symbol = Symbol.for('quorate.paged');
export const checkCommandKey: unique symbol = Symbol.for('quorate.check-command');
export const renewsLeaseKey: unique symbol = Symbol.for('quorate.renews-lease');

export interface MachineExtensions<State = unknown> {
  readonly [builtInKey]?: BuiltIn<State>;
  readonly [wallTimeKey]?: WallTimeUser;
  readonly [pagedKey]?: Paged;
  /** Throws for a malformed command. Only the proposer calls it, because `apply` has to treat old logs as it always did. */
  [checkCommandKey]?(command: unknown): void;
  /**
   * Recognizes the quick commands that keep a lease alive, which a busy leader still admits. It gets only commands that
   * are well formed.
   */
  [renewsLeaseKey]?(command: unknown): boolean;
}

/** For a machine into which no snapshot will be restored. @throws CodedError ERR_MODULE_INVALID */
export function requireSchema<Machine extends object>(machine: Machine & MachineExtensions): Machine {
  const failure = machine[pagedKey]?.schemaFailure;
  if (failure !== undefined) throw failure;
  return machine;
}
