/** Under a test runner, builds the folder beside `.quorate`, so that a test runs the sources as they are. */
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { warnOnce } from '@quorate/core/internal';
import { appRootAround } from '../jobs/module-path.ts';
import { type CheckedBuildOptions, compileFolder } from './build/build-modules.ts';
import { hasEsbuild } from './build/esbuild-process.ts';
import { manifestIn, outputName, provideTestOutput } from './build/output-folder.ts';
import { BuiltModules } from './built-modules.ts';

/**
 * A test may also start a deployed server, which inherits its variables. Such a server lacks the sources or esbuild, or has
 * an app root of its own, or cannot write. It runs its build.
 */
export function canBuildForTests(folder: string): boolean {
  const root = fileURLToPath(appRootAround(process.cwd()));
  return existsSync(folder) && join(process.cwd(), '/').startsWith(root) && isWritable('.') && hasEsbuild();
}

/** @throws CodedError as `buildModules` */
export async function buildForTests(options: CheckedBuildOptions): Promise<BuiltModules> {
  // The packages that were named to `quorate build` need not be repeated in the options of `embed`.
  const recorded = existsSync(join(outputName, 'package.json'))
    ? manifestIn(outputName)?.external
    : undefined;
  const external = [...new Set([...options.external, ...(recorded ?? [])])];
  const { files, manifest, warnings } = await compileFolder({ ...options, external }, false);
  for (const warning of warnings) warnOnce(warning);
  const hash = createHash('sha256')
    .update(JSON.stringify([manifest, ...files]))
    .digest('hex');
  const output = resolve(`${outputName}-test-${hash.slice(0, 12)}`);
  provideTestOutput(output, files, manifest);
  return new BuiltModules(output, manifest, options.folder);
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
