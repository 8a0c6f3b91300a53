/** The shell commands that an operator copies from the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const pages = ['deploy/machines.md', 'operations/runbook.md', 'operations/members.md'];

/** Each block without its indentation. */
export function shellBlocks(): string[] {
  return pages.flatMap((page) => {
    const text = readFileSync(join(import.meta.dirname, '../../docs', page), 'utf8');
    return [...text.matchAll(/^( *)```sh\n([\s\S]*?)^ *```/gm)].map(([, indent = '', block = '']) =>
      block.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
    );
  });
}
