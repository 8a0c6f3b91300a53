/** The pages of the manual whose code needs a framework. Each block names its file in a comment on its first line. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../build/workspace.js';

export const frameworkPages = ['docs/guides/testing.md', 'docs/guides/frameworks.md'];

/**
 * @returns the content of each file on those pages, by its name. Blocks that name the same file are joined.
 * @throws if a block of code names no file
 */
export function pageFiles(): Map<string, string> {
  const files = new Map<string, string>();
  for (const page of frameworkPages) {
    const blocks = readFileSync(join(root, page), 'utf8').matchAll(/^```[jt]sx?\n([\s\S]*?)^```/gm);
    for (const [, code = ''] of blocks) {
      const [, name] = code.match(/^\/\/ (\S+\.\w+)\n/) ?? [];
      if (name === undefined) throw new Error(`A block in ${page} does not name its file:\n${code}`);
      files.set(name, (files.get(name) ?? '') + code);
    }
  }
  return files;
}

/** The first block in that language on a page of the manual, or after one of its headings. @throws if there is none */
export function blockIn(page: string, language: string, heading?: string): string {
  const whole = readFileSync(join(root, page), 'utf8');
  const text = heading === undefined ? whole : (whole.split(`\n## ${heading}\n`)[1] ?? '');
  const [, block] = text.match(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms')) ?? [];
  if (block === undefined) throw new Error(`${heading ?? page} has no block of ${language}.`);
  return block;
}
