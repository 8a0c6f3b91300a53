/**
 * Joins the modules that threads load at their start into a few bundles, because Node takes longer to find, read and
 * link a module than to compile it.
 *
 * Every module keeps its file in `dist/`. If its code is in a bundle, that file re-exports it from there, so a module
 * exists once in a thread, by whichever path it is imported.
 *
 * The field `bundles` of a package's manifest lists some modules for each bundle. The bundle holds what those import,
 * directly or not, unless an earlier bundle does, so bundles never form a cycle. The listed modules keep their code in
 * their own files, and so does every module that none of them imports statically.
 */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, isAbsolute, join, posix, relative, sep } from 'node:path';
import { rolldown } from 'rolldown';
import { Visitor } from 'rolldown/utils';
import { sharedShapes } from './shared-shapes.js';
import { workspacePackages } from './workspace.js';

/** Every output imports this helper from a module of its own, which each thread would load once for each package. */
const namingImport = /^import \{ __name \} from .*/;
const naming =
  'const __name = (target, value) => Object.defineProperty(target, "name", { value, configurable: true });';

export async function writeBundles() {
  await Promise.all(
    workspacePackages().flatMap(({ folder, manifest: { bundles } }) =>
      bundles === undefined ? [] : [bundlePackage(folder, bundles)],
    ),
  );
}

/**
 * @param {string} folder
 * @param {Record<string, string[]>} bundles
 */
async function bundlePackage(folder, bundles) {
  const [src, dist] = [join(folder, 'src'), join(folder, 'dist')];
  const sources = readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.d)\.ts$/.test(file))
    .map((file) => join(src, file))
    .sort();
  /** @type {Map<string, string>} */
  let bundleOf = new Map();
  const build = await rolldown({
    cwd: folder,
    input: Object.fromEntries(sources.map((source) => [moduleName(src, source), source])),
    // The runtime of Oxc has the helper for `using`, and is no dependency of ours.
    external: (id) => !isAbsolute(id) && !/^\.|@oxc-project/.test(id),
    platform: 'neutral',
    preserveEntrySignatures: 'allow-extension',
    // The code that is shipped should be the code that was written, and every export is kept anyway.
    treeshake: false,
    optimization: { inlineConst: false },
    transform: { target: 'es2022' },
    checks: { pluginTimings: false },
    onLog(level, log) {
      if (level === 'warn') throw new Error(log.message);
    },
    plugins: [
      keepModuleUrls(src),
      sharedShapes,
      {
        name: 'assign-bundles',
        buildEnd(error) {
          if (!error) bundleOf = assign(src, bundles, (id) => this.getModuleInfo(id)?.importedIds ?? []);
        },
      },
    ],
  });
  const { output } = await build.generate({
    dir: dist,
    chunkFileNames: '[name].bundle.js',
    codeSplitting: {
      groups: [{ name: (id) => bundleOf.get(id) ?? null }],
      includeDependenciesRecursively: false,
    },
    comments: false,
    keepNames: true,
    minify: false,
    minifyInternalExports: false,
    sourcemap: 'hidden',
    sourcemapExcludeSources: true,
  });
  await build.close();

  // Otherwise the next `tsc -b` would emit only the changed modules, and the bundles would keep running their old code.
  rmSync(join(folder, 'tsconfig.tsbuildinfo'), { force: true });
  for (const chunk of output) {
    if (chunk.type !== 'chunk') continue;
    const file = join(dist, chunk.fileName);
    const code = chunk.code.replace(namingImport, chunk.code.includes('__name(') ? naming : '');
    if (chunk.isEntry || chunk.map === null) writeFileSync(file, code);
    else {
      writeFileSync(file, `${toAscii(code)}\n//# sourceMappingURL=${basename(file)}.map\n`);
      writeFileSync(`${file}.map`, String(chunk.map));
    }
  }
}

/**
 * Every thread keeps the text of a bundle in memory, and one character beyond Latin-1 would double its size.
 * @param {string} code
 */
function toAscii(code) {
  return code.replaceAll(
    /[\u0080-\uffff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * @param {string} src
 * @param {Record<string, string[]>} bundles
 * @param {(source: string) => readonly string[]} importsOf
 * @returns {Map<string, string>} the bundle of each source file that goes into one
 */
function assign(src, bundles, importsOf) {
  const bundleOf = new Map();
  const seen = new Set();
  for (const [bundle, modules] of Object.entries(bundles)) {
    const pending = modules.map((module) => join(src, module));
    const missing = pending.find((source) => !existsSync(source));
    if (missing !== undefined) throw new Error(`the bundle ${bundle} lists ${missing}, which does not exist`);
    for (const source of pending) seen.add(source);
    for (const source of pending) {
      for (const imported of importsOf(source)) {
        if (seen.has(imported)) continue;
        seen.add(imported);
        bundleOf.set(imported, bundle);
        pending.push(imported);
      }
    }
  }
  return bundleOf;
}

/**
 * Makes `import.meta.url` in a bundle the URL of the module's own file, so that relative URLs still hold. The module is
 * known only before bundling and its output file only afterwards, so a marker carries one to the other. Neither step
 * moves a line, which keeps the source map valid.
 * @param {string} src
 * @returns {import('rolldown').Plugin}
 */
function keepModuleUrls(src) {
  return {
    name: 'keep-module-urls',
    transform: {
      filter: { code: 'import.meta.url' },
      handler(code, id) {
        // The same text also occurs in messages, which must stay as they are.
        /** @type {{ start: number, end: number }[]} */
        const uses = [];
        new Visitor({
          MemberExpression({ start, end }) {
            if (code.slice(start, end) === 'import.meta.url') uses.unshift({ start, end });
          },
        }).visit(this.parse(code, { lang: 'ts' }));
        const marker = `import.meta.urlOf("${moduleName(src, id)}.js")`;
        const marked = uses.reduce(
          (text, { start, end }) => text.slice(0, start) + marker + text.slice(end),
          code,
        );
        return { code: marked, map: null };
      },
    },
    renderChunk: {
      filter: { code: 'import.meta.urlOf' },
      handler(code, { fileName }) {
        const resolved = code.replaceAll(/import\.meta\.urlOf\("(.*?)"\)/g, (_, own) =>
          own === fileName
            ? 'import.meta.url'
            : `(new URL("./${posix.relative(posix.dirname(fileName), own)}", import.meta.url).href)`,
        );
        return { code: resolved, map: null };
      },
    },
  };
}

/**
 * @param {string} src
 * @param {string} source
 */
function moduleName(src, source) {
  return relative(src, source).replaceAll(sep, '/').replace(/\.ts$/, '');
}
