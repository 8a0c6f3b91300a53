import { test } from 'vitest';
import { runIsolated, whyNoNamespaces } from './router.ts';

const obstacle = whyNoNamespaces();

test.for(['raft', 'multi-paxos'])(
  'a snapshot crosses a narrow line once under %s, and its sender is not called slow',
  async (algorithm, { expect, skip, signal }) => {
    skip(obstacle !== undefined, obstacle);
    const { code, output } = await runIsolated('catch-up-run.ts', [algorithm], signal);
    console.log(output);
    expect(code, output).toBe(0);
  },
);
