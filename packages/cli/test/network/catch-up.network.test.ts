import { test } from 'vitest';
import { runIsolated, whyNoNamespaces } from './router.ts';

const obstacle = whyNoNamespaces();

test.for(['raft', 'multi-paxos'])(
  'a leader that sends a snapshot over a narrow line under %s stays, and is not called slow',
  async (algorithm, { expect, skip, signal }) => {
    skip(obstacle !== undefined, obstacle);
    const { code, output } = await runIsolated('catch-up-run.ts', [algorithm], signal);
    console.log(output);
    expect(code, output).toBe(0);
  },
);
