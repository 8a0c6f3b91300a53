/**
 * Removes from each `dist/` what has no source file of its name. The compiler never deletes the output of a source that was
 * moved or removed. Turbo would store it with the outputs of a task, and restores its cache on top of what is there.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspacePackages } from './workspace.js';

const emitted = /\.(js|d\.ts)$/;

export function removeStaleOutputs() {
  for (const { folder } of workspacePackages()) prune(join(folder, 'dist'), join(folder, 'src'));
  prune(join(root, 'examples/dist'), join(root, 'examples'));
}

/**
 * @param {string} outputs
 * @param {string} sources the folder that was compiled into `outputs`
 */
function prune(outputs, sources) {
  if (!existsSync(outputs)) return;
  for (const entry of readdirSync(outputs, { withFileTypes: true })) {
    const output = join(outputs, entry.name);
    const source = join(sources, entry.name);
    if (entry.isDirectory()) prune(output, source);
    const stale = entry.isDirectory()
      ? readdirSync(output).length === 0
      : !existsSync(source.replace(emitted, '.ts'));
    if (stale) rmSync(output, { recursive: true });
  }
}
