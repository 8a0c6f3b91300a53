/**
 * Lets the text of a built function run elsewhere, as Playwright and Puppeteer run it in a browser. To keep names, esbuild
 * passes each function and class to its helper `__name`, which exists only in the built files. So each such call falls back
 * on `Object`, which returns its first argument.
 */
import { randomUUID } from 'node:crypto';
import { CodedError, messageOf } from '@quorate/core';
import { withEsbuild } from './esbuild-process.ts';
import { type Insertion, withInsertions } from './source-map.ts';

/** The helper gets a number if other code has its name. A call that begins a line is in no function. */
const possibleCall = /(?<=[^\n.#$\p{ID_Continue}]|\.\.\.)(?<!function\*? )__name\d*(?=\()/gu;

/**
 * @param files the text of each by its path in the output, with the source maps
 * @throws CodedError ERR_MODULE_INVALID
 */
export async function guardNameCalls(files: Map<string, string>): Promise<void> {
  const scripts = [...files].filter(([name, text]) => name.endsWith('.js') && text.search(possibleCall) >= 0);
  if (scripts.length === 0) return;
  const calls = await callsIn(scripts.map(([, text]) => text)).catch((cause: unknown) => {
    const line = `the built code cannot be parsed: ${messageOf(cause)}`;
    throw new CodedError('ERR_MODULE_INVALID', line, {}, { cause });
  });
  for (const [at, [name, text]] of scripts.entries()) {
    const insertions: Insertion[] = [];
    const guarded = text.replace(possibleCall, (helper: string, offset: number) => {
      if (!calls[at]?.has(offset)) return helper;
      const callee = `(typeof ${helper} == "function" ? ${helper} : Object)`;
      insertions.push({ offset, length: callee.length - helper.length });
      return callee;
    });
    files.set(name, guarded);
    const map = files.get(`${name}.map`);
    if (map !== undefined) files.set(`${name}.map`, withInsertions(map, text, insertions));
  }
}

/**
 * The offsets of the possible calls that are calls, and not a part of a string, a comment or a declaration. Only a parser
 * can tell. So in a copy each gets a name of its own, and esbuild's `define` marks those that refer to a variable.
 */
function callsIn(scripts: readonly string[]): Promise<Set<number>[]> {
  const mark = `q${randomUUID().replaceAll('-', '')}_`;
  return withEsbuild(({ transform }) =>
    Promise.all(
      scripts.map(async (text) => {
        const define: Record<string, string> = {};
        const copy = text.replace(possibleCall, (_, offset: number) => {
          define[`__name_${offset}`] = mark + offset;
          return `__name_${offset}`;
        });
        const { code } = await transform(copy, { define, minifyWhitespace: true, logLevel: 'silent' });
        return new Set(
          code
            .split(mark)
            .slice(1)
            .map((rest) => Number.parseInt(rest, 10)),
        );
      }),
    ),
  );
}
