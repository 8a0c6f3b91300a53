/** Builds the folder again whenever a file that the last build has read was edited. */
import { existsSync } from 'node:fs';
import { systemClock } from '@quorate/core';
import { type Build, build, type CheckedBuildOptions } from './build/build-modules.ts';
import { replaceOutput } from './build/output-folder.ts';
import { changedAtMsOf, modulesIn } from './build/source-folder.ts';
import { BuiltModules } from './built-modules.ts';

/** The times of files come from a coarser clock than that of the process. */
const fileTimeLagMs = 50;

interface LastBuild extends Build {
  readonly modules: BuiltModules;
  /** Undefined if a file may have been edited while it was built. */
  readonly stamp: string | undefined;
}

export class DevelopmentBuilds {
  #last: LastBuild | undefined;
  #accepted: LastBuild | undefined;

  /** @throws CodedError as `buildModules` */
  async current(options: CheckedBuildOptions, warn: (line: string) => void): Promise<BuiltModules> {
    const last = this.#last;
    if (last !== undefined && existsSync(last.modules.output) && last.stamp === stampOf(options, last.inputs))
      return last.modules;
    const startedAtMs = systemClock.wallMs();
    const built = await build(options, true);
    const { output, manifest, inputs, warnings } = built;
    for (const warning of warnings) warn(warning);
    const stamp = stampOf(options, inputs);
    const isSettled =
      [...modulesIn(options.folder).keys()].join() === manifest.modules.join() &&
      inputs.every((path) => (changedAtMsOf(path) ?? 0) < startedAtMs - fileTimeLagMs);
    const modules = new BuiltModules(output, manifest, options.folder);
    this.#last = { ...built, modules, stamp: isSettled ? stamp : undefined };
    return modules;
  }

  /** The code of the current build has loaded. */
  accept(): void {
    this.#accepted = this.#last;
  }

  /** Puts the accepted build back, because its cluster keeps running and may still have to load a task. */
  revert(): void {
    const accepted = this.#accepted;
    if (accepted === undefined || accepted === this.#last) return;
    this.#last = undefined;
    replaceOutput(accepted.output, accepted.files, accepted.manifest);
    accepted.modules.use();
  }
}

function stampOf(options: CheckedBuildOptions, inputs: readonly string[]): string {
  return JSON.stringify([options, [...modulesIn(options.folder)], inputs.map(changedAtMsOf)]);
}
