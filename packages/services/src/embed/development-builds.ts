/** Builds the folder again whenever a file that the last build has read was edited. */
import { existsSync } from 'node:fs';
import { systemClock } from '@quorate/core';
import { build, type CheckedBuildOptions } from './build/build-modules.ts';
import { changedAtMsOf, modulesIn } from './build/source-folder.ts';
import { BuiltModules } from './built-modules.ts';

/** The times of files come from a coarser clock than that of the process. */
const fileTimeLagMs = 50;

interface LastBuild {
  readonly modules: BuiltModules;
  readonly inputs: readonly string[];
  /** Undefined if a file may have been edited while it was built. */
  readonly stamp: string | undefined;
}

export class DevelopmentBuilds {
  #last: LastBuild | undefined;

  /** @throws CodedError as `buildModules` */
  async current(options: CheckedBuildOptions, warn: (line: string) => void): Promise<BuiltModules> {
    const last = this.#last;
    if (last !== undefined && existsSync(last.modules.output) && last.stamp === stampOf(options, last.inputs))
      return last.modules;
    const startedAtMs = systemClock.wallMs();
    const { output, manifest, inputs, warnings } = await build(options, true);
    for (const warning of warnings) warn(warning);
    const stamp = stampOf(options, inputs);
    const isSettled =
      [...modulesIn(options.folder).keys()].join() === manifest.modules.join() &&
      inputs.every((path) => (changedAtMsOf(path) ?? 0) < startedAtMs - fileTimeLagMs);
    const modules = new BuiltModules(output, manifest, options.folder);
    this.#last = { modules, inputs, stamp: isSettled ? stamp : undefined };
    return modules;
  }
}

function stampOf(options: CheckedBuildOptions, inputs: readonly string[]): string {
  return JSON.stringify([options, [...modulesIn(options.folder)], inputs.map(changedAtMsOf)]);
}
