import { expect, test } from 'vitest';
import { readVariant } from '../../src/conditions/variants/read-variant.ts';
import { comparedAlgorithmsOption } from '../../src/conditions/variants/spare-followers.ts';
import { showConditions } from '../../src/output/figures.ts';
import { planRuns, type RunOptions } from '../../src/runner/run/plan.ts';
import { registerOptions } from '../runner/run/register-options.ts';
import { sampleRun } from '../sample-result.ts';

const sourcesOf = (list: string) => list.split(',').map((text) => readVariant('--algorithm', text));
const sparing = (list: string, options: Partial<RunOptions>) =>
  planRuns({ ...registerOptions, ...options, algorithms: sourcesOf(list) }).map(
    (plan) => plan.spareFollowers,
  );

test.each([
  ['raft,multi-paxos,raft:spare=off', {}, [true, true, false]],
  ['raft,omni-paxos', {}, [false, false]],
  ['raft', { linkDelayMs: 1 }, [false]],
  ['raft', { simulated: { syncMs: 1 } }, [false]],
  ['raft', { processes: 3 }, [false]],
])('%s with %o has spare followers: %o', (list, options, expected) => {
  expect(sparing(list, options)).toEqual(expected);
});

test('spare=on is rejected where they are off', () => {
  expect(() => sparing('raft:spare=on', { linkDelayMs: 1 })).toThrow('only without --latency');
});

test('the other commands turn them off with a variant', () => {
  const parse = (list: string) => comparedAlgorithmsOption().parseArg?.(list, []);
  expect(parse('raft,multi-paxos')).toEqual(['raft', 'multi-paxos']);
  expect(parse('raft,omni-paxos')).toEqual(sourcesOf('raft:spare=off,omni-paxos'));
});

test.each([true, false])('the conditions name them: %s', (spareFollowers) => {
  expect(showConditions(sampleRun({ spareFollowers })).includes('spare followers')).toBe(spareFollowers);
});
