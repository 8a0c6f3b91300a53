/** Runs an example as a reader would, for its test. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';

/** The name of a folder stands for its main program. */
const programOf = (name: string): string => (name.includes('/') ? name : `${name}/main`);

/** The lines that the comments after the statements of an example say it prints. */
export function commentedOutput(name: string): string[] {
  const source = readFileSync(join(import.meta.dirname, `${programOf(name)}.ts`), 'utf8');
  return source.match(/(?<=; \/\/ ).*/g) ?? [];
}

/** Makes `folder` an app that has Quorate installed, which the output of `quorate build` needs. */
export function installIn(folder: string): void {
  const root = join(import.meta.dirname, '..');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/quorate'), 'junction');
  symlinkSync(join(root, 'node_modules/zod'), join(folder, 'node_modules/zod'), 'junction');
}

/**
 * The compiled program, and the directory in which to run it. One that uses `embed` is copied into an app of its own,
 * where it builds its actors because it inherits the test's `NODE_ENV`.
 */
export function prepareExample(name: string): { program: string; cwd: string | undefined } {
  const path = `${programOf(name)}.js`;
  const compiled = join(import.meta.dirname, 'dist', path);
  if (!/quorate\/embed|\/quorate\.js/.test(readFileSync(compiled, 'utf8')))
    return { program: compiled, cwd: undefined };
  const app = temporaryDirectory();
  installIn(app);
  cpSync(dirname(compiled), app, { recursive: true });
  return { program: join(app, basename(path)), cwd: app };
}

/** What the example `name` printed, line by line. @throws if it fails, complains, or takes 50 seconds */
export async function runExample(name: string, ...args: readonly string[]): Promise<string[]> {
  const { program, cwd } = prepareExample(name);
  const options = { cwd, timeout: 50_000 };
  // Some examples cause a warning of the cluster on purpose, as by a rejected command or a replaced node.
  const words = ['--disable-warning=QuorateWarning', program, ...args];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, options);
  if (stderr !== '') throw new Error(`${name} complains: ${stderr}`);
  return stdout.trim().split('\n');
}

/** An empty folder that goes with the test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-example-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
