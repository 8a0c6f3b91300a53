/** Under a test runner, builds the folder beside `.quorate`, so that a test runs the sources as they are. */
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hasCode, messageOf } from '@quorate/core';
import { warnOnce } from '@quorate/core/internal';
import { appRootAround } from '@quorate/services/jobs/module-path';
import { type CheckedBuildOptions, compileFolder } from './build/build-modules.ts';
import { hasEsbuild } from './build/esbuild-process.ts';
import { manifestIn, outputName, provideTestOutput } from './build/output-folder.ts';
import { BuiltModules, buildInvalid } from './built-modules.ts';

/**
 * A test may also start a deployed server, which inherits its variables. Such a server lacks the sources or esbuild, or has
 * an app root of its own, or cannot write. It runs its build.
 * @throws CodedError as `buildModules` and `BuiltModules.find`
 */
export async function modulesForTests(options: CheckedBuildOptions): Promise<BuiltModules> {
  const obstacle = obstacleToBuilding(options.folder);
  if (obstacle === undefined) return buildForTests(options);
  try {
    return BuiltModules.find(options.folder);
  } catch (error) {
    if (!hasCode(error, 'ERR_MODULE_INVALID')) throw error;
    throw buildInvalid(`this test cannot build its modules, because ${obstacle}. Also, ${messageOf(error)}`);
  }
}

function obstacleToBuilding(folder: string): string | undefined {
  const root = fileURLToPath(appRootAround(process.cwd()));
  if (!existsSync(folder))
    return `there is no folder ${resolve(folder)}: run the tests in the app's directory, or correct the option folder`;
  if (!join(process.cwd(), '/').startsWith(root))
    return `${process.cwd()} is outside of the app root ${root}: run the tests in the app's directory`;
  if (!isWritable('.')) return `${process.cwd()} is read-only`;
  return hasEsbuild() ? undefined : 'esbuild is missing: npm install --save-dev esbuild';
}

async function buildForTests(options: CheckedBuildOptions): Promise<BuiltModules> {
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
