import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkCommand } from '../../src/commands/check/command.ts';
import { compareCommand } from '../../src/commands/compare/command.ts';
import { runCommand } from '../../src/commands/run/command.ts';
import { simCommand } from '../../src/commands/sim/command.ts';
import { sampleResult } from '../sample-result.ts';
import { temporaryDirectory } from '../start-bench.ts';

test.each([
  ['@/old @/old --json @/link', compareCommand],
  ['@/old --model cas-register --json @/link', checkCommand],
  ['--report @/new --json @/./new --duration 500ms', runCommand],
  ['--algorithm raft --history @/old --report @/link --duration 500ms', runCommand],
  ['--json @/old --csv @/link --duration 500ms', runCommand],
  ['@/old @/old --csv @/link', compareCommand],
  ['--seeds 1 --trace @/new --json @/new', simCommand],
])('%s is refused, since one file would overwrite another', async (line, commandOf) => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'old'), JSON.stringify(sampleResult()));
  symlinkSync('old', join(directory, 'link'));
  const typed = line.split(' ').map((word) => word.replace('@', directory));
  await expect(commandOf().parseAsync(typed, { from: 'user' })).rejects.toThrow('a file other than');
});
