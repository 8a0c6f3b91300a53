/** Runs the app's esbuild, and turns its failures into errors that name a cure. */
import { CodedError, messageOf } from '@quorate/core';
import type * as Esbuild from 'esbuild';
import { requireUtf8 } from './encoding.ts';
import { withEsbuild } from './esbuild-process.ts';

export type Bundle = Esbuild.BuildResult<{ write: false; metafile: true }>;

const shownErrorsMax = 10;
/** The virtual modules of SvelteKit, Nuxt, Astro and the plugins of Vite. */
const frameworkModule = /^(\$(env|app)\/|#imports$|astro:|virtual:)/;

/** @param lineOf words one error @throws CodedError ERR_MODULE_INVALID */
export async function bundle(options: Esbuild.BuildOptions, lineOf = describeWithCure): Promise<Bundle> {
  try {
    return await withEsbuild(({ build }) =>
      build({ ...options, write: false, metafile: true, logLevel: 'silent' }),
    );
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    const { errors = [] } = cause as Partial<Esbuild.BuildFailure>;
    requireUtf8(errors.flatMap(({ location }) => location?.file ?? []).filter(isOwnFile));
    const lines = errors.slice(0, shownErrorsMax).map(lineOf);
    if (errors.length > shownErrorsMax) lines.push(`and ${errors.length - shownErrorsMax} more errors`);
    const line = lines.join('\n') || `esbuild has failed: ${messageOf(cause)}`;
    throw new CodedError('ERR_MODULE_INVALID', line, { file: errors[0]?.location?.file });
  }
}

/** Matches exactly these texts. esbuild asks this thread about each match, and a package may have thousands of files. */
export function filterOf(texts: Iterable<string>): RegExp {
  const escaped = Array.from(texts, (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^(${escaped.join('|')})$`);
}

/** @param file as esbuild names it */
export function isOwnFile(file: string): boolean {
  return packageOf(file) === undefined;
}

export function describe({ text, location }: Esbuild.Message): string {
  const place = location === null ? '' : `${location.file}:${location.line}:${location.column + 1}: `;
  return `${place}${text}`;
}

function describeWithCure(error: Esbuild.Message): string {
  return `${describe(error)}. ${cureOf(error)}`;
}

function cureOf({ text, location }: Esbuild.Message): string {
  const [, missing] = /^Could not resolve "(.*)"$/.exec(text) ?? [];
  const [, unreadable] = /^No loader is configured for ".*" files: (.*)$/.exec(text) ?? [];
  const owner = packageOf(unreadable ?? location?.file ?? '');
  if (owner !== undefined)
    return `Leave the package out of the build with --external ${owner}, and with the option external of embed`;
  if (unreadable !== undefined) return 'Only JavaScript, TypeScript, JSON and text files can be imported';
  if (missing === undefined) return 'Correct the code there';
  if (/^[./]/.test(missing)) return 'Create the file, or correct the path';
  if (frameworkModule.test(missing))
    return "Only the framework's bundler provides this module. Read process.env, or pass the value as an input";
  const name = packageNameOf(missing);
  if (!/^(@[\w.-]+\/)?\w[\w.-]*$/.test(name))
    return 'Correct the path, or add the alias to "paths" in tsconfig.json';
  return `Run "npm install ${name}", or if it is an alias, add it to "paths" in tsconfig.json`;
}

export function packageOf(file: string): string | undefined {
  const parts = file.split('node_modules/');
  return parts.length === 1 ? undefined : packageNameOf(parts.at(-1) ?? '');
}

export function packageNameOf(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}
