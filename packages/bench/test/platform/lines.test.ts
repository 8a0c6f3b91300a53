import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkCommand } from '../../src/commands/check/command.ts';
import { compareCommand } from '../../src/commands/compare/command.ts';
import { costCommand } from '../../src/commands/cost/command.ts';
import { failoverCommand } from '../../src/commands/failover/command.ts';
import { groupsCommand } from '../../src/commands/groups/command.ts';
import { limitCommand } from '../../src/commands/limit/command.ts';
import { linkCommand } from '../../src/commands/link/command.ts';
import { peersCommand } from '../../src/commands/peers/command.ts';
import { postgresCommand } from '../../src/commands/postgres/command.ts';
import { runCommand } from '../../src/commands/run/command.ts';
import { sharedCommand } from '../../src/commands/sharing/command.ts';
import { simCommand } from '../../src/commands/sim/command.ts';
import { studyCommand } from '../../src/commands/study/command.ts';
import { swapCommand } from '../../src/commands/swap/command.ts';
import { wrapped, wrappedCommand } from '../../src/platform/lines.ts';
import { startProgress } from '../../src/platform/progress.ts';
import { wideLines } from '../terminal-text.ts';

test('any text fits, and keeps every word in its order', () => {
  const word = fc.oneof(
    fc.stringMatching(/^[a-z\d,./-]{1,12}$/),
    fc.constantFrom('·', 'x'.repeat(79), '\n  '),
  );
  fc.assert(
    fc.property(fc.array(word, { maxLength: 80, size: 'max' }), (words) => {
      const text = words.join(' ');
      expect(wideLines(wrapped(text))).toEqual([]);
      expect(wrapped(text).match(/\S+/g)).toEqual(text.match(/\S+/g));
    }),
    { seed: 12 },
  );
});

test.each(['1,204 ms,', '12.3 %', '4 KiB', '12 slow-links', '3 × ERR_NO_QUORUM'])(
  '%s is not parted at the end of a line',
  (figure) => {
    for (let length = 70; length < 80; length++)
      expect(wrapped(`${'x'.repeat(length)}, ${figure} more`)).toContain(figure);
  },
);

test('a list is broken between its items', () => {
  expect(wrapped(`${'x'.repeat(70)} · 64 outstanding`)).toBe(`${'x'.repeat(70)} ·\n  64 outstanding`);
});

test('a path that is longer than a line stands whole on its own', () => {
  const path = '/folder'.repeat(20);
  expect(wrapped(`history: ${path} is written`)).toBe(`history:\n${path}\n  is written`);
});

test('a long command goes on after a backslash, and keeps each option with its value', () => {
  const parts = ['sim', ...Array.from({ length: 12 }, (_, at) => `--option ${at}`)];
  const text = wrappedCommand(parts, '  ');
  expect(wideLines(text)).toEqual([]);
  expect(text).not.toMatch(/--option \\/);
  expect(text.replaceAll(/\\\n +/g, '').trim()).toBe(parts.join(' '));
});

const commands = [
  checkCommand,
  compareCommand,
  costCommand,
  failoverCommand,
  sharedCommand,
  groupsCommand,
  limitCommand,
  linkCommand,
  peersCommand,
  postgresCommand,
  runCommand,
  simCommand,
  studyCommand,
  swapCommand,
].map((create) => create());

test.each(commands.map((command) => [command.name(), command] as const))(
  'the help of %s fits',
  (_, command) => {
    let help = '';
    const writeOut = (text: string): void => {
      help += text;
    };
    command.configureOutput({ writeOut, getOutHelpWidth: () => 80 }).outputHelp();
    expect(help).toContain('--json');
    expect(wideLines(help)).toEqual([]);
  },
);

test('the progress bar shows the time left of work that tells only how far it is', async () => {
  const stream = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  let shown = '';
  stream.on('data', (chunk) => (shown += chunk));
  const progress = startProgress({ stream: stream as unknown as NodeJS.WriteStream, expectedMs: 7_200_000 });
  try {
    await expect.poll(() => shown, { timeout: 10_000 }).toContain('2h00m left');
    progress.update(0, 'first');
    progress.update(0.99, 'last');
    await expect.poll(() => shown, { timeout: 10_000 }).toContain('99%  1s left  last');
  } finally {
    progress.stop();
  }
});

test('the progress bar leaves room for the longest note, and for a time of hours', async () => {
  const stream = Object.assign(new PassThrough(), { isTTY: true, columns: 200 });
  let line = '';
  stream.on('data', (chunk) => {
    if (String(chunk).includes('%')) line = stripVTControlCharacters(String(chunk));
  });
  const note = 'multi-paxos, list-append, 100000 clients: starting';
  const progress = startProgress({ stream: stream as unknown as NodeJS.WriteStream });
  try {
    progress.update(0.99, note);
    await expect.poll(() => line, { timeout: 10_000 }).toContain(note);
  } finally {
    progress.stop();
  }
  expect(wideLines(line.replace(/\d+s left/, '10h59m left'))).toEqual([]);
});
