/** Decides what happens if the sources beside a build have changed since it was made. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { originOf, warnOnce } from '@quorate/core/internal';
import { changedAtMsOf } from './build/source-folder.ts';
import { editedSourcesIn } from './build/source-hashes.ts';
import { type BuiltModules, buildInvalid } from './built-modules.ts';
import { moduleKinds, type Settings } from './embed-options.ts';

/**
 * Rejects the build if the app itself runs the edited code. Otherwise it only warns, because a bundled server has to
 * restart with its own build even if newer sources have been pulled beside it.
 * @throws CodedError ERR_MODULE_INVALID
 */
export function requireCurrentBuild({ output, manifest }: BuiltModules, settings: Settings): void {
  const { folder, hashes = {}, project = '.' } = manifest;
  // The standalone server of Next.js changes into its own folder, which may still lie in the project.
  const places = [...new Set([resolve(output, '..', project), process.cwd()])].filter((place) =>
    existsSync(join(place, folder)),
  );
  const edited = places.flatMap((place) =>
    editedSourcesIn(place, hashes).map((name) => ({ name, atMs: changedAtMsOf(resolve(place, name)) })),
  );
  if (edited[0] === undefined) return;
  const sources = new Set(
    places.flatMap((place) => Object.keys(hashes).flatMap((name) => fileAt(resolve(place, name)))),
  );
  const origins = moduleKinds
    .flatMap((kind) => Object.values(settings[kind]))
    .flatMap((definition) => fileAt(originOf(definition)));
  const running = edited.find(({ atMs = Number.POSITIVE_INFINITY }) =>
    origins.some((origin) => sources.has(origin) || statSync(origin).mtimeMs > atMs),
  );
  const cause = `${output} is out of date, because ${(running ?? edited[0]).name} has changed`;
  const cure = 'run "quorate build". In development, set the option reload instead';
  if (running !== undefined) throw buildInvalid(`${cause}: ${cure}`);
  warnOnce(`${cause}, so the former code runs: ${cure}`);
}

/** The real path, or nothing if there is no such file. */
function fileAt(location = ''): string[] {
  try {
    const path = location.startsWith('file:') ? fileURLToPath(location) : location;
    return statSync(path).isFile() ? [realpathSync(path)] : [];
  } catch {
    return [];
  }
}
