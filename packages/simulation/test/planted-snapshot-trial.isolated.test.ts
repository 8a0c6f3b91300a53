// @module-tag slow
/** A release whose `snapshot` omits a field loses nothing in the simulation, and does when snapshots are not tried. */
import { defineStateMachine } from '@quorate/consensus';
import { algorithms } from '@quorate/consensus/algorithm';
import { afterEach, describe, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { noSnapshotTrial } from './guards/storage.ts';
import { putAllBack, takeOut } from './guards/take-out.ts';
import { first, type Journal, type Query, type Row } from './journal-versions.ts';
import { patient } from './placed-workloads.ts';
import { clientWith, failureOf, play, redeploy, rowsOf } from './upgrade-workloads.ts';

afterEach(putAllBack);

/** A journal that saves only its last row. Its results count the rows. */
function forgetfulJournal(hasDigest: boolean) {
  return () => {
    let rows: Row[] = [];
    return {
      apply: (id: string) => rows.push([id, 1]),
      query: (): Journal => ({ version: 1, rows }),
      snapshot: () => rows.slice(-1),
      restore(saved: unknown) {
        rows = saved as Row[];
      },
      ...(hasDigest && { digest: () => rows.length }),
    };
  };
}

const ids = Array.from({ length: 40 }, (_, at) => `row ${at}`);
const rows = ids.map((id) => `${id}@1`);

/** Writes for several snapshots, and crashes all nodes. */
function compaction(algorithm: string): Promise<void> {
  const journal = defineStateMachine<string, Query, number, Journal>({ version: 1 }, forgetfulJournal(false));
  return play(
    { algorithm, seed: 1, stateMachine: journal, tuning: { snapshotEveryBytes: 200 } },
    async (cluster) => {
      for (const id of ids) await cluster.propose(id, patient);
      await redeploy(cluster, journal);
      expect(await rowsOf(clientWith(cluster, journal, 'reader')), 'acknowledged rows').toEqual(rows);
    },
  );
}

/** Deploys a flawed version 2, and goes back to version 1. */
function upgrade(algorithm: string): Promise<void> {
  const flawed = defineStateMachine<string, Query, number, Journal>(
    { version: 2, previous: first },
    forgetfulJournal(true),
  );
  return play({ algorithm, seed: 1 }, async (cluster) => {
    for (const id of ids) await cluster.propose(id, patient);
    await redeploy(cluster, flawed);
    const failure = await failureOf(clientWith(cluster, flawed, 'new').propose('next', patient));
    expect(failure, 'the upgrade').toMatch(/^ERR_MODULE_INVALID: .*snapshots of version 2/);
    await redeploy(cluster, first);
    expect(await rowsOf(clientWith(cluster, first, 'old'))).toEqual(rows);
  });
}

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  const cases = [
    { name: 'compaction', run: compaction, red: /acknowledged rows|ERR_STATE_DIVERGED/ },
    { name: 'an upgrade', run: upgrade, red: /the upgrade/ },
  ];

  test.each(cases)('$name loses nothing', ({ run }) => run(algorithm));

  test.each(cases)('$name goes red without the trial', async ({ run, red }) => {
    await takeOut([noSnapshotTrial]);
    await expect(run(algorithm)).rejects.toThrow(red);
  });
});
