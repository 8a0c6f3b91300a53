/** Where a node keeps its blocks on a real disk. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';

function folderOf(directory: string, node: string): string {
  return join(directory, node, 'services', 'quorate-blocks');
}

export function pathOfBlock(directory: string, node: string, block: string): string {
  return join(folderOf(directory, node), block.slice(0, 2), block);
}

export async function blocksOnDisk(directory: string, node: string): Promise<string[]> {
  const folder = folderOf(directory, node);
  const paths = existsSync(folder) ? await readdir(folder, { recursive: true }) : [];
  return paths.map((path) => basename(path)).filter((name) => name.length === 64);
}
