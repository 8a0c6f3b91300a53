/** Warns of options that have no effect. They are not rejected, because released programs may pass them. */
import { optionInvalid, optionUnknown } from '../coded-error.ts';
import type { ActorDefinition, SpawnOptions } from './behavior.ts';

export type Warn = (line: string) => void;

/** @param call names the call in the warning, such as `spawn a/room` */
export function warnOfUnknown(
  warn: Warn,
  call: string,
  options: object | undefined,
  allowed: readonly string[],
  prefix = '',
): void {
  if (typeof options !== 'object') return;
  for (const name in options) {
    if (allowed.includes(name)) continue;
    warn(`${call}: ${optionUnknown(prefix + name, allowed.join(', ')).message}. It is ignored.`);
  }
}

/**
 * For the argument after the last one of a signature. Only a plain object with properties counts as options, because
 * `keys.map(t.get, t)` passes a number and an array.
 * @param advice says where such options belong
 */
export function warnOfSurplus(warn: Warn, call: string, surplus: unknown, advice?: string): void {
  if (typeof surplus !== 'object' || surplus === null) return;
  const prototype: unknown = Object.getPrototypeOf(surplus);
  // The test is not against `Object.prototype`, because a test runner such as Jest has its own.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) return;
  const names = Object.keys(surplus).slice(0, 5).join(', ');
  if (names !== '') warn(`${call} takes no options, so ${names} is ignored${advice ? `: ${advice}` : ''}.`);
}

export function warnOfInvalid(
  warn: Warn,
  call: string,
  option: string,
  value: unknown,
  allowed: string,
): void {
  warn(`${call}: ${optionInvalid(option, value, allowed).message}. It is ignored.`);
}

export const spawnOptionNames = ['argument', 'mailbox', 'restart', 'resume', 'turns'] as const;
const mailboxOptionNames = ['capacity', 'overflow'] as const;
export const restartOptionNames = ['max', 'withinMs', 'beyond', 'backoffMs', 'backoffMsMax'] as const;

export function warnOfSpawnOptions(
  warn: Warn,
  address: string,
  definition: ActorDefinition,
  options: SpawnOptions,
): void {
  const [spawn, define] = [`spawn ${address}`, `defineActor of ${address}`];
  warnOfUnknown(warn, spawn, options, spawnOptionNames);
  warnOfUnknown(warn, spawn, options.mailbox, mailboxOptionNames, 'mailbox.');
  warnOfUnknown(warn, spawn, options.restart, restartOptionNames, 'restart.');
  warnOfUnknown(warn, define, definition.options, ['accepts', 'turns']);
  if (options.resume !== undefined && typeof options.resume !== 'boolean')
    warnOfInvalid(warn, spawn, 'resume', options.resume, 'true or false');
  for (const [call, { turns }] of [
    [spawn, options],
    [define, definition.options],
  ] as const) {
    if (turns !== undefined && turns !== 'interleaved' && turns !== 'sequential')
      warnOfInvalid(warn, call, 'turns', turns, "'interleaved' or 'sequential'");
  }
}
