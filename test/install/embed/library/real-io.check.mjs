/** `simulated.threads.test.ts` runs this with `node --test`. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { simulateCluster } from 'quorate/simulation';
import { quorate } from './app.mjs';
import { bank, mail } from './outside.mjs';

const calm = { seed: 1, app: quorate, faults: false, nodes: 1 };
const step = 'the step charge of the run "1" of the workflow "purchase"';
const realIo = () => readFile('package.json', 'utf8');

function buyWith(charge) {
  return simulateCluster(calm, async (cluster) => {
    bank.charge = (_, signal) => charge(cluster, signal);
    const run = (await quorate.open()).workflows.purchase.at('1');
    await run.start(900);
    await run.notify('shipped', 'parcel 5');
    return run.result();
  });
}

const waits = {
  'a file': realIo,
  'a short timer': () => sleep(1),
  'a file, before it uses the cluster': (cluster) => realIo().then(() => cluster.sleep(1)),
};
for (const [what, charge] of Object.entries(waits))
  test(`a step that waits for ${what} is named`, () =>
    assert.rejects(buyWith(charge), { message: RegExp(`ms: ${step} waited for real I/O`) }));

test('a step that waits for a long timer is named when the workload fails', async () => {
  const outcome = buyWith((_, signal) => sleep(60_000, undefined, { signal }));
  await assert.rejects(outcome, { message: RegExp(`Note that ${step} did not finish`) });
});

test('a task that waits for a file fails a workload that would not notice', async () => {
  mail.send = realIo;
  const outcome = simulateCluster(calm, async (cluster) => {
    await (await quorate.open()).actors.book.at('dune').lend('ada', Date.now());
    await cluster.skip(86_400_000);
  });
  await assert.rejects(outcome, { message: /the task \S*remind\S* waited for real I\/O/ });
});

test('a slow mock passes with a log line and a real timeout, also if the machine stalls beyond that timeout', async () => {
  const expected = await buyWith((cluster) => cluster.sleep(3_000).then(() => 'paid'));
  for (const stallMs of [0, 600]) {
    const run = await buyWith(async (cluster) => {
      void realIo();
      const timeout = sleep(500, 'late');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
      return await Promise.race([cluster.sleep(3_000).then(() => 'paid'), timeout]);
    });
    assert.deepEqual(run, expected);
  }
});
