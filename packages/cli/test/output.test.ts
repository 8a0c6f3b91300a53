/** Text that came from a peer stays text on the terminal, and the log never waits for its reader. */
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { statusLines } from '../src/commands/status.ts';
import { jsonLog, lossyWriter } from '../src/serve/json-log.ts';

const escapes = '\u001b[2J\u009b\u202e\n';
const unprintable = /[\p{Cc}\p{Bidi_Control}]/u;

test('the status fits into 80 columns, and has no control characters', () => {
  const numbers = { term: 2, commitIndex: 9, appliedIndex: 8, mailboxDepth: 0, failure: undefined };
  const lines = statusLines({
    ...{ epoch: 1, algorithm: `raft${escapes}`, members: ['a', 'b'], leader: 'a' },
    health: {
      status: 'degraded',
      problems: [`node b has failed: ${escapes}${'very '.repeat(30)}badly`],
      failuresTolerated: 1,
      entriesBehind: { a: 120 },
      warnings: [`node a ${escapes}`],
    },
    releases: { a: '0.2.0' },
    rollbackTo: ['0.2.0', '0.3.0'],
    nodes: {
      a: { ...numbers, role: 'leader', address: `${'long.'.repeat(20)}example:7400` },
      b: { ...numbers, role: 'unreachable', address: escapes },
    },
  });
  expect(lines.filter((line) => line.length > 80 || unprintable.test(line))).toEqual([]);
  expect(lines.join('\n')).toMatch(
    /\nTolerates +1 failure\nRollback +possible, to Quorate 0.2.0 or 0.3.0\n.*\nWarning +node a/s,
  );
  expect(lines.join('\n')).toMatch(
    /leader +2 +9 +8 +120 +0\.2\.0\n[\s\S]*unreachable +- +- +- +- +-\n\nProblem +node b has failed/,
  );
});

test('a line of the log has no control characters, and keeps its meaning', () => {
  const lines: string[] = [];
  jsonLog((line) => lines.push(line)).warn({ event: 'warning' }, escapes);
  expect(lines.join().slice(0, -1)).not.toMatch(unprintable);
  expect(JSON.parse(lines.join())).toMatchObject({ level: 'warn', event: 'warning', message: escapes });
});

test('the log drops lines while its reader stalls, and then says how many', async () => {
  const pipe = new PassThrough();
  const log = jsonLog(lossyWriter(pipe));
  for (let line = 0; line < 300; line++) log.info({}, 'x'.repeat(10_000));
  expect(pipe.writableLength).toBeLessThan(1.1 * 2 ** 20);
  const read = pipe.toArray();
  await expect.poll(() => pipe.writableLength).toBe(0);
  log.info({}, 'last');
  pipe.end();
  const lines = (await read).join('').trim().split('\n');
  expect(lines.slice(-2).map((line) => JSON.parse(line))).toMatchObject([
    { event: 'log-dropped', count: 300 - (lines.length - 2) },
    { message: 'last' },
  ]);
});
