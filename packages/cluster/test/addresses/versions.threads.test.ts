// @module-tag slow
/** Founders with different releases of the app's state machine. */
import { expect } from 'vitest';
import { test } from '../platforms/both-platforms.ts';
import { patient, Site } from './site.ts';

const upgraded = new URL('../machines/ledger-upgraded.mjs', import.meta.url);

test('the numbered groups begin at the highest version that all founders have', async (context) => {
  const site = await Site.of(['a', 'b'], context);
  const [, b] = await Promise.all([site.start('a', { stateMachine: upgraded }), site.start('b')]);
  // Version 2 counts in tens. Both members lead in turn, so that the state of each is read.
  for (const leader of ['a', 'b']) {
    await b.transferLeadership(leader, patient);
    await b.propose(leader, patient);
    expect(await b.query({ id: leader }, patient)).toBe(1);
  }
});

test('founders without a version in common say what each has', async (context) => {
  const site = await Site.of(['a', 'b'], context);
  const starts = [
    site.start('a', { stateMachine: upgraded }),
    site.start('b', { stateMachine: undefined } as object),
  ];
  await expect(Promise.race(starts)).rejects.toMatchObject({
    code: 'ERR_FOREIGN_DATA',
    details: { reasons: { a: 'a has version 1 and 2 of the state machine', b: 'b has no state machine' } },
  });
});
