/** Copies the pages of the examples into `dist/`, so that one relative URL finds them from the source and from its output. */
import { cpSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace.js';

export function copyExamplePages() {
  for (const name of readdirSync(join(root, 'examples'))) {
    const page = join(root, 'examples', name, 'page.html');
    if (existsSync(page)) cpSync(page, join(root, 'examples/dist', name, 'page.html'));
  }
}
