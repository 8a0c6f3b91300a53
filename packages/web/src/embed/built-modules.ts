/** Finds the output of a build, and the module for each name in the options of `embed`. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { CodedError } from '@quorate/core';
import { builtUrlOf, useBuiltFolder } from '@quorate/services/jobs/built-folders';
import { appRootAround } from '@quorate/services/jobs/module-path';
import { queryOf, urlPathOf } from './build/compile.ts';
import { type Manifest, manifestIn, outputName } from './build/output-folder.ts';

export class BuiltModules {
  readonly output: string;
  readonly developmentId: string | undefined;
  readonly manifest: Manifest;
  readonly #url: URL;
  readonly #sources: readonly string[];

  /**
   * The output of `quorate build` in the working directory or the app root.
   * @throws CodedError ERR_MODULE_INVALID
   */
  static find(folder: string): BuiltModules {
    const root = fileURLToPath(appRootAround(process.cwd()));
    // An app in a monorepo lies inside the root. Nuxt's output is started from outside, where another build may lie.
    const bases = join(process.cwd(), '/').startsWith(root) ? ['.', root] : [root, '.'];
    const places = [...new Set(bases.map((base) => resolve(base, outputName)))];
    const output = places.find((place) => existsSync(join(place, 'package.json')));
    const manifest = output === undefined ? undefined : manifestIn(output);
    if (output === undefined || manifest === undefined)
      throw buildInvalid(
        `there is no build in ${output ?? places.join(' or ')}: run "quorate build", with --out if the server runs ` +
          'from another directory. In development, set the option reload instead',
      );
    if (manifest.developmentId !== undefined)
      throw buildInvalid(
        `${output} is a development build, which may be out of date: run "quorate build", or set the option reload`,
      );
    if (!bases.some((base) => resolve(base, manifest.folder) === resolve(folder)))
      throw buildInvalid(
        `${output} was built from the folder ${manifest.folder}, but embed uses ${folder}: run "quorate build ${folder}", ` +
          `or set the option folder to ${manifest.folder}`,
      );
    return new BuiltModules(output, manifest, folder);
  }

  /** @param folder the option of `embed` @throws CodedError ERR_MODULE_INVALID */
  constructor(output: string, manifest: Manifest, folder: string) {
    // Node names a module by its real path, from which the module derives the URLs of its tasks.
    this.output = realpathSync(output);
    this.developmentId = manifest.developmentId;
    this.manifest = manifest;
    this.#url = folderUrlOf(this.output);
    const root = appRootAround(dirname(this.output));
    if (!this.#url.href.startsWith(root.href))
      throw buildInvalid(
        `${this.output} is outside of ${fileURLToPath(root)}, whose node_modules contains Quorate, so jobs would ` +
          'store paths that lead out of the app: run "quorate build" with that directory as --out',
      );
    const sources = [dirname(output), '.'].flatMap((base) =>
      [manifest.folder, folder].map((name) => folderUrlOf(resolve(base, name)).href),
    );
    this.#sources = [...new Set(sources)];
  }

  /** Makes this thread, and the threads that it starts from now on, load the modules of the folder from this build. */
  use(): void {
    useBuiltFolder({ output: this.#url.href, sources: this.#sources, query: queryOf(this.developmentId) });
  }

  /**
   * The URL under which jobs name the module. It is the same in every build.
   * @throws CodedError ERR_MODULE_INVALID
   */
  urlOf(option: string, key: string): URL {
    const { folder, modules } = this.manifest;
    const name = this.moduleOf(key);
    if (name !== undefined) return new URL(`./${urlPathOf(name)}.js`, this.#url);
    const cure = this.developmentId === undefined ? ', and run "quorate build"' : '';
    throw buildInvalid(
      `${option}.${key} has no module in ${this.output}: create ${folder}/${key}.ts or correct the key${cure}. ` +
        `The build has ${modules.join(', ') || 'no modules'}`,
    );
  }

  moduleOf(key: string): string | undefined {
    // The partitions `account.0` and `account.1` share the module `account`.
    const names = [key, key.replace(/\.[^./]*$/, '')].flatMap((name) => [name, `${name}/index`]);
    return names.find((name) => this.manifest.modules.includes(name));
  }

  /** The URL from which to import a module, after {@link use}. */
  importUrlOf(module: URL): URL {
    return new URL(builtUrlOf(module.href) ?? module);
  }
}

export function buildInvalid(line: string): CodedError {
  return new CodedError('ERR_MODULE_INVALID', line, {});
}

function folderUrlOf(path: string): URL {
  return pathToFileURL(join(path, '/'));
}
