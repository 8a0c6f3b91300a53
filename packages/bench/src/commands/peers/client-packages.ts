/** Finds the client libraries of other systems. The manifest does not name them, so that they cannot block an install. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

function locate(client: string): string | undefined {
  // Yarn's Plug'n'Play and pnpm may let only the app resolve a package that only the app declares.
  for (const importer of [resolve('package.json'), import.meta.url]) {
    try {
      return createRequire(importer).resolve(client);
    } catch {
      // The next place may have it.
    }
  }
  return undefined;
}

export function isInstalled(client: string): boolean {
  return locate(client) !== undefined;
}

export function loadClient<Exports>(client: string): Exports {
  return createRequire(import.meta.url)(locate(client) ?? client);
}
