// @module-tag slow
/** One node after the other crashes, and comes back on a runtime that words its errors differently. */
import { afterEach, describe, expect, test } from 'vitest';
import { both, rule } from './guards/removal.ts';
import { prepare, putAllBack, takeOut } from './guards/take-out.ts';

const hashesMessages = rule('consensus/src/format/level.ts#hashesErrorMessages', () => () => true);
prepare([hashesMessages]);
const { defineStateMachine } = await import('@quorate/consensus');
const { patient, playInside } = await import('./placed-workloads.ts');

afterEach(putAllBack);

function releaseWith(wording: string) {
  const stateMachine = defineStateMachine<unknown, unknown, unknown, unknown>({ version: 1 }, () => {
    let sum = 0;
    return {
      apply(amount) {
        if (typeof amount !== 'number') throw new SyntaxError(wording);
        sum += amount;
        return sum;
      },
      query: () => sum,
      snapshot: () => sum,
      restore(saved) {
        sum = saved as number;
      },
    };
  });
  return { stateMachine };
}

function updateRuntime(algorithm: string) {
  return playInside({ algorithm, seed: 1, ...releaseWith('at position 1') }, async (cluster) => {
    for (const [round, node] of cluster.nodes.entries()) {
      await cluster.propose(1, patient);
      await expect(cluster.propose('{', patient)).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
      await cluster.sleep(1_100);
      await cluster.faults.crash(node);
      cluster.deploy(releaseWith(`at line 1, column ${round}`), [node]);
      await cluster.faults.restart(node);
    }
    expect(await cluster.query(null, patient)).toBe(cluster.nodes.length);
  });
}

describe.each(both)('%s', (algorithm) => {
  test('every node starts again', async () => {
    await updateRuntime(algorithm);
  });

  test('the run goes red when the messages of errors are hashed', async () => {
    await takeOut([hashesMessages]);
    await expect(updateRuntime(algorithm)).rejects.toThrow(/ERR_STATE_DIVERGED/);
  });
});
