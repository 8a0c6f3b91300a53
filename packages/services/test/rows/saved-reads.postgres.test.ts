/** The statements that an instance saves, because it knows their answers. A stall of the machine can cause any of them. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { customerModule, startCustomers } from './customers.ts';
import { onRows, patient, type RealPostgres, Site } from './site.ts';

const site = new Site();
const atSomeTime = { timeout: patient.timeoutMs, interval: 1 };
let server: RealPostgres;
beforeAll(async () => {
  server = await site.server('fsync=off');
});
afterAll(() => site[Symbol.asyncDispose]());

/** The name of a routine as a parameter of a statement, after its length. */
const routine = (name: string): string => `\0${String.fromCharCode(name.length)}${name}`;

test('a lone job with a reply is never read apart from its commit, and the jobs of an instance without a relay still follow', async () => {
  const address = await site.address(server);
  const { actors, jobsOf } = await startCustomers(site, onRows(address, { prefix: 'replies' }));
  let count = 0;
  const mail = () => Promise.all([actors.at('ada', patient).mail(), jobsOf('ada', ++count)]);
  await expect.poll(() => address.countSent(routine('jobs'), mail), atSomeTime).toBe(0);

  const other = await site.app<typeof actors>(onRows(server, { prefix: 'replies' }), customerModule);
  await other.actors.at('ada', patient).mail();
  expect(new Set(await jobsOf('ada', ++count)).size).toBe(count);
});

test('the watches of an instance do not look for the changes that it has made itself', async () => {
  const address = await site.address(server);
  const { actors } = await site.app(onRows(address, { prefix: 'watches' }));
  await using states = actors.watch('idle');
  await states.next();
  const changed = states.next();
  const keepCalling = async (): Promise<void> => {
    for (const endMs = performance.now() + 200; performance.now() < endMs; )
      await actors.at('busy', patient).charge(1);
  };
  await expect.poll(() => address.countSent(routine('changes'), keepCalling), atSomeTime).toBe(0);

  const other = await site.app(onRows(server, { prefix: 'watches' }));
  let hasChanged = false;
  void changed.then(() => (hasChanged = true));
  await other.actors.at('idle', patient).charge(1);
  while (!hasChanged) await keepCalling();
});
