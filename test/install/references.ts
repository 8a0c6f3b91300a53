/** What the files of a package refer to. The package has no website, so a reader can only follow links within it. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

/** The files of an installed package, without those of its dependencies. */
export function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => !path.includes('node_modules') && statSync(join(folder, path)).isFile(),
  );
}

/**
 * The links and source maps that point to none of `files`, each as `file: target`.
 * `test/repository/documents.test.ts` checks the anchors of links.
 */
export function brokenReferences(folder: string, files: readonly string[]): string[] {
  const isPacked = (path: string): boolean => {
    const prefix = posix.join(path, '/');
    return files.some((file) => `${file}/`.startsWith(prefix));
  };
  return files.flatMap((file) =>
    targetsIn(file, readFileSync(join(folder, file), 'utf8'))
      .filter((target) => !isPacked(posix.join(posix.dirname(file), target)))
      .map((target) => `${file}: ${target}`),
  );
}

function targetsIn(file: string, text: string): string[] {
  // A source map only gives names to the lines of a stack trace, so its sources need not be there.
  const reference = file.endsWith('.md') ? /\]\((?!https?:)([^)#\s]+)/g : /^\/\/# sourceMappingURL=(.+)/gm;
  return Array.from(text.matchAll(reference), ([, target = '']) => target);
}
