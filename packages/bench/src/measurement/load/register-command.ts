/**
 * The commands of the registers as they are sent: a write is one text, which names its register and its value.
 *
 * At hundreds of thousands of commands a second, a list of a name and a value would cost the client and every replica
 * half as much again, and that would be measured as the cluster's.
 */
import { invariant } from '@quorate/core';

/** A write; or a compare-and-set of the register that `to` names, which `from` was read from. */
export type RegisterCommand = string | readonly [to: string, from: string | null];

/** The register comes first, in four digits of six bits each, `0` to `o`: enough for all that a run may have. */
const registerDigits = 4;
const zero = '0'.charCodeAt(0);

/** The value follows, in base 36. Six digits tell more values apart than a history has room for. */
const valueDigitsMin = 6;

/** The smallest value that can be asked for, in bytes. */
export const payloadBytesMin = 8;

/** The length of the shortest text. Smaller values are sent in as many bytes. */
export const textBytesMin = registerDigits + valueDigitsMin;

/** Makes the text that writes a value to a register. The register then holds the whole text. */
export type TextOf = (register: number, value: number) => string;

/**
 * Gives every value a text of its own, so that whoever reads it knows which write it sees.
 * @param bytes the length of a text, which is at least {@link textBytesMin}
 */
export function distinctTexts(bytes: number): TextOf {
  const valueDigits = Math.max(bytes - registerDigits, valueDigitsMin);
  return (register, value) => nameOf(register) + value.toString(36).padStart(valueDigits, '0');
}

/**
 * Gives each register the same text every time, made beforehand: for a load in which nobody tells one write from
 * another. Where the texts of all registers would take too much memory, they are made one by one.
 */
export function preparedTexts(registers: number, bytes: number): TextOf {
  const textOf = distinctTexts(bytes);
  if (registers * bytes > preparedBytesMax) return textOf;
  const texts = Array.from({ length: registers }, (_, register) => textOf(register, register));
  return (register) => texts[register] as string;
}

const preparedBytesMax = 2 ** 24;

function nameOf(register: number): string {
  const digitAt = (bits: number): number => zero + ((register >> bits) & 63);
  return String.fromCharCode(digitAt(18), digitAt(12), digitAt(6), digitAt(0));
}

export function registerOf(text: string): number {
  let register = 0;
  for (let at = 0; at < registerDigits; at++) register = (register << 6) | (text.charCodeAt(at) - zero);
  return register;
}

/** The number of the value in a text. */
export function valueIdOf(text: string): number {
  return numberOf(text.slice(registerDigits));
}

/** The number of a value without its register, whatever its padding. */
export function numberOf(text: string): number {
  const id = Number.parseInt(text, 36);
  invariant(Number.isSafeInteger(id), 'a register holds only what the bench wrote');
  return id;
}
