/** The errors that the trials do not cause also lead to the app's line. */
import { CodedError, defineActor, silentLog } from '@quorate/core';
import { simulateActors } from '@quorate/simulation';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { type App, startApp } from './app.ts';

async function checkoutRoute(call: () => PromiseLike<unknown>): Promise<CodedError> {
  try {
    await call();
  } catch (error) {
    return error as CodedError;
  }
  throw new Error('the call has succeeded');
}

async function failCalls({ boxes, cluster, db, jobs, kv, locks }: App): Promise<void> {
  const refused = await checkoutRoute(() => boxes.at('tea').refuse());
  expect(refused.stack).toContain('checkoutRoute');
  expect(refused.details).toEqual({ definition: 'box', id: 'tea', method: 'refuse' });

  await locks.acquire('held');
  for (const call of [
    () => kv.put('key', 1, { ifRevision: 7 }),
    () => locks.acquire('held', { timeoutMs: 100 }),
    () => jobs.wait('unknown'),
    () => db.query('select * from missing'),
    () => db.transaction((tx) => tx.run('delete from missing')),
  ])
    expect((await checkoutRoute(call)).stack, String(call)).toContain('checkoutRoute');
  const ofStatement = await db.transaction((tx) => checkoutRoute(() => tx.run('delete from missing')));
  expect(ofStatement.stack).toContain('checkoutRoute');

  const own = new CodedError('ERR_NOT_FOUND', 'there is no such user');
  const { stack } = own;
  expect(await checkoutRoute(() => kv.transact(() => Promise.reject(own)))).toBe(own);
  expect(await checkoutRoute(() => db.transaction(() => Promise.reject(own)))).toBe(own);
  expect(own.stack).toBe(stack);
  const bundled = new (class extends CodedError {})('ERR_NOT_FOUND', 'there is no such user');
  bundled.stack = 'CodedError\n    at route (webpack-internal:///(rsc)/./app/route.ts:3:9)';
  expect(await checkoutRoute(() => db.transaction(() => Promise.reject(bundled)))).toBe(bundled);

  // These two share a batch, and so its error.
  await Promise.all(['a', 'b'].map((node) => cluster.faults.kill(node)));
  const [late, other] = await Promise.all([
    checkoutRoute(() => kv.put('a', 1)),
    kv.put('b', 1).catch((error) => error),
  ]);
  expect(late.stack).toContain('checkoutRoute');
  expect(other).toMatchObject({ code: late.code, stack: expect.not.stringContaining('checkoutRoute') });
}

test("refusals and timeouts show their own caller, and the app's errors stay as they are", async () => {
  const world = new World({ seed: 1 });
  try {
    await world.complete(
      'the calls',
      startApp(world, { storage: { directory: '/data' } }).then(failCalls),
      600_000,
    );
  } finally {
    world.end();
  }
}, 60_000);

test('the error of an ask has the stack of the handler, and then that of the caller', async () => {
  function reserveStock(): never {
    throw new TypeError('not allowed');
  }
  const modules = { 'test:stock': defineActor(() => ({ receive: reserveStock })) };
  await simulateActors({ nodes: ['a'], seed: 1, log: silentLog, modules }, async (system) => {
    const stock = await system.spawn('a/stock', 'test:stock');
    expect((await checkoutRoute(() => stock.ask(null))).stack).toMatch(/reserveStock.*checkoutRoute/s);
  });
});
