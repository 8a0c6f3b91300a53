/** Recognizes the errors of validators, which have no code but a list of `issues` as Standard Schema describes them. */
import { encodableText, InvalidInput, messageOf } from '@quorate/core';

interface Issue {
  readonly message: string;
  readonly path?: readonly unknown[] | undefined;
}

const issuesMax = 20;
/** Half of what the details of an error may take. With the next three limits, any single issue fits. */
const issuesBytesMax = 8_192;
const messageLengthMax = 200;
const pathLengthMax = 16;
const keyLengthMax = 64;

/**
 * Only paths and messages are kept, because the other fields of an issue can hold the input.
 * @returns undefined unless `thrown` is the error of a validator
 */
export function invalidInputOf(thrown: unknown): Error | undefined {
  try {
    const { code, details, issues: all } = Object(thrown) as Readonly<Record<string, unknown>>;
    if (code !== undefined || details !== undefined || !Array.isArray(all)) return undefined;
    const first = firstOf<unknown>(all, issuesMax);
    if (first.length === 0 || !first.every(isIssue)) return undefined;
    const issues = first.map(({ path = [], message }) => ({
      path: firstOf(path, pathLengthMax).map(keyOf),
      message: encodableText(message, messageLengthMax),
    }));
    while (Buffer.byteLength(JSON.stringify(issues)) > issuesBytesMax) issues.pop();
    return new InvalidInput(messageOf(thrown), { issues });
  } catch {
    // A getter or a proxy has thrown.
    return undefined;
  }
}

function isIssue(value: unknown): value is Issue {
  const { message, path = [] } = Object(value) as Partial<Issue>;
  return typeof message === 'string' && Array.isArray(path);
}

/** Unlike `slice`, this does not construct a validator's subclass of `Array`. */
function firstOf<Item>(items: readonly Item[], count: number): Item[] {
  return Array.from({ length: Math.min(items.length, count) }, (_, at) => items[at] as Item);
}

function keyOf(segment: unknown): string | number {
  const key = typeof segment === 'object' && segment !== null && 'key' in segment ? segment.key : segment;
  return typeof key === 'number' ? key : encodableText(String(key), keyLengthMax);
}
