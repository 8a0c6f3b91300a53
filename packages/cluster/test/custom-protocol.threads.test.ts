// @module-tag slow
/** A swap to a custom protocol on real threads: its trial beforehand, and the way out when it fails later. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { hasCode } from '@quorate/core';
import { expect, test } from 'vitest';
import { Site } from './addresses/site.ts';
import { eventually, leaderOf, ledgerUrl, startLedger, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 60_000 };

/** Writes Raft with one more statement, which is on line 3. */
function writeProtocol(statement: string, url = pathToFileURL(join(temporaryDirectory(), 'mine.mjs'))): URL {
  const source = `import { raft } from '${new URL('../dist/index.js', import.meta.url)}';
    export default { ...raft, start: (options, ...rest) => ({ options, raft: raft.start(options, ...rest) }), step({ options, raft: state }, input, ...rest) {
      ${statement};
      raft.step(state, input, ...rest);
    }, ...Object.fromEntries(['status', 'inspect', 'committedFrom'].map((name) => [name, (state, ...rest) => raft[name](state.raft, ...rest)])) };`;
  writeFileSync(url, source);
  return url;
}

const typo = "if (input.type === 'propose') input.proposal.length";

/** If the rejection crosses a repetition of the request, the outcome of that is unknown, and the details have the code. */
async function expectRejection(swap: Promise<unknown>, message: RegExp): Promise<void> {
  const error = await swap.catch((thrown: unknown) => thrown);
  const code = 'ERR_MODULE_INVALID';
  const isCrossed = hasCode(error, 'ERR_OUTCOME_UNKNOWN');
  expect(error).toMatchObject({
    ...(isCrossed ? { details: { code } } : { code }),
    message: expect.stringMatching(message),
  });
}

test('no group swaps to a broken protocol, and all swap once it is repaired, without a restart', async () => {
  const mine = writeProtocol(typo);
  const cluster = await startLedger({ groups: 3, protocols: { mine }, stateMachines: { ledger: ledgerUrl } });
  const placed = await cluster.openGroup('placed', { stateMachine: 'ledger', members: ['a'], ...patient });
  const groups = [cluster.group(0), cluster.group(1), cluster.group(2), placed];
  for (const target of [cluster, ...groups])
    await expectRejection(
      target.reconfigure({ algorithm: 'mine' }, patient),
      /step\(\) of mine \(file:.*\) threw: .*mine\.mjs:3:\d+\)\. Repair the module/,
    );
  expect(groups.map((group) => group.status().epoch)).toEqual([1, 1, 1, 1]);

  writeProtocol('', mine);
  await cluster.reconfigure({ algorithm: 'mine' }, patient);
  expect(groups.map((group) => group.status().algorithm)).toEqual(['mine', 'mine', 'mine', 'mine']);
}, 90_000);

test('on machines, a swap is rejected if the protocol is broken, or if a majority lacks its key', async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const shared = { broken: writeProtocol(typo), sound: writeProtocol('') };
  const stateMachines = { ledger: ledgerUrl };
  const [a] = await Promise.all([
    site.start('a', { stateMachines, protocols: { ...shared, rare: shared.sound } }),
    site.start('b', { stateMachines, protocols: shared }),
    site.start('c', { stateMachines, protocols: shared }),
  ]);
  await a.ready(patient);
  const placed = await a.openGroup('placed', { stateMachine: 'ledger', members: ['a', 'b'], ...patient });
  const client = await site.connect();
  for (const target of [a, client, a.group(0), placed]) {
    await expectRejection(
      target.reconfigure({ algorithm: 'rare' }, patient),
      /"rare" is not a key of the option protocols on b\b/,
    );
    await expectRejection(target.reconfigure({ algorithm: 'broken' }, patient), /mine\.mjs:3/);
  }
  expect(await client.reconfigure({ algorithm: 'sound' }, patient)).toBe(2);
}, 120_000);

test('a guest of a shared directory gets the same rejection', async () => {
  const options = {
    nodes: 1,
    storage: { directory: temporaryDirectory(), shared: true },
    protocols: { mine: writeProtocol(typo) },
  };
  await startLedger(options);
  const guest = await startLedger(options);
  await expectRejection(guest.reconfigure({ algorithm: 'mine' }, patient), /mine\.mjs:3/);
  await guest.propose('after', patient);
}, 90_000);

test('the trial has the options of the cluster and the members of the change', async () => {
  const algorithm = writeProtocol(
    "if (options.heartbeatMs === 40 && options.members.join() === 'a,b') return",
  );
  const cluster = await startLedger({ heartbeatMs: 40 });
  await expectRejection(
    cluster.reconfigure({ algorithm, members: ['a', 'b'] }, patient),
    /mine\.mjs failed a trial in memory on a, b .* no progress/,
  );
  expect(await cluster.reconfigure({ algorithm }, patient)).toBe(2);
}, 90_000);

test.each([
  ['never returns', 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)', /does not end/],
  ['ends its thread', 'process.exit(1)', /mine\.mjs was rejected: .*exit/],
])(
  'the leader keeps leading and serving while it tries a protocol that %s',
  async (_, statement, message) => {
    const cluster = await startLedger({ electionTimeoutMs: [2_000, 3_000] });
    await cluster.propose('before', patient);
    const leader = await leaderOf(cluster);
    const elected: unknown[] = [];
    cluster.on('leader', (event) => elected.push(event));
    const swap = cluster.reconfigure({ algorithm: writeProtocol(statement) });
    await Promise.all([expectRejection(swap, message), cluster.propose('meanwhile', patient)]);
    await cluster.propose('after', patient);
    expect(cluster.status()).toMatchObject({ leader, epoch: 1 });
    expect(elected).toEqual([]);
  },
  90_000,
);

test('a later failure names the file, the line and a way out that works', async () => {
  const mine = writeProtocol(
    'if (input.proposals?.some(({ payload }) => payload.length > 9_000)) state.no.such',
  );
  const options = { nodes: 1, protocols: { mine }, storage: { directory: temporaryDirectory() } };
  const cluster = await startLedger(options);
  await cluster.reconfigure({ algorithm: 'mine' }, patient);
  await cluster.propose('small', patient);
  const named = /step\(\) of mine .*mine\.mjs:3:\d+\)\. Repair the module at the same URL and restart/;
  await expect(cluster.propose({ id: 'large', fill: new Uint8Array(10_000) }, patient)).rejects.toThrow(
    named,
  );
  expect((await cluster.health()).problems.join()).toMatch(named);
  await cluster.stop();

  writeFileSync(mine, readFileSync(mine, 'utf8').replace('state.no.such', ''));
  const again = await startLedger({ ...options, algorithm: 'raft' });
  const warnings: string[] = [];
  again.on('warning', ({ message }) => warnings.push(message));
  await eventually('the advice', () =>
    /first repair its module and restart\. To swap to raft/.test(warnings.join()),
  );
  await again.reconfigure({ algorithm: 'raft' }, patient);
  expect(await again.query('size', patient)).toBe(1);
}, 90_000);
