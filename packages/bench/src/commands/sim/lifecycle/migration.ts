/** A deploy with a migration, its rollback, and a deploy with the next one. Old and new code run side by side in each. */
import { hasCode } from '@quorate/core';
import { all } from './app.ts';
import { type Catalog, index } from './catalog.ts';
import type { Write } from './ledger.ts';
import type { Operator } from './operator.ts';
import { shuffled } from './procedures.ts';
import { NotYet, type Run } from './run.ts';
import type { Server } from './server.ts';
import { skewMs } from './writes.ts';

export async function migrate(operator: Operator): Promise<void> {
  const { run, faults } = operator;
  await addProducts(operator);
  run.isMigrating = true;
  faults.strike();
  await rollOut(operator, 1);
  await addProducts(operator);
  await withCatalog(operator, 'the migration of the index', (catalog) => catalog.touch(index));
  await rollOut(operator, 0);
  await faults.calm();
  await checkOldCode(operator);
  faults.strike();
  await rollOut(operator, 2);
  run.isMigrating = false;
  await faults.calm();
  await operator.awaitHealth();
  const dueByMs = run.nowMs - skewMs;
  await withCatalog(operator, 'reading the timers', (catalog) =>
    all(productsIn(run).map((write) => catalog.requirePublished(write, dueByMs))),
  );
}

async function rollOut(operator: Operator, migrations: number): Promise<void> {
  const { run, site } = operator;
  run.tell(`the operator rolls out code with ${migrations} migrations`);
  site.configuration = { ...site.configuration, migrations };
  for (const [at, server] of shuffled(run.random, site.servers).entries()) {
    server.configuration = { ...server.configuration, migrations };
    await operator.restart(server, site.configuration.release);
    if (at > 0) continue;
    await addProducts(operator);
    await Promise.all(site.servers.map((one) => readProducts(operator, one)));
  }
}

/** After the rollback, only the migrated actors fail, and the health names one whose work waits. */
async function checkOldCode(operator: Operator): Promise<void> {
  const { run } = operator;
  await operator.requireWrites();
  await run.world.sleep(skewMs);
  await readProducts(operator, operator.anyServer);
  await withCatalog(operator, 'a call with old code', async (catalog) => {
    if (!(await isTooOld(catalog.touch(index)))) throw new Error('old code has changed a migrated actor');
  });
  await run.persist('naming a migrated actor', async () => {
    const { problems } = await operator.anyServer.withCluster((cluster) => cluster.health());
    const problem = problems.find((line) => [...run.migrated].some((id) => line.includes(`"${id}"`)));
    if (problem === undefined) throw new NotYet(problems.join('; ') || 'the health is ok');
    run.tell(`the health says: ${problem}`);
  });
}

/** Consecutive products get every kind of timer. */
function addProducts(operator: Operator): Promise<void> {
  return operator.withApp('adding products', (app) =>
    all(Array.from({ length: 5 }, () => app.write('product'))),
  );
}

function readProducts(operator: Operator, server: Server): Promise<void> {
  const read = (catalog: Catalog) =>
    all(productsIn(operator.run).map((write) => isTooOld(catalog.has(write))));
  return withCatalog(operator, `reading products at ${server.name}`, read, server);
}

function withCatalog(
  operator: Operator,
  what: string,
  work: (catalog: Catalog) => Promise<void>,
  server?: Server,
): Promise<void> {
  return operator.withApp(what, async ({ services: { catalog } }) => catalog && work(catalog), server);
}

function productsIn({ ledger }: Run): Write[] {
  return ledger.writes.filter(({ kind }) => kind === 'product');
}

function isTooOld(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => false,
    (error: unknown) => hasCode(error, 'ERR_UPGRADE_PENDING') || Promise.reject(error),
  );
}
