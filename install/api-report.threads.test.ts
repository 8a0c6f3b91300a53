// @module-tag slow
/** Compares the shipped declarations with two reports, so that a change of shape shows in a diff. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../build/workspace.js';

/** One module with a namespace for each entry point, so that a declaration which several share is reported once. */
function entrySource(): string {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.entries<{ readonly default: string }>(exports)
    .filter(([path]) => path !== './package.json' && path !== './internal')
    .map(([path, target]) => {
      const name = `quorate${path.slice(1).replaceAll('/', '_')}`;
      return `import * as ${name} from '../../${target.default}';\nexport { ${name} };\n`;
    })
    .join('');
}

function extractReport(folder: string): string {
  const entry = join(folder, 'entry.d.ts');
  writeFileSync(entry, entrySource());
  const compilerOptions = { module: 'nodenext', target: 'esnext', types: ['node'], skipLibCheck: true };
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: join(root, 'package.json'),
    configObject: {
      projectFolder: root,
      mainEntryPointFilePath: entry,
      newlineKind: 'lf',
      compiler: { overrideTsconfig: { compilerOptions, files: [entry] } },
      apiReport: {
        enabled: true,
        reportFileName: 'quorate',
        reportFolder: folder,
        reportTempFolder: folder,
        includeForgottenExports: true,
      },
    },
  });
  const { succeeded } = Extractor.invoke(config, {
    localBuild: true,
    messageCallback: (message) => {
      message.handled = message.logLevel !== 'error';
    },
  });
  expect(succeeded).toBe(true);
  const markdown = readFileSync(join(folder, 'quorate.api.md'), 'utf8');
  const [, declarations = ''] = markdown.split(/^```\w*\n+/m);
  return declarations.replaceAll(/^ *\/\/.*\n/gm, '');
}

/** Internals that `quorate` still exports, because they were released. */
function releasedInternals(): string[] {
  const source = readFileSync(join(root, 'packages/consensus/dist/index.d.ts'), 'utf8');
  return source.match(/(?<=@deprecated Not meant for apps.*\s+(type )?)(?!type )\b\w+(?=,| \})/g) ?? [];
}

/** These classes are exported only as types, so no app can call their constructors. */
const withHiddenConstructor = /^class (WorkloadCluster|WorkloadClient|ScriptedFaults)\b/;

/** The names to which a declaration leads an app. */
function namesIn(declaration: string): string[] {
  if (declaration.startsWith('declare namespace ')) {
    const internals = declaration.startsWith('declare namespace quorate {') ? releasedInternals() : [];
    return Array.from(declaration.matchAll(/^ {8}(\w+)(?: as (\w+))?/gm)).flatMap(
      ([, name = '', alias = name]) => (internals.includes(alias) ? [] : [name]),
    );
  }
  const usable = withHiddenConstructor.test(declaration)
    ? declaration.replace(/constructor\(.*/, '')
    : declaration;
  return usable.match(/\b[A-Z]\w*|(?<=typeof )\w+|(?<=\[)\w+(?=\])/g) ?? [];
}

/** Each declaration goes into exactly one of the two parts. */
function split(report: string): { forApps: string; internals: string } {
  const declarations = report.trim().split(/\n\n+/);
  const names = declarations.map(
    (one) => /^(?:abstract )?(?:class|interface|type|function|const) (\w+)/.exec(one)?.[1],
  );
  // The imports and the namespaces of the entry points have no such name, and are where the search begins.
  const reached = new Set<string | undefined>([undefined]);
  for (const name of reached)
    for (const next of declarations.filter((_, at) => names[at] === name).flatMap(namesIn)) reached.add(next);
  const part = (isReached: boolean) =>
    `${declarations.filter((_, at) => reached.has(names[at]) === isReached).join('\n\n')}\n`;
  return { forApps: part(true), internals: part(false) };
}

test('the declarations match the reports, which `npm run api-report` updates', async () => {
  const folder = mkdtempSync(join(root, 'install/.api-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { forApps, internals } = split(extractReport(folder));
  expect(forApps.match(/^class (Cluster|Replica|NodePages)\b/gm)).toEqual(['class Cluster']);
  await expect(forApps).toMatchFileSnapshot('api-report.txt');
  await expect(internals).toMatchFileSnapshot('api-report-internals.txt');
});
