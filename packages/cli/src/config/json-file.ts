/** Reads a JSON file. Its errors give a position and never quote the text, which may hold a secret. */
import { messageOf } from '@quorate/core';
import { fileError, readText, withoutSecrets } from './text-file.ts';

const allowed = 'JSON, with double quotes and without comments or trailing commas';

/** @throws CodedError ERR_OPTION_INVALID */
export function readJson(path: string): unknown {
  const text = readText(path);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    const offset = errorOffset(text);
    const problem =
      offset < text.length ? `invalid JSON at ${placeOf(text, offset)}` : 'the JSON ends too early';
    throw fileError(path, `${problem}; allowed: ${allowed}`);
  }
  requireUniqueKeys(path, text);
  return value;
}

/** `JSON.parse` gives no position for some errors, so this searches for the longest prefix that could continue. */
function errorOffset(text: string): number {
  let [good, bad] = [0, text.length + 1];
  while (bad - good > 1) {
    const length = Math.floor((good + bad) / 2);
    if (couldContinue(text.slice(0, length))) good = length;
    else bad = length;
  }
  return good;
}

function couldContinue(prefix: string): boolean {
  try {
    JSON.parse(prefix);
    return true;
  } catch (error) {
    const message = messageOf(error);
    const [, position] = / JSON at position (\d+)(?: \(.*\))?$/.exec(message) ?? [];
    return message.startsWith('Unexpected end') || Number(position) >= prefix.length;
  }
}

/** `JSON.parse` keeps the last of two equal keys, so a copied line in `nodes` would silently drop a member. */
function requireUniqueKeys(path: string, json: string): void {
  const objects: Set<string>[] = [];
  for (const { 0: token, 1: string = '', 2: colon, index } of json.matchAll(
    /("(?:[^"\\]|\\.)*")(\s*:)?|[{}]/g,
  )) {
    if (token === '{') objects.push(new Set());
    else if (token === '}') objects.pop();
    if (colon === undefined) continue;
    const key: string = JSON.parse(string);
    if (objects.at(-1)?.has(key) === true)
      throw fileError(
        path,
        `${withoutSecrets(string)} is repeated at ${placeOf(json, index)}; allowed: each field once`,
      );
    objects.at(-1)?.add(key);
  }
}

function placeOf(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}
