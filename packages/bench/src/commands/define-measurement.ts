/** The frame of a command that measures: it checks the output files, shows progress, and writes and prints the result. */
import { Command, type Option } from 'commander';
import { loadAlgorithmNames } from '../conditions/algorithm-names.ts';
import { describeContext } from '../measurement/machine.ts';
import type { ResultContext } from '../measurement/result.ts';
import { showMachine } from '../output/figures.ts';
import { print, printError } from '../platform/lines.ts';
import { type OnProgress, withProgress } from '../platform/progress.ts';
import { requireWritable, writeJsonFile, writeTextFile } from '../platform/result-file.ts';

interface Measurement<Flags, Figures> {
  readonly name: string;
  readonly description: string;
  /** The end of `--help`. */
  readonly notes: string;
  /** The frame adds `--json` and `--csv`, and loads the protocols that `--algorithm` names. */
  readonly options: readonly Option[];
  /** The figures are written to `--json`, where fields may be added but never renamed. */
  readonly measure: (flags: Flags, onProgress: OnProgress, command: Command) => Promise<Figures>;
  /** About how long the measurement takes, if its pace is known late. */
  readonly expectedMs?: (flags: Flags, command: Command) => number;
  readonly tables: (figures: Figures, flags: Flags) => readonly string[];
  readonly csv?: { readonly about: string; readonly text: (result: ResultContext & Figures) => string };
  /** Each is printed as an error, and makes the exit code 1. */
  readonly failures?: (figures: Figures, flags: Flags) => readonly string[];
}

type FrameFlags = Readonly<{ algorithm?: readonly string[]; json?: string; csv?: string }>;

export function defineMeasurement<Flags, Figures extends object>(
  measurement: Measurement<Flags, Figures>,
): () => Command {
  const { name, description, notes, options, measure, expectedMs, tables, csv, failures } = measurement;
  const run = async (flags: Flags & FrameFlags, command: Command): Promise<void> => {
    if (flags.json !== undefined) requireWritable('--json', flags.json, [flags.csv]);
    if (flags.csv !== undefined) requireWritable('--csv', flags.csv);
    await loadAlgorithmNames(flags.algorithm ?? []);
    const context = describeContext(process.argv.slice(2));
    const pace = expectedMs && { expectedMs: expectedMs(flags, command) };
    const figures = await withProgress(({ update }) => measure(flags, update, command), pace);
    const result = { ...context, ...figures };
    if (flags.json !== undefined) writeJsonFile(flags.json, result);
    if (flags.csv !== undefined && csv !== undefined) writeTextFile(flags.csv, csv.text(result));
    print(`${showMachine(context.machine)}${'seed' in figures ? `, seed ${figures.seed}` : ''}`);
    for (const text of tables(figures, flags)) print(text);
    reportFailures(failures?.(figures, flags) ?? []);
  };
  return () => {
    const command = new Command(name).description(description).addHelpText('after', notes).action(run);
    for (const option of options) command.addOption(option);
    command.option('--json <file>', 'write the full result to this file');
    return csv === undefined ? command : command.option('--csv <file>', csv.about);
  };
}

export function reportFailures(failures: readonly string[]): void {
  for (const failure of failures) printError(failure);
  if (failures.length > 0) process.exitCode = 1;
}

/** @param failure what the exit code 1 means, if the command checks anything */
export const diskAndExitNotes = (failure?: string): string =>
  `Data is written to the temporary directory. Set TMPDIR to use another disk.

Exit code:
  0  success${failure === undefined ? '' : `\n  1  ${failure}`}
  2  invalid usage, or an error such as a full disk`;
