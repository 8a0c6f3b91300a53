/** `quorate build`: compiles a folder of actors and tasks for `embed`. */
import { relative } from 'node:path';
import { CodedError, hasCode } from '@quorate/core';
import type { Command } from 'commander';
import { counted, wrapped } from '../layout.ts';
import { errorText, print } from '../output.ts';
import { stderr } from '../standard-streams.ts';

const help = `
Each module of the folder becomes .quorate/NAME.js, where embed() from
quorate/embed finds it. Its helpers and packages are inlined, with the paths of
tsconfig.json. Tests and .d.ts files are skipped. It needs the package esbuild.

Run it in the app's directory, after the framework's own build. A build that
fails leaves the former output as it was. If the output has its own
node_modules, the build links Quorate and the external packages there, and
warns of each one that the output lacks.

Examples:
  quorate build
  quorate build --out .next/standalone
  quorate build --out .next/standalone/apps/web   # in a workspace
  quorate build --out .output/server
  quorate build src/actors --external sharp`;

interface BuildFlags {
  readonly out: string;
  readonly external?: readonly string[];
}

export function addBuild(program: Command): void {
  program
    .command('build')
    .description('Compile the actors and tasks of a bundled app.')
    .argument('[folder]', 'the folder with their modules', 'actors')
    .option('--out <directory>', 'put .quorate into this directory, whose node_modules has Quorate', '.')
    .option(
      '--external <package>',
      'leave this package as an import, such as one with native code; repeat it for more',
      (name: string, names: readonly string[] = []) => [...names, name],
    )
    .addHelpText('after', help)
    .action(build);
}

async function build(folder: string, { out, external }: BuildFlags): Promise<void> {
  const { buildModules } = await import('@quorate/web/embed');
  const result = await buildModules({ folder, out, external }).catch((error: unknown) => {
    if (!(error instanceof CodedError && hasCode(error, 'ERR_MODULE_INVALID'))) throw error;
    // Each error of the compiler begins a line.
    const lines = error.message.split('\n');
    for (const line of lines) stderr.write(errorText(`${error.code}: ${line}`));
    process.exitCode = 1;
  });
  if (result === undefined) return;
  for (const warning of result.warnings) stderr.write(errorText(`warning: ${warning}`));
  const { modules, output } = result;
  const names = modules.length === 0 ? '' : `: ${modules.join(', ')}`;
  print(
    {},
    result,
    wrapped(`Built ${counted(modules.length, 'module')} in ${relative('.', output)}${names}`),
  );
}
