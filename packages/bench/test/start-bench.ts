/** Runs the command line with a temporary directory of its own, so that whatever it leaves behind is seen. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { wideLines } from './terminal-text.ts';

const cli = fileURLToPath(new URL('../dist/cli.js', import.meta.url));

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function startBench<Result>(line: string, env: NodeJS.ProcessEnv = {}, seed = ['--seed', '5']) {
  const directory = temporaryDirectory();
  const json = join(temporaryDirectory(), 'result.json');
  const child = spawn(process.execPath, [cli, ...line.split(' '), ...seed, '--json', json], {
    env: { ...process.env, ...env, TMPDIR: directory },
  });
  onTestFinished(() => void child.kill());
  const ended = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]).then(
    ([[status], stdout, stderr]) => ({
      exit: { status, stderr, left: readdirSync(directory), wide: wideLines(stdout) },
      stdout,
      result: existsSync(json) ? (JSON.parse(readFileSync(json, 'utf8')) as Result) : undefined,
    }),
  );
  // A test that does not await this has removed the directory by the time that the child ends.
  ended.catch(() => undefined);
  return { child, directory, ended };
}

export const cleanExit = { status: 0, stderr: '', left: [], wide: [] };
