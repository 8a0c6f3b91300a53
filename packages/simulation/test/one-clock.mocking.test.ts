// @module-tag slow
/** Linearizable reads use the leader's lease if all members read one clock, and only then. */
import { afterEach, describe, expect, test } from 'vitest';
import type { SimulationResult } from '../src/seeds/simulate.ts';
import { both, rule } from './guards/removal.ts';
import { prepare, putAllBack, takeOut } from './guards/take-out.ts';

const isLeaseCertain = 'consensus/src/format/clock-bound.ts#isLeaseCertain';
const trustsAnyClock = rule(isLeaseCertain, () => () => true);
const trustsNoClock = rule(isLeaseCertain, () => () => false);
prepare([trustsAnyClock]);
const { playTranscript } = await import('../src/scenario/play.ts');
const { parseTranscript } = await import('../src/scenario/transcript.ts');
const { simulate } = await import('../src/seeds/simulate.ts');

afterEach(putAllBack);

/** The others elect a leader as early as they may and write 2, while client 2 reaches only the old leader. */
function cutOffLeader(clockRate: number) {
  return parseTranscript(
    'cut-off-leader',
    `# A linearizable read from a leader that is cut off
# Protocols: raft, multi-paxos
# Source: the definition of a lease

set election timeout 150ms to 151ms
cluster a b c
lead a
put x 1
clock of a runs at ${clockRate}
client 2 reaches a
run 200ms
hold timers of a
isolate a
client 1 reaches b c
expect one of b c leads within 500ms
put x 2
client 2: get x linearizable within 50ms
`,
  );
}

describe.each(both)('%s', (algorithm) => {
  const run = (seed: number): Promise<SimulationResult> =>
    simulate({ algorithm, seed, nodes: 3, operations: 200, calm: ['clocks'], isOperated: true });

  test('with one clock, no read is stale under pauses, partitions, transfers and swaps', async () => {
    const unseen = new Set(['pauses', 'partition', 'isolate', 'transferred', 'swaps']);
    for (let seed = 10; seed <= 60 && unseen.size > 0; seed++) {
      const { violation, faults, strikes, orders, reads } = await run(seed);
      expect(violation, `seed ${seed}`).toBeUndefined();
      for (const [kind, count] of Object.entries({ ...faults, ...strikes, ...orders }))
        if (count > 0 && reads.linearizable > 0) unseen.delete(kind);
    }
    expect([...unseen]).toEqual([]);
  });

  test('such seeds do use the lease', async () => {
    const { traceChecksum } = await run(1);
    await takeOut([trustsNoClock]);
    expect((await run(1)).traceChecksum).not.toBe(traceChecksum);
  });

  test('a leader whose clock is slow answers no stale read', async () => {
    const { outputs, failure } = await playTranscript(cutOffLeader(0.25), algorithm);
    expect([failure, outputs.flat().at(-1)]).toEqual([undefined, 'client 2: get x -> ERR_NO_QUORUM']);
  });

  test('red when the lease is trusted although clocks drift', async () => {
    await takeOut([trustsAnyClock]);
    expect((await playTranscript(cutOffLeader(1), algorithm)).failure).toBeUndefined();
    expect((await playTranscript(cutOffLeader(0.25), algorithm)).failure).toContain('not linearizable');
  });
});
