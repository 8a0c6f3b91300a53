/** `simulated.threads.test.ts` runs this with `node --test`. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { embed } from 'quorate/embed';
import { simulateCluster } from 'quorate/simulation';
import { api, options, quorate } from './app.mjs';
import { dayMs, followBooks, request } from './client.mjs';
import { bank, mail } from './outside.mjs';

const calm = { seed: 1, app: quorate, faults: false, nodes: 1 };
mail.send = async () => 'sent';
bank.charge = async (cents) => `paid ${cents}`;

/** It skips no time, so it also runs on real threads. */
async function shortScenario() {
  const { actors } = await quorate.open();
  const until = followBooks('ada');
  await until([]);
  await request('book/dune/lend', 0);
  await request('book/emma/lend', dayMs);
  await until(['dune 1', 'emma 0']);
  await until.stop();
  for await (const state of actors.account.watch('ada')) if (state !== undefined) break;
  await actors.account.transact(['bob', 'ada']).takeOver(20);
  await request('purchase/1/start', 900);
  await request('purchase/1/shipped', 'parcel 5');
  return {
    purchase: await (await quorate.open()).workflows.purchase.at('1').result(),
    accounts: [await request('account/ada'), await request('account/bob')],
    books: [await actors.book.get('dune'), await actors.book.get('emma')],
  };
}

async function month(cluster) {
  const until = followBooks('ada');
  await until([]);
  const id = crypto.randomUUID();
  await request(`book/${id}/lend`, 14 * dayMs);
  await request('purchase/1/start', 900);
  await cluster.skip(8 * dayMs);
  assert.deepEqual(await request('purchase/1'), { status: 'failed' });
  await cluster.skip(22 * dayMs);
  await until([`${id} 3`]);
  assert.deepEqual(await request('account/ada'), { owed: 150 });
  return [id, Math.random(), Date.now(), new Date().toISOString()];
}

test('a scenario ends in the same state on real threads and in the simulation', async () => {
  const real = await shortScenario().finally(quorate.close);
  assert.equal(real.purchase, 'paid 900, parcel 5');
  assert.deepEqual(real.accounts, [{ owed: 30 }, { owed: 20 }]);
  assert.deepEqual((await simulateCluster(calm, shortScenario)).value, real);
});

test('a month runs the same with the same seed, also under faults', async () => {
  for (const given of [calm, { seed: 2, app: quorate, nodes: 1 }]) {
    const [first, second] = [await simulateCluster(given, month), await simulateCluster(given, month)];
    assert.deepEqual(second, first);
    assert.match(first.value[3], /^2026-01-31T/);
  }
  assert.notEqual(new Date().toISOString().slice(0, 10), '2026-01-31');
});

test('a stream that a failed simulation leaves open does not count in the next', async () => {
  const failing = () => followBooks('ada')([]).then(() => assert.fail('a mistake'));
  await assert.rejects(simulateCluster(calm, failing), /a mistake/);
  await simulateCluster(calm, () => followBooks('bob')([]));
});

test('the date stays virtual after a library has looked at its class', async () => {
  await simulateCluster(calm, async (cluster) => {
    assert.equal(new Date().constructor, Date);
    assert.equal(new Date().toISOString(), new Date(cluster.clock.wallMs()).toISOString());
  });
});

test('the storage is never touched, also by a forgotten call', async () => {
  for (const storage of [{ directory: './other' }, { postgres: { url: undefined, actors: 'rows' } }]) {
    const app = embed({ ...options, storage });
    await simulateCluster({ ...calm, app }, async () => {
      const { actors } = await embed({ ...options, storage }).open();
      assert.equal(await actors.account.at('ada').charge(1), 1);
      await assert.rejects(quorate.open(), { code: 'ERR_CONFLICT' });
    });
    await assert.rejects(app.open(), { code: 'ERR_STOPPED' });
  }
  assert.equal(existsSync('./other'), false);
});

test('a request after the simulation is not told to try again', async () => {
  await simulateCluster(calm, async () => undefined);
  assert.equal((await api.fetch(new Request('http://localhost/api/account/ada'))).status, 500);
});

test('only one result of embed is simulated at a time', async () => {
  const waiting = (cluster) => cluster.sleep(1);
  const outcomes = await Promise.allSettled([1, 2].map(() => simulateCluster(calm, waiting)));
  assert.deepEqual(outcomes.map(({ reason }) => reason?.code).sort(), ['ERR_CONFLICT', undefined]);
  for (const app of [null, { open() {}, close() {} }])
    await assert.rejects(simulateCluster({ ...calm, app }, waiting), { code: 'ERR_OPTION_INVALID' });
});

test("the app's cluster takes listeners, names what it lacks, and can be closed", async () => {
  await simulateCluster(calm, async () => {
    const { cluster } = await quorate.open();
    assert.equal(cluster.on('warning', assert.fail).status().leader, 'a');
    assert.throws(() => cluster.metrics(), { code: 'ERR_NOT_ALLOWED', message: /cluster\.metrics/ });
    await quorate.close();
    await assert.rejects(quorate.open(), { code: 'ERR_STOPPED' });
  });
});
