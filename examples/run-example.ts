/** Runs an example as a reader would, for its test. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';

/** The name of a folder stands for its main program. */
const programOf = (name: string): string => (name.includes('/') ? name : `${name}/main`);

/** The lines that the comments after the statements of an example say it prints. */
export function commentedOutput(name: string): string[] {
  const source = readFileSync(join(import.meta.dirname, `${programOf(name)}.ts`), 'utf8');
  return source.match(/(?<=; \/\/ ).*/g) ?? [];
}

/** What the example `name` printed, line by line. @throws if it fails, complains, or takes 50 seconds */
export async function runExample(name: string, ...args: readonly string[]): Promise<string[]> {
  const program = fileURLToPath(new URL(`./dist/${programOf(name)}.js`, import.meta.url));
  const options = { timeout: 50_000 };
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
