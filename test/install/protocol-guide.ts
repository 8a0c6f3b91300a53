/** The guide on protocols as a test follows it: its blocks, and the edits that they describe. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../build/workspace.js';
import type { App } from './app.ts';

/** @returns the blocks in one language, in their order */
export function guideBlocks(language: 'sh' | 'diff' | 'text'): string[] {
  const guide = readFileSync(join(root, 'docs/consensus/protocols.md'), 'utf8');
  const blocks = [...guide.matchAll(/^```(\w*)\n([\s\S]*?)\n```$/gm)];
  return blocks.filter((block) => block[1] === language).map(([, , text = '']) => text);
}

/** Applies a block that names a file and replaces one line of it. @returns a function that undoes the edit */
export function edit(project: App, diff: string): () => void {
  const [, file = '', removed = '', added = ''] = diff.match(/^--- (.*)\n-(.*)\n\+(.*)$/) ?? [];
  const before = readFileSync(join(project.folder, file), 'utf8');
  expect(before.split(removed), diff).toHaveLength(2);
  project.write(file, before.replace(removed, added));
  return () => project.write(file, before);
}
