/**
 * Members in network namespaces are cut off, killed, paused, replaced and upgraded at random while every service is in use.
 * docs/internals/testing.md lists the environment variables. The seed fixes the faults, but not the timing of the processes.
 */
import { randomInt } from 'node:crypto';
import { test } from 'vitest';
import type { RunOptions } from './faults-run.ts';
import { buildRelease, previous, withoutHistory } from './previous-release.ts';
import { runIsolated, whyNoNamespaces } from './router.ts';

function wholeNumberIn(variable: string, otherwise: number): number {
  const given = process.env[variable] || String(otherwise);
  if (!/^\d+$/.test(given)) throw new Error(`${variable} is ${given}; allowed: a whole number`);
  return Number(given);
}

const seed = wholeNumberIn('QUORATE_NETWORK_SEED', randomInt(1_000_000));
const seconds = wholeNumberIn('QUORATE_NETWORK_SECONDS', 600);
const withoutGuard = process.env['QUORATE_NETWORK_WITHOUT'] || undefined;

const obstacle = whyNoNamespaces();
const previousBuild = obstacle === undefined ? await buildRelease(previous) : undefined;
if (obstacle === undefined) {
  console.log(`QUORATE_NETWORK_SEED=${seed} QUORATE_NETWORK_SECONDS=${seconds}`);
  if (previousBuild === undefined) console.log(`Quorate itself is not upgraded, because ${withoutHistory}`);
}

test.concurrent.for(['raft', 'multi-paxos'])(
  '%s keeps its guarantees and makes progress under random faults',
  { timeout: (seconds + 900) * 1_000 },
  async (algorithm, { expect, skip, signal }) => {
    skip(obstacle !== undefined, obstacle);
    const options: RunOptions = { algorithm, seed, seconds, previousBuild, withoutGuard };
    const { code, output } = await runIsolated('faults-run.ts', [JSON.stringify(options)], signal);
    console.log(output);
    expect(code, output).toBe(0);
  },
);
