/** The command line `quorate`: runs a subcommand, and turns its errors into a message on stderr and an exit code. */

import { readFileSync } from 'node:fs';
import { format } from 'node:util';
import { CodedError, inspectDirectory } from '@quorate/consensus';
import { printableLines } from '@quorate/core';
import { Command, CommanderError } from 'commander';
import { columns, wrapped } from './layout.ts';
import { reportLines } from './report-lines.ts';

const inspectHelp = `
Reads all logs and snapshots, or a whole backup, and verifies their checksums.
The command takes no lock and changes nothing, so you can run it while the
cluster is running.

Exit code:
  0  the data is intact
  1  data is damaged, missing or incomplete
  2  the directory contains no Quorate data, or the usage is invalid

Examples:
  quorate inspect ./data
  quorate inspect ./backups/friday --json`;

function packageVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
  return (manifest as { readonly version: string }).version;
}

async function inspect(directory: string, { json }: { readonly json?: boolean }): Promise<void> {
  const report = await inspectDirectory(directory);
  process.stdout.write(
    `${json === true ? printableLines(JSON.stringify(report, null, 2)) : reportLines(report).join('\n')}\n`,
  );
  if (report.kind !== 'cluster' && report.kind !== 'backup') process.exitCode = 2;
  else if (report.problems.length > 0) process.exitCode = 1;
}

function errorText(message: string): string {
  return `${wrapped(`quorate: ${message}`).join('\n')}\n`;
}

const program = new Command('quorate')
  .description('Tools for Quorate data directories and backups.')
  .version(packageVersion())
  .addHelpText('after', '\nExample:\n  quorate inspect ./data')
  .exitOverride()
  .configureHelp({ helpWidth: columns })
  .configureOutput({
    outputError: (text, write) =>
      write(
        errorText(
          text
            .trim()
            .replace(/^error: /, '')
            .replaceAll('\n', ' '),
        ),
      ),
  });
program
  .command('inspect')
  .description('Show the contents of a data directory or backup, and check it for damage.')
  .argument('<directory>', 'directory of a cluster, a node or a backup')
  .option('--json', 'print the report as JSON')
  .addHelpText('after', inspectHelp)
  .action(inspect);

// A reader such as `head` may close the pipe before all is written.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : 2;
  } else if (error instanceof CodedError) {
    process.stderr.write(errorText(error.message));
    process.exitCode = 2;
  } else {
    process.stderr.write(`${printableLines(format(error))}\n`);
    process.exitCode = 1;
  }
}
