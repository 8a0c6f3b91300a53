/** Parses configuration files. The errors never quote the text, which may hold a secret. */
import { utf8Text } from './utf8.ts';

export const textBytesMax = 2 ** 20;

/** Hides what looks like a secret, which a user may have put where a path or an address belongs. */
export function withoutSecrets(text: string): string {
  const isHostName = (word: string): boolean => /^[a-z]{1,20}(-[a-z\d]{1,20})+$/.test(word);
  return text.replaceAll(/[\dA-Za-z+/]{31,}=+|[\w+=-]{32,}/g, (word) =>
    isHostName(word) ? word : '(not shown)',
  );
}

/** @param invalid makes the error from the end of a sentence about the file */
export function configText(bytes: Uint8Array, invalid: (problem: string) => Error): string {
  if (bytes.length > textBytesMax) throw invalid('is too large; allowed: up to 1 MiB');
  return utf8Text(bytes, invalid);
}

/** The caller adds the name of the file to an error. */
export function parseJson(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // The message of V8 quotes the text.
    throw new Error(
      `invalid JSON at ${placeInText(text, mistakeIn(text))}; allowed: JSON, with double quotes and without comments or trailing commas`,
    );
  }
  requireUniqueKeys(text);
  return value;
}

/** The offset of the first character that no JSON could have there, or else the length. V8 does not always name it. */
function mistakeIn(text: string): number {
  let [low, high] = [0, text.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (beginsJson(text.slice(0, middle + 1))) low = middle + 1;
    else high = middle;
  }
  return low;
}

function beginsJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch (error) {
    const { message } = error as SyntaxError;
    const position = /at position (\d+)( \(line \d+ column \d+\))?$/.exec(message)?.[1];
    return message.startsWith('Unexpected end') || Number(position) >= text.length;
  }
}

/** `JSON.parse` keeps the last of two equal keys, so a copied line in `nodes` would silently drop a member. */
function requireUniqueKeys(json: string): void {
  const objects: Set<string>[] = [];
  for (const { 0: token, 1: string = '', 2: colon, index } of json.matchAll(
    /("(?:[^"\\]|\\.)*")(\s*:)?|[{}]/g,
  )) {
    if (token === '{') objects.push(new Set());
    else if (token === '}') objects.pop();
    if (colon === undefined) continue;
    const key: string = JSON.parse(string);
    if (objects.at(-1)?.has(key) === true)
      throw new Error(
        `${withoutSecrets(string)} is repeated at ${placeInText(json, index)}; allowed: each field once`,
      );
    objects.at(-1)?.add(key);
  }
}

export function placeInText(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}
