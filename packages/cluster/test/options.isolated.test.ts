/** A cluster keeps its own copy of the options, with absolute paths. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { checkOptions } from '../src/options/options.ts';

const before = process.cwd();
let directory: string;

beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-options-')));
  process.chdir(directory);
});

afterEach(() => {
  process.chdir(before);
  rmSync(directory, { recursive: true });
});

test('paths are those of the working directory in which the cluster was started', () => {
  const { storage } = checkOptions({
    stateMachine: new URL('file:///machine.mjs'),
    storage: { directory: './data', traceDirectory: 'traces' },
  });
  process.chdir('/');
  expect(storage).toEqual({
    directory: join(directory, 'data'),
    traceDirectory: join(directory, 'traces'),
    takeOverLock: false,
  });
});

test('the objects that the app gave may change', () => {
  const given = {
    stateMachine: new URL('file:///machine.mjs'),
    storage: { directory: './data' },
    nodes: ['a', 'b'],
    electionTimeoutMs: [100, 200] as [number, number],
  };
  const { stateMachine, storage, members, tuning } = checkOptions(given);
  given.stateMachine.pathname = '/another.mjs';
  given.storage.directory = './elsewhere';
  given.nodes.push('c');
  given.electionTimeoutMs[0] = 1;
  expect(stateMachine?.href).toBe('file:///machine.mjs');
  expect(storage).toMatchObject({ directory: join(directory, 'data') });
  expect(members).toEqual(['a', 'b']);
  expect(tuning.electionTimeoutMs).toEqual([100, 200]);
});
