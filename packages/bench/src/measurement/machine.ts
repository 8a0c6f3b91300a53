/** Describes where a result comes from: its machine, version, commit and command. No host name and no path of the machine. */
import { execFileSync } from 'node:child_process';
import { arch, cpus, platform, totalmem } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { release } from '@quorate/core/internal';
import type { Machine, ResultContext } from './result.ts';

function describeMachine(): Machine {
  const cores = cpus();
  return {
    cpu: cores[0]?.model.trim() ?? 'unknown',
    cores: cores.length,
    memoryBytes: totalmem(),
    node: process.version,
    platform: `${platform()} ${arch()}`,
  };
}

/**
 * The commit of this bench as Git names it, with `-dirty` if files have changed since. Null without Git, and where the
 * package is installed in another repository.
 */
function currentCommit(): string | null {
  const packageDirectory = fileURLToPath(new URL('../..', import.meta.url));
  const git = (...args: string[]): string =>
    execFileSync('git', ['-C', packageDirectory, ...args], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
  try {
    git('ls-files', '--error-unmatch', join(packageDirectory, 'package.json'));
    return git('describe', '--always', '--dirty', '--abbrev=12', '--exclude=*').trim();
  } catch {
    return null;
  }
}

/** @param commandArguments the arguments on the command line */
export function describeContext(commandArguments: readonly string[]): ResultContext {
  return {
    machine: describeMachine(),
    version: release,
    commit: currentCommit(),
    commandLine: ['quorate-bench', ...commandArguments.map(quoteForShell)].join(' '),
    startedAt: new Date().toISOString(),
  };
}

export function quoteForShell(argument: string): string {
  if (/^[\w@%+=:,./-]+$/.test(argument)) return argument;
  return `'${argument.replaceAll("'", `'\\''`)}'`;
}
