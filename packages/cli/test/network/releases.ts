/** Installs a build of Quorate and the test's app into a folder. The copy may have a guard removed. */
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** What `QUORATE_NETWORK_WITHOUT` can remove: a file of the build, the code of the guard, and what replaces it. */
const guards: Readonly<Record<string, readonly [file: string, code: RegExp, replacement: string]>> = {
  /** Half of the members, rounded down, count as a majority. */
  majority: [
    'consensus/dist/quorum/majority.js',
    /(Math\.floor\(memberCount \/ 2\)) \+ 1/,
    'Math.max(1, $1)',
  ],
  /** A write is accepted with the token of a lock that is no longer held. */
  fencing: ['services/dist/state/services-state.js', /if \(lock === undefined \|\|/, 'if (true ||'],
  /** A transaction commits although keys that it has read have changed. */
  validation: [
    'services/dist/state/validation.js',
    /export function checkReads\(.*\) \{/,
    '$& return undefined;',
  ],
};

export function installRelease(build: string, folder: string, withoutGuard?: string): void {
  const parts = readdirSync(join(build, 'packages')).flatMap((name) =>
    ['package.json', 'bin', 'dist', 'msgpackr-copy.cjs', 'task-entry.cjs'].map((part) =>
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
  const [file, code, replacement] = guard;
  const path = join(folder, 'packages', file);
  const text = readFileSync(path, 'utf8');
  if (!code.test(text)) throw new Error(`the guard ${name} is no longer in ${file}`);
  writeFileSync(path, text.replace(code, replacement));
}
