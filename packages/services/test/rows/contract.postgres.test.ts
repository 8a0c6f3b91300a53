/** What the guide and the reference promise of calls, keys, reads, timers and migrations, on the log and on rows, through a pooler. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Child } from './child.ts';
import {
  type App,
  accountModule,
  brief,
  type Carts,
  cartModule,
  eventually,
  onRows,
  patient,
  type RealPostgres,
  Site,
  times,
  urlOf,
} from './site.ts';

const shared = new Site();
let server: RealPostgres;
let pooler: { readonly port: number };
beforeAll(async () => {
  server = await shared.server();
  pooler = await server.startPooler();
});
afterAll(() => shared[Symbol.asyncDispose]());

const homes = ['log', 'rows'] as const;
const keyed = (idempotencyKey: string) => ({ ...patient, idempotencyKey });
const ascending = (numbers: number[]) => numbers.toSorted((one, other) => one - other);
const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);
const sleepUntil = (wallMs: number) => sleep(Math.max(0, wallMs + 2 - Date.now()));

function storageOf(home: (typeof homes)[number]) {
  const { prefix } = server.newPrefix();
  return home === 'rows' ? onRows(pooler, { prefix }) : { url: urlOf(pooler), prefix };
}

describe.each(homes)('two instances on the %s', (home) => {
  let [a, b] = [] as unknown as [App, App];
  let storage: ReturnType<typeof storageOf>;
  const either = (at: number) => (at % 2 === 0 ? a : b).actors;
  const at = (id: string, app = a) => app.actors.at(id, patient);
  const get = (id: string) => b.actors.get(id, patient);
  const warnings = () => [...a.warnings, ...b.warnings].join('\n');
  const list = async (prefix: string) => {
    const listed = [];
    for await (const one of b.actors.list(prefix, patient)) listed.push(one);
    return listed;
  };
  beforeAll(async () => {
    storage = storageOf(home);
    [a, b] = await Promise.all([shared.app(storage), shared.app(storage)]);
  });
  afterAll(() => Promise.all([a, b].map((app) => app.cluster.stop())));

  test('an actor exists from its first call until its removal, and keeps its values', async () => {
    expect(await get('ada')).toBeUndefined();
    for (const value of [null, -0.5, 'ü\0', new Map([[1, new Date(7)]]), new Uint8Array([0, 255])]) {
      expect(await at('ada').note(value)).toEqual(value);
      expect((await get('ada'))?.note).toEqual(value);
    }
    const dueMs = await at('ada').set('ring', 200);
    await at('ada', b).close();
    expect(await get('ada')).toBeUndefined();
    await at('ada').charge();
    await sleepUntil(dueMs);
    expect(await get('ada')).toEqual({ owed: 1, note: '', rung: [], nextMs: 0 });
  });

  test('a call that throws, is too large or is aborted first changes nothing', async () => {
    await expect(at('poor').refuse()).rejects.toMatchObject({
      code: 'ERR_COMMAND_FAILED',
      message: expect.stringContaining('no credit'),
      details: { code: 'NO_CREDIT', details: { at: new Date(5) } },
    });
    await expect(at('poor').fill(2 ** 20)).rejects.toThrow('cannot be stored');
    await expect(at('poor').note('x'.repeat(900_000))).rejects.toThrow('too large together');
    await expect(at('poor').note('x'.repeat(2 ** 21))).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    await expect(a.actors.at('poor', { signal: AbortSignal.abort() }).charge()).rejects.toMatchObject({
      code: 'ERR_ABORTED',
    });
    expect(await get('poor')).toBeUndefined();
  });

  test('a call that is aborted after it has counted does not say that it was never sent', async () => {
    await using site = new Site();
    const address = await site.address(pooler);
    const { actors } = await site.app({ ...storage, url: urlOf(address) });
    const aborting = new AbortController();
    const held = address.holdAnswerTo('withdrawn');
    const call = actors.at('aborted', { ...patient, signal: aborting.signal }).note('withdrawn');
    const release = await held;
    await eventually(async () => expect((await get('aborted'))?.note).toBe('withdrawn'));
    aborting.abort();
    await expect(call).rejects.toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN' }).finally(release);
  });

  test('each call of a hot actor counts once, and a busy instance does not starve another', async () => {
    const results: number[] = [];
    let isOver = false;
    const busy = times(16, async () => {
      while (!isOver) results.push(await at('hot').charge());
    });
    for (let left = 20; left > 0; left--) results.push(await at('hot', b).charge());
    isOver = true;
    await busy;
    expect(ascending(results)).toEqual(upTo(results.length));
    expect((await get('hot'))?.owed).toBe(results.length);
  });

  test('instances that create the same actors in opposite orders create each once', async () => {
    await Promise.all([
      times(600, (n) => at(`many/${n}`).charge()),
      times(600, (n) => at(`many/${599 - n}`, b).charge()),
    ]);
    expect((await list('many/')).map(({ state }) => state.owed)).toEqual(Array(600).fill(2));
  });

  test('a list has the order of the ids, whatever they contain', async () => {
    const ids = ["'); DROP TABLE x; --", '\0', '\\x00', '"', 'é', '\uffff', '😀', 'z'.repeat(1_020)].map(
      (id) => `odd/${id}`,
    );
    await Promise.all([...ids, 'odd', 'odd0'].map((id) => a.actors.at(id, keyed(id.slice(0, 256))).note(id)));
    expect((await list('odd/')).map(({ id, state }) => [id, state.note])).toEqual(
      ids.sort().map((id) => [id, id]),
    );
  });

  test('more large actors than one statement holds can be used at once', async () => {
    await times(8, (n) => at(`large/${n}`).fill(900_000));
    expect(await times(8, (n) => b.actors.at(`large/${n}`, keyed('once')).charge())).toEqual(
      Array(8).fill(1),
    );
    expect(await times(8, async (n) => (await get(`large/${n}`))?.owed)).toEqual(Array(8).fill(1));
    expect((await list('large/')).map(({ state }) => String(state.note).length)).toEqual(
      Array(8).fill(900_000),
    );
  });

  test('a key gives the first result, even after a removal, and belongs to one call', async () => {
    expect(await times(20, (n) => either(n).at('keyed', keyed('one')).charge(3))).toEqual(Array(20).fill(3));
    await expect(b.actors.at('keyed', keyed('one')).charge(4)).rejects.toMatchObject({
      code: 'ERR_CONFLICT',
    });
    await at('keyed').close();
    expect(await b.actors.at('keyed', keyed('one')).charge(3)).toBe(3);
    expect(await get('keyed')).toBeUndefined();
    await expect(a.actors.at('keyed', keyed('two')).refuse()).rejects.toThrow('no credit');
    expect(await b.actors.at('keyed', keyed('two')).charge()).toBe(1);
  });

  test('a key counts once for an actor that is absent before and after', async () => {
    for (const key of upTo(10)) {
      const [one, other] = await times(2, (n) => either(n).at(`fleeting/${key}`, keyed('once')).close());
      expect(one).toBe(other);
    }
    expect(await list('fleeting/')).toEqual([]);
  });

  test('a timer runs once, never early, and before a later call or read', async () => {
    const reads = [get, (id: string) => at(id, b).look(), async (id: string) => (await list(id))[0]?.state];
    await times(30, async (n) => {
      const dueMs = await at(`timed/${n}/`).set('ring', 10 * n);
      await sleepUntil(dueMs);
      expect((await reads[n % 3]?.(`timed/${n}/`))?.rung).toEqual([
        expect.toSatisfy((ms: number) => ms >= dueMs),
      ]);
    });
    await at('gone/1').set('vanish', 0);
    expect(await list('gone/')).toEqual([]);
  });

  test('a timer runs by itself after it was moved either way, and not after it was cancelled', async () => {
    await Promise.all([
      at('sooner').set('picky', 3_600_000),
      at('later').set('picky', 1_000),
      at('never').set('ring', 1_000),
    ]);
    const [, dueMs] = await Promise.all([
      at('sooner', b).set('ring', 100),
      at('later', b).set('picky', 2_000),
      at('never', b).set('ring', null),
    ]);
    await eventually(() => expect(warnings()).toContain('the timer "picky" of the actor "later" failed'));
    const readAtMs = Date.now();
    expect(readAtMs).toBeGreaterThanOrEqual(dueMs);
    expect((await get('sooner'))?.rung).toEqual([expect.toSatisfy((ms: number) => ms < readAtMs)]);
    expect((await get('never'))?.rung).toEqual([]);
  });

  test('a timer that throws has no effect, and is retried before each call', async () => {
    await at('picky').set('picky', 0);
    expect((await get('picky'))?.rung).toEqual([]);
    await at('picky').charge();
    expect((await at('picky', b).look()).rung).toHaveLength(1);
  });

  test('a repeating timer catches up before a call', async () => {
    await at('behind').set('tick', -10_000);
    expect(await at('behind', b).charge()).toBe(2_501);
  });

  test('slow handlers count once beside quick rivals, and hold up no other actor', async () => {
    const calls = times(8, (n) =>
      either(n)
        .at('slow', patient)
        .work(n < 3 ? 250 : 0),
    );
    expect(await Promise.race([calls, at('bystander').charge()])).toBe(1);
    expect(ascending(await calls)).toEqual(upTo(8));
    expect(await times(2, (n) => either(n).at('slow', keyed('once')).work(150))).toEqual([9, 9]);
    await at('slow').set('slow', 0);
    expect(await get('slow')).toMatchObject({ owed: 9, rung: [expect.any(Number)] });
    expect(warnings()).toContain('the method "work" of the actor "slow" is slow');
  });

  test('an endless handler is interrupted, and its actor goes on', async () => {
    await expect(at('endless').hang()).rejects.toThrow('was interrupted');
    expect(await at('endless', b).charge()).toBe(1);
  });
});

describe.concurrent.each(homes)('changing instances on the %s', (home) => {
  test('the first default of a field counts, and old code leaves migrated actors to newer code', async () => {
    await using site = new Site();
    const storage = storageOf(home);
    const release = (name: string) => site.app<Carts>(storage, cartModule(name));
    const first = await release('first');
    await times(2, (n) => first.actors.at(`${n}`, patient).add());
    await first.cluster.stop();
    const priced = await release('priced');
    expect(await priced.actors.get('0', patient)).toEqual({ items: 1, price: 5 });
    await priced.cluster.stop();
    const old = await release('dearer');
    await old.actors.at('2', patient).add();
    expect(await times(3, async (n) => (await old.actors.get(`${n}`, patient))?.['price'])).toEqual([
      5, 5, 7,
    ]);

    const migrated = await release('migrated');
    expect(await migrated.actors.get('1', patient)).toEqual({ items: 1, cents: 500, reminders: 0 });
    await migrated.actors.at('0', patient).remind(1_000);
    await migrated.cluster.stop();
    await expect(old.actors.at('0', patient).add()).rejects.toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
    await expect(old.actors.get('0', patient)).rejects.toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
    await eventually(async () =>
      expect(JSON.stringify(await old.cluster.health())).toContain('to newer code'),
    );
    expect(await old.actors.at('1', patient).add()).toBe(2);
    const { actors } = await release('migrated');
    await eventually(async () =>
      expect(await actors.get('0', patient)).toEqual({ items: 1, cents: 500, reminders: 1 }),
    );
  });

  test('a rollback that creates an actor discards the default of a field', async () => {
    await using site = new Site();
    const storage = storageOf(home);
    for (const name of ['priced', 'first']) {
      const { actors, cluster } = await site.app<Carts>(storage, cartModule(name));
      await actors.at(name, patient).add();
      await cluster.stop();
    }
    const { actors } = await site.app<Carts>(storage, cartModule('dearer'));
    expect(await actors.get('first', patient)).toEqual({ items: 1, price: 7 });
  });

  test('a key expires, but not before its time', async () => {
    await using site = new Site();
    const { actors } = await site.app<Carts>(storageOf(home), cartModule('forgetful'));
    const beganAtMs = Date.now();
    await eventually(async () => expect(await actors.at('ada', keyed('once')).add()).toBe(2));
    expect(Date.now() - beganAtMs).toBeGreaterThanOrEqual(1_000);
  });

  test('a timer outlives its instance, and runs in one that has not opened the actors', async () => {
    await using site = new Site();
    const storage = storageOf(home);
    const first = await site.app(storage);
    await first.actors.at('ada', patient).set('picky', 3_000);
    await first.cluster.stop();
    await expect(first.actors.at('ada').charge()).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    const { warnings } = await site.start(storage);
    await eventually(() => expect(warnings.join()).toContain('the timer "picky" of the actor "ada" failed'));
  });

  test('the time never goes back between instances, and one wrong clock runs no timer and ends no key', async () => {
    await using site = new Site();
    const storage = storageOf(home);
    const file = join(server.folder, `skew-${home}`);
    const skew = (ms: number): void => {
      writeFileSync(`${file}.new`, `${ms}`);
      renameSync(`${file}.new`, file);
    };
    skew(1_000);
    const preload = fileURLToPath(new URL('./modules/skewed-clock.cjs', import.meta.url));
    const ahead = site.own(
      new Child(storage, accountModule, { NODE_OPTIONS: `--require "${preload}"`, QUORATE_SKEW_FILE: file }),
    );
    const [{ actors }] = await Promise.all([site.app(storage), ahead.ready]);
    await actors.at('ada', patient).set('ring', 3_600_000);
    await actors.at('bob', keyed('once')).charge();
    const shownMs = await ahead.ask<number>('call', 'ada', patient, 'time');
    expect(await actors.at('ada', patient).time()).toBeGreaterThanOrEqual(shownMs);

    skew(2 * 86_400_000);
    for (const [id, method] of [
      ['bob', 'time'],
      ['ada', 'charge'],
    ])
      await expect(ahead.ask('call', id, brief, method)).rejects.toMatchObject({
        code: expect.stringMatching(/NO_QUORUM|UNKNOWN/),
      });
    expect(await ahead.ask('call', 'bob', keyed('once'), 'charge')).toBe(1);
    expect(await ahead.ask('call', 'bob', keyed('twice'), 'charge')).toBe(2);
    skew(0);
    expect(await ahead.ask('call', 'bob', patient, 'time')).toBeLessThan(Date.now() + 3_000);
    expect((await actors.get('ada', patient))?.rung).toEqual([]);
  });
});
