/** The actors that an instance remembers in place of loading them, while no other is known to commit. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DurableActors } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Child } from './child.ts';
import till from './modules/till.mjs';
import {
  accountModule,
  brief,
  eventually,
  installForRole,
  onRows,
  patient,
  type RealPostgres,
  Site,
} from './site.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('fsync=off', 'max_connections=100');
});
afterAll(() => shared[Symbol.asyncDispose]());

/** The names of routines as parameters of a statement, after their length. */
const [load, commit] = ['\0\x04load', '\0\x06commit'];
const tillModule = new URL('./modules/till.mjs', import.meta.url);

async function startAccounts(site: Site, schema: string) {
  const address = await site.address(server);
  return { address, ...(await site.app(onRows(address, { schema }))) };
}

async function startTills(site: Site, schema: string) {
  const address = await site.address(server);
  const { cluster, warnings } = await site.start(onRows(address, { schema }), tillModule);
  const actors = await DurableActors.open(cluster, 'account', till, patient);
  /** A stall of the machine can pause the guessing. */
  const untilGuessed = (id: string) =>
    eventually(async () => {
      await actors.at(id, patient).set(0);
      expect(await address.countSent(load, () => actors.at(id, patient).set(0))).toBe(0);
    });
  return { address, actors, warnings, untilGuessed };
}

/** The instance then remembers `ada` with the step 0, whereas her row has 5, as after a commit that it has not heard of. */
async function withOutdatedTill(site: Site, schema: string) {
  const app = await startTills(site, schema);
  await app.actors.at('model', patient).set(5);
  await app.untilGuessed('ada');
  await server.sql(`UPDATE ${schema}.actor_states a SET version = 1, tag = 1, state = m.state
    FROM ${schema}.actor_states m WHERE a.id = 'ada' AND m.id = 'model'`);
  return { ...app, ada: app.actors.at('ada', patient) };
}

describe.concurrent('guesses', { timeout: 120_000 }, () => {
  test('a call of a remembered actor is one statement, and one that only reads leaves its row alone', async () => {
    await using site = new Site();
    const { address, actors } = await startAccounts(site, 'alone');
    const version = (id: string) =>
      server.sql(`SELECT version || ' ' || xmax FROM alone.actor_states WHERE id = '${id}'`);
    let attempts = 0;
    await eventually(async () => {
      const id = `actor${attempts++}`;
      const one = actors.at(id, patient);
      expect(await address.countSent(load, () => one.charge())).toBe(1);
      const loads = await address.countSent(load, async () => {
        expect(await one.charge()).toBe(2);
        expect(await actors.at(id, { ...patient, idempotencyKey: 'a' }).charge()).toBe(3);
        const before = await version(id);
        expect(await one.look()).toMatchObject({ owed: 3 });
        expect(await version(id)).toBe(before);
        expect(await one.charge()).toBe(4);
      });
      expect(loads).toBe(0);
    });
  });

  test('a call that only reads gets no answer from an outdated actor', async () => {
    await using site = new Site();
    const { ada } = await withOutdatedTill(site, 'outdated');
    expect(await ada.step()).toBe(5);
  });

  test.for([
    ['hang', 'was interrupted'],
    ['exit', 'ended its thread'],
  ] as const)('a run on an outdated actor is not banned for %s', async ([method, reason]) => {
    await using site = new Site();
    const { actors, ada, warnings } = await withOutdatedTill(site, `banned_${method}`);
    expect(await ada[method]()).toBe(5);
    // This run began later, so the abandoned one has ended too.
    await expect(actors.at('culprit', patient)[method]()).rejects.toThrow(reason);
    expect(await ada[method]()).toBe(5);
    expect(warnings.filter((line) => line.includes(reason)).join()).not.toContain('"ada"');
  });

  test('a run on an outdated actor does not count as slow', async () => {
    await using site = new Site();
    const { ada, warnings } = await withOutdatedTill(site, 'slow');
    const file = join(server.folder, 'lingered');
    await ada.linger(file);
    await eventually(async () => expect(readFileSync(file, 'utf8')).toContain('0'));
    expect(warnings.join()).not.toContain('"linger"');
  });

  test.for([
    ['checkout', 7],
    ['pay', 'paid'],
  ] as const)(
    'a repeated key gets its first answer, and logs nothing, although %s would now throw',
    async ([method, first]) => {
      await using site = new Site();
      const { actors, warnings, untilGuessed } = await startTills(site, `keyed_${method}`);
      const keyed = () => actors.at('ada', { ...patient, idempotencyKey: 'once' })[method]();
      expect(await keyed()).toBe(first);
      await untilGuessed('ada');
      expect(await keyed()).toBe(first);
      expect(warnings.join()).not.toContain('TypeError');
      // A fault that a load confirms is still reported.
      await expect(actors.at('ada', patient)[method]()).rejects.toThrow();
      expect(warnings.join().includes('TypeError')).toBe(method === 'checkout');
    },
  );

  test('a transaction of remembered actors is one statement, and locks those that it only reads', async () => {
    await using site = new Site();
    const { address, actors, untilGuessed } = await startTills(site, 'joined');
    const version = () => server.sql(`SELECT version FROM joined.actor_states WHERE id = 'bob'`);
    let attempts = 0;
    await eventually(async () => {
      for (const id of ['ada', 'bob']) await untilGuessed(id);
      const before = await version();
      const keyed = { ...patient, idempotencyKey: `key${attempts++}` };
      const loads = await address.countSent(load, async () => {
        expect(await actors.transact(['ada', 'bob'], patient).steps()).toEqual([0, 0]);
        expect(await actors.transact(['ada', 'bob'], keyed).steps()).toEqual([0, 0]);
      });
      expect(loads).toBe(0);
      expect(await version()).not.toBe(before);
    });
  });

  test.for(['steps', 'follow', 'requireStep'] as const)(
    'the transaction %s does not count on a further actor that is outdated',
    async (name) => {
      await using site = new Site();
      const schema = `further_${name.toLowerCase()}`;
      const { address, actors, untilGuessed } = await withOutdatedTill(site, schema);
      await untilGuessed('bob');
      const run = async () => expect(await actors.transact(['bob', 'ada'], patient)[name]()).toContain(5);
      expect(await address.countSent(commit, run)).toBe(2);
      expect(await actors.get('bob', patient)).toMatchObject({ step: name === 'follow' ? 5 : 0 });
    },
  );

  test('the repetition of a transaction gets its first answer, whatever it would do now', async () => {
    await using site = new Site();
    const { actors, untilGuessed } = await startTills(site, 'again');
    const keyed = (ids: [string, string]) => actors.transact(ids, { ...patient, idempotencyKey: 'once' });
    await actors.at('ada', patient).set(5);
    expect(await keyed(['bob', 'ada']).requireStep()).toEqual([0, 5]);
    for (const id of ['ada', 'bob']) await untilGuessed(id);
    expect(await keyed(['bob', 'ada']).requireStep()).toEqual([0, 5]);
    for (const id of ['ada', 'bob']) await untilGuessed(id);
    await expect(keyed(['ada', 'bob']).steps()).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
  });

  test('a transaction with an unknown actor loads them all, and a change of the defaults voids a guess', async () => {
    await using site = new Site();
    const { address, actors, ada, untilGuessed } = await withOutdatedTill(site, 'linked');
    await untilGuessed('bob');
    const steps = async () =>
      expect(await actors.transact(['bob', 'ada', 'new'], patient).steps()).toEqual([0, 5, 0]);
    expect(await address.countSent(commit, steps)).toBe(1);
    await untilGuessed('ada');
    await server.sql('UPDATE linked.actor_defaults SET version = version + 2 WHERE kind > 1');
    expect(await address.countSent(load, () => ada.step())).toBeGreaterThan(0);
  });

  test('the time does not go back between actors, and guesses pause while another instance commits', async () => {
    await using site = new Site();
    const file = join(server.folder, 'skew');
    writeFileSync(file, '1000');
    const preload = fileURLToPath(new URL('./modules/skewed-clock.cjs', import.meta.url));
    const env = { NODE_OPTIONS: `--require "${preload}"`, QUORATE_SKEW_FILE: file };
    const ahead = site.own(new Child(onRows(server, { schema: 'clocks' }), accountModule, env));
    await ahead.ready;
    const { address, actors } = await startAccounts(site, 'clocks');
    const ada = actors.at('ada', patient);
    const statementsOf = (routine: string) => address.countSent(routine, () => ada.charge());
    await ahead.ask('call', 'bob', patient, 'time');
    await eventually(async () => expect(await statementsOf(load)).toBe(0));

    // The instance would otherwise learn of the other one's commit from a poll.
    const release = await address.holdAnswerTo('\0\x04poll');
    const shownMs = await ahead.ask<number>('call', 'bob', patient, 'time');
    release();
    expect(await ada.time()).toBeGreaterThanOrEqual(shownMs);
    for (let left = 3; left > 0; left--) {
      await ahead.ask('call', 'ada', patient, 'charge');
      expect(await statementsOf(commit)).toBe(1);
    }
  });

  test('a call during a known outage has had no effect', async () => {
    await using site = new Site();
    const { address, actors, untilGuessed } = await startTills(site, 'away');
    await untilGuessed('ada');
    address.leadTo(undefined);
    await expect(actors.get('ada', brief)).rejects.toThrow();
    await expect(actors.at('ada', brief).set(1)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    address.leadTo(server);
  });

  test('none is made on the routines of revision 4', async () => {
    await using site = new Site();
    await installForRole(
      server,
      'quorate',
      readFileSync(new URL('./jobs-0.9.0.sql', import.meta.url), 'utf8'),
    );
    const address = await site.address(server);
    const ada = (await site.app(onRows(address, { prefix: '/guesses' }))).actors.at('ada', patient);
    await ada.charge();
    expect(await address.countSent('"guess"', () => ada.charge())).toBe(0);
  });
});
