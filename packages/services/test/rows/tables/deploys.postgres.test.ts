/** Tables while releases of the app, and of Quorate, come and go. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { schemaScriptFor } from '@quorate/cluster/store/format/schema-script';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildRelease, previous, withoutHistory } from '../../../../cli/test/network/previous-release.ts';
import { Child } from '../child.ts';
import { installForRole, patient, type RealPostgres, Site, times } from '../site.ts';
import { itemModule, plain, polled, priced, type Release, Shop } from './items.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('max_connections=100', 'fsync=off');
  await server.sql('CREATE ROLE analyst');
});
afterAll(() => shared[Symbol.asyncDispose]());

const doubled: Release = { ...priced, migrations: [['double', 'cents']] };

describe.concurrent('a table', { timeout: 180_000 }, () => {
  test('appears whole when its scan has ended, whose progress is shown', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'scan', { schema: 'scan' });
    const old = await shop.start(plain);
    await times(600, (at) => old.set(`i${1_000 + at}`, { cents: 1 }));
    // The entries are too many for an index that is not built concurrently, and the scan repeats its first batch.
    await server.sql(
      "INSERT INTO scan.actor_entries SELECT n, 999, '', repeat('x', 999)::bytea FROM generate_series(1, 1500) n",
    );
    await server.sql(`CREATE FUNCTION public.hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.3); RETURN old; END $$;
      CREATE TRIGGER hold BEFORE UPDATE ON scan.actor_entries FOR EACH ROW WHEN (old.key <> '') EXECUTE FUNCTION public.hold()`);
    const app = await shop.start(priced);
    await polled(app.problems).toMatch(/builds the table of the actors "account".*512 actors so far/);
    expect(await app.cluster.prometheus(patient)).toContain(
      'actor_table_scan_actors{definition="account"} 0',
    );
    expect(await shop.read('SELECT count(*) FROM $VIEW')).toMatch(/does not exist/);
    await server.sql('DROP TRIGGER hold ON scan.actor_entries');
    await shop.until('SELECT count(*), sum(cents) FROM $VIEW', '600|600');
    await shop.until(
      "SELECT indisvalid FROM pg_index WHERE indexrelid = 'scan.actor_entries_tables'::regclass",
      't',
    );
  });

  test('keeps its grants through a change of columns, and what another view needs raises', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'columns');
    const old = await shop.start(priced);
    await old.set('a', { name: 'tea', cents: 5 });
    await shop.until('SELECT cents FROM $VIEW', '5');
    await shop.read(`GRANT USAGE ON SCHEMA ${shop.views} TO analyst; GRANT SELECT (id, name, cents) ON $VIEW TO analyst;
      CREATE VIEW names AS SELECT name FROM $VIEW`);
    const app = await shop.start({ ...plain, table: { cents: 'numeric', notes: 'text' } });
    await polled(app.problems).toMatch(/keeps the former columns name, cents, which raise/);
    expect(await shop.read('TABLE names')).toMatch(/lacks the column name/);
    await shop.read('DROP VIEW names');
    await shop.untilColumns('id cents notes _problem');
    expect(await shop.read('SELECT id, cents, pg_typeof(cents) FROM $VIEW', 'SET ROLE analyst')).toBe(
      'a|5|numeric',
    );
    expect(await shop.read('SELECT notes FROM $VIEW', 'SET ROLE analyst')).toMatch(/permission denied/);

    // The older release has asked for its columns all the time, and gets them only now.
    await app[Symbol.asyncDispose]();
    await shop.untilColumns('id name cents _problem');
  });

  test('fails a migration that changes a column, and never mixes units under one name', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'units');
    {
      await using app = await shop.start(priced);
      await Promise.all([app.set('a', { cents: 1 }), app.set('b', { cents: 10 }), app.set('zero', {})]);
      await shop.until('SELECT sum(cents) FROM $VIEW', '11');
    }
    {
      await using app = await shop.start(doubled);
      await expect(app.set('a', { name: 'tea' })).rejects.toThrow(
        /migrations\[0\] failed .* changes the column cents.*as: 'NAME'/,
      );
      await expect(app.items.get('a', patient)).rejects.toThrow(/changes the column cents/);
      await app.set('zero', { name: 'tea' });
      expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toBe('11');
    }
    const later: Release = {
      ...priced,
      migrations: [
        ['double', 'cents'],
        ['nothing', 'cents'],
      ],
    };
    {
      await using app = await shop.start({ ...later, table: undefined });
      await app.set('a', { name: 'tea' });
      await polled(() => shop.read("SELECT cents FROM $VIEW WHERE id = 'b'")).toMatch(
        /lacks the column cents of the actor "b"/,
      );
    }
    const app = await shop.start(later);
    await polled(() =>
      shop.read('SELECT sum(cents) FROM $VIEW').then((sum) => sum.replace(/^error.*/, '')),
    ).toMatch(/./);
    expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toBe('22');
    await app.set('b', { name: 'tea' });
  });

  test('raises beside code that has deleted it and added a migration, until that is rolled back', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'deleted', { schema: 'deleted' });
    const cents = () => shop.read('SELECT cents FROM $VIEW');
    const old = await shop.start(priced);
    await old.set('a', { cents: 1 });
    await polled(cents).toBe('1');
    {
      // The withdrawal is slow, so an `open` that did not wait for it would be noticed.
      await server.sql(`CREATE FUNCTION deleted.delay() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.5); RETURN new; END $$;
        CREATE TRIGGER delay AFTER UPDATE ON deleted.actor_defaults FOR EACH ROW EXECUTE FUNCTION deleted.delay()`);
      await using app = await shop.start({ ...doubled, table: undefined });
      expect(await cents()).toMatch(/lacks the column cents/);
      await server.sql('DROP FUNCTION deleted.delay CASCADE');
      expect(await app.items.get('a', patient)).toMatchObject({ cents: 2 });
      // The older release asks for its columns, and the newer one objects.
      await server.sql(`CREATE TABLE deleted.heads (value bytea); GRANT INSERT ON deleted.heads TO shop;
        CREATE FUNCTION deleted.note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO deleted.heads VALUES (new.value); RETURN new; END $$;
        CREATE TRIGGER note AFTER UPDATE ON deleted.actor_entries FOR EACH ROW EXECUTE FUNCTION deleted.note()`);
      await shop.until(
        "SELECT count(*) > 0 FROM deleted.heads WHERE position('challengedAtMs\\000'::bytea IN value) > 0",
        't',
      );
      expect(await cents()).toMatch(/lacks the column cents/);
    }
    await polled(cents).toBe('1');
  });

  test('follows the writes of the previous release, and waits for its own routines', async ({ skip }) => {
    const release = await buildRelease(previous);
    if (release === undefined) return skip(withoutHistory);
    await using site = new Site();
    const shop = new Shop(site, server, 'previous', { schema: 'previous' });
    const command = [`${release}/packages/cli/bin/quorate.js`, 'schema', 'previous'];
    await installForRole(server, 'previous', (await promisify(execFile)(process.execPath, command)).stdout);
    const folder = join(server.folder, 'previous');
    mkdirSync(folder);
    cpSync(join(import.meta.dirname, 'item.mjs'), join(folder, 'item.mjs'));
    symlinkSync(join(release, 'packages/services/test/rows/modules'), join(folder, 'modules'));
    symlinkSync(join(release, 'node_modules'), join(folder, 'node_modules'));
    const [root, { viewSchema: _, ...postgres }] = [pathToFileURL(`${folder}/`), shop.postgres];
    const module = new URL(`item.mjs${itemModule({ ...plain, isPrevious: true }).search}`, root);
    const old = site.own(new Child(postgres, module, {}, root));
    await old.ready;
    await old.ask('call', 'a', patient, 'set', { cents: 1 });

    const app = await shop.start(priced);
    await app.set('b', { cents: 10 });
    expect(await app.problems()).toMatch(/routines are those of an earlier release/);
    expect(await server.sql('SELECT count(*) FROM previous.actor_entries WHERE key > $$$$')).toBe('0');
    await server.sql(await schemaScriptFor('previous', { views: shop.views }), shop.grants);
    await shop.until('SELECT sum(cents) FROM $VIEW', '11');

    await old.ask('call', 'c', patient, 'set', { cents: 100 });
    await old.ask('call', 'b', patient, 'remove');
    expect(await shop.read('SELECT id FROM $VIEW ORDER BY id')).toBe('a\nc');
    await shop.until('SELECT sum(cents) FROM $VIEW', '101');
    await app[Symbol.asyncDispose]();
    await old.ask('call', 'a', patient, 'set', { cents: 2 });
    expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toMatch(
      /lacks the column cents of the actor "a"/,
    );
    expect(await shop.read("SELECT cents FROM $VIEW WHERE id = 'c'")).toBe('100');
  });

  test('of revision 5 opens without a scan', async () => {
    await using site = new Site();
    const own = await site.server('fsync=off');
    const shop = new Shop(site, own, 'app');
    await installForRole(own, 'quorate', await schemaScriptFor('quorate', { views: shop.views }));
    await own.sql(shop.grants);
    await own.sql(readFileSync(join(import.meta.dirname, 'table.sql'), 'utf8'));
    const records = () => own.sql("SELECT value FROM quorate.actor_entries WHERE key > '\\x01' ORDER BY key");
    const stored = await records();
    const app = await shop.start(doubled);
    await shop.until(
      'SELECT id, name, _problem FROM $VIEW ORDER BY id',
      'a|thé|\nb||\nmisfit||cents does not fit its integer column',
    );
    expect(await shop.read('SELECT sum(cents) FROM $VIEW WHERE _problem IS NULL')).toBe('7');
    expect(await records()).toBe(stored);
    await app.set('misfit', { cents: 1 });
    expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toBe('8');
  });
});
