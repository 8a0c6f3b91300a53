/** The checks that the options of etcd and of PostgreSQL share. Each throws `ERR_OPTION_INVALID`. */
import { resolve } from 'node:path';
import { optionInvalid } from '@quorate/core';
import { isRecord, optionUnknown } from '@quorate/core/internal';

/** Credentials must not appear in error messages, which end up in logs. */
export const hidden = '(not shown)';

export function fieldsOf<Name extends string>(
  path: string,
  value: unknown,
  names: readonly Name[],
): Partial<Record<Name, unknown>> {
  if (!isRecord(value)) throw optionInvalid(path, hidden, `an object with ${names.join(', ')}`);
  const stranger = Object.keys(value).find((name) => !names.includes(name as Name));
  if (stranger !== undefined) throw optionUnknown(`${path}.${stranger}`, names.join(', '));
  return value as Partial<Record<Name, unknown>>;
}

/** @param storage the path of the options that have the prefix */
export function checkPrefix(storage: string, prefix: unknown): string {
  if (typeof prefix === 'string' && /^[\w./-]{0,199}[\w.-]$/.test(prefix)) return prefix;
  const allowed = "1 to 200 letters, digits and _ . / -, not ending in /, such as '/shop'";
  throw optionInvalid(`${storage}.prefix`, prefix, allowed);
}

/** @param storage as for `checkPrefix`. @returns false, or the absolute path */
export function checkScratchDirectory(storage: string, path: unknown): string | false {
  if (path === false) return path;
  if (typeof path === 'string' && /^[^\0\n]+$/.test(path)) return resolve(path);
  throw optionInvalid(`${storage}.scratchDirectory`, path, 'the path of a directory, or false');
}

/** @returns the absolute path */
export function checkFile(option: string, path: unknown): string {
  if (typeof path === 'string' && /^[^\n]+$/.test(path) && !path.includes('-----BEGIN')) return resolve(path);
  // The likely mistake is to pass the content of the file, which may be a private key.
  throw optionInvalid(option, path === undefined ? path : hidden, 'the path of a file');
}
