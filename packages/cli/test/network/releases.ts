/** Installs a build of Quorate and the test's app into a folder. The copy may have a guard removed. */
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** What `QUORATE_NETWORK_WITHOUT` can remove: the code of a guard in the build, and what replaces it. */
const guards: Readonly<Record<string, readonly [code: RegExp, replacement: string]>> = {
  /** Half of the members, rounded down, count as a majority. */
  majority: [/(Math\.floor\(memberCount \/ 2\)) \+ 1/, 'Math.max(1, $1)'],
  /** A write is accepted with the token of a lock that is no longer held. */
  fencing: [/if \(lock === undefined (?=\|\| this\.#locks\.heldWith)/, 'if (true '],
  /** A transaction commits although keys that it has read have changed. */
  validation: [/function checkReads\(.*\) \{/, '$& return undefined;'],
};

export function installRelease(build: string, folder: string, withoutGuard?: string): void {
  const parts = readdirSync(join(build, 'packages')).flatMap((name) =>
    ['package.json', 'bin', 'dist', 'msgpackr-copy.cjs', 'side-entry.cjs', 'task-entry.cjs'].map((part) =>
      join('packages', name, part),
    ),
  );
  for (const part of ['package.json', ...parts].filter((one) => existsSync(join(build, one))))
    cpSync(join(build, part), join(folder, part), {
      recursive: true,
      filter: (path) => !path.endsWith('.d.ts'),
    });
  symlinkSync(join(build, 'node_modules'), join(folder, 'node_modules'));
  cpSync(join(import.meta.dirname, 'app'), join(folder, 'app'), { recursive: true });
  if (withoutGuard !== undefined) removeGuard(folder, withoutGuard);
}

function removeGuard(folder: string, name: string): void {
  const guard = guards[name];
  if (guard === undefined)
    throw new Error(`unknown guard ${name}; allowed: ${Object.keys(guards).join(', ')}`);
  const [code, replacement] = guard;
  const packages = join(folder, 'packages');
  // The package and the bundle that have the code depend on the release.
  const paths = readdirSync(packages, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.js'))
    .map((file) => join(packages, file))
    .filter((path) => code.test(readFileSync(path, 'utf8')));
  if (paths.length === 0) throw new Error(`the guard ${name} is no longer in ${packages}`);
  for (const path of paths) writeFileSync(path, readFileSync(path, 'utf8').replace(code, replacement));
}
