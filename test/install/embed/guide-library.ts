/** The modules from other guides that the guide to testing builds on. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../build/workspace.js';
import type { App } from '../app.ts';
import { blockIn } from '../page-files.ts';

export function addLibraryModules(app: App): void {
  cpSync(join(root, 'examples/library/actors'), join(app.folder, 'actors'), { recursive: true });
  app.write('actors/checkout.ts', blockIn('docs/guides/workflows.md', 'ts'));
  app.write('bank.ts', 'export const bank = { async charge() {}, async void() {} };');
}
