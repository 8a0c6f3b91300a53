// @module-tag slow
/** Compares the shipped declarations with a report, so that a change of shape shows in a diff. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../build/workspace.js';

/** One module with a namespace for each entry point, so that a declaration which several share is reported once. */
function entrySource(): string {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.entries<{ readonly default: string }>(exports)
    .filter(([path]) => path !== './package.json')
    .map(([path, target]) => {
      const name = `quorate${path.slice(1).replaceAll('/', '_')}`;
      return `import * as ${name} from '../../../${target.default}';\nexport { ${name} };\n`;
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

test('the declarations match the report, which `npm run api-report` updates', async () => {
  const folder = mkdtempSync(join(root, 'test/install/.api-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const report = extractReport(folder);
  await expect(report).toMatchFileSnapshot('api-report.txt');
  // An internal class gets in through a member without `@internal`, and its refactorings then look like changes of the API.
  const classes = Array.from(report.matchAll(/^(?:export )?(?:abstract )?class (\w+)/gm), ([, name]) => name);
  expect(classes).not.toContain('Replica');
  expect(classes.length).toBeLessThanOrEqual(65);
});
