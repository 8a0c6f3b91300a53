/** Draws calls, deploys, restores and moves, and compares the view with the actors after each of them. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { type Random, seededRandom } from '@quorate/core';
import type pg from 'pg';
import { expect } from 'vitest';
import { dumpOf } from '../dumps.ts';
import { open, patient, type RealPostgres, Site } from '../site.ts';
import { type Fields, type Instance, type Items, itemModule, type Release, Shop, soon } from './items.ts';

export const events = ['columns', 'migration', 'unit', 'no table', 'rollback', 'restore', 'move'] as const;
type Event = (typeof events)[number];

interface Stored {
  readonly fields: Fields;
  /** How many migrations it has had. */
  readonly applied: number;
}

interface Running {
  readonly items: Items;
  readonly release: Release;
}

const state = { name: '', cents: 1, isOpen: true, step: 0 };
const ids = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const countOf = ({ migrations = [] }: Release): number => migrations.length;
/** Each migration that doubles the cents gives their column another name. */
const unitOf = ({ migrations = [] }: Release, applied?: number): number =>
  migrations.slice(0, applied).filter(([step]) => step === 'double').length;

/** By id, the values that can be read. It is null if the view as a whole raises, or does not exist. All is from one moment. */
const reading = `CREATE FUNCTION pg_temp.cells(view text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE ids text[]; one text; name text; cell jsonb; cells jsonb; rows jsonb := '{}';
BEGIN
  EXECUTE format('SELECT ARRAY(SELECT id FROM %s)', view) INTO ids;
  BEGIN
    EXECUTE format($q$SELECT coalesce(jsonb_object_agg(id, to_jsonb(v) - 'id'), '{}') FROM %s v WHERE _problem IS NULL$q$, view) INTO rows;
  EXCEPTION WHEN object_not_in_prerequisite_state THEN NULL;
  END;
  FOREACH one IN ARRAY ids LOOP
    CONTINUE WHEN rows ? one;
    cells := '{}';
    FOR name IN SELECT attname FROM pg_attribute WHERE attrelid = view::regclass AND attnum > 1 LOOP
      BEGIN
        EXECUTE format('SELECT to_jsonb(%I) FROM %s WHERE id = $1', name, view) INTO cell USING one;
        cells := cells || jsonb_build_object(name, cell);
      EXCEPTION WHEN object_not_in_prerequisite_state OR undefined_column THEN NULL;
      END;
    END LOOP;
    rows := rows || jsonb_build_object(one, cells);
  END LOOP;
  RETURN rows;
EXCEPTION WHEN object_not_in_prerequisite_state OR undefined_table OR invalid_schema_name THEN RETURN NULL;
END $$`;

class Model {
  readonly #random: Random;
  readonly #shop: Shop;
  readonly #session: pg.Client;
  readonly #log: string[] = [];
  #actors = new Map<string, Stored>();
  /** It has all migrations that any release has had. */
  #latest: Release = { state };
  #running!: Instance & Running;
  #steps = 0;

  constructor(seed: number, shop: Shop, session: pg.Client) {
    this.#random = seededRandom(seed);
    this.#shop = shop;
    this.#session = session;
  }

  async run(planned: readonly Event[]): Promise<void> {
    this.#running = await this.#start(this.#drawRelease());
    await this.#settle();
    await this.#calls([this.#running]);
    const left = [...planned];
    while (left.length > 0) {
      const [event] = left.splice(this.#random.below(left.length), 1) as [Event];
      this.#log.push(event);
      if (event === 'restore') await this.#restore();
      else if (event === 'move') await this.#move();
      else if (event === 'rollback') await this.#rollBack();
      else await this.#deploy(event);
      await this.#settle();
    }
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  #drawRelease(step?: 'nothing' | 'double'): Release {
    const migrations = [...(this.#latest.migrations ?? []), ...(step ? [[step, 'cents'] as const] : [])];
    const type = this.#pick(['integer', 'integer', 'numeric']);
    const table = {
      cents: { type, as: `cents${unitOf({ state, migrations })}` },
      ...(this.#random.chance(0.6) && { name: 'text' }),
      ...(this.#random.chance(0.6) && { isOpen: 'boolean' }),
      ...(!this.#latest.table?.['step'] && { step: 'bigint' }),
    };
    this.#latest = { state, migrations, table };
    return this.#latest;
  }

  async #start(release: Release): Promise<Instance & Running> {
    this.#log.push(`start ${JSON.stringify(release)}`);
    return { ...(await this.#shop.start(release)), release };
  }

  /** Both releases serve calls for a while. */
  async #replace(release: Release): Promise<void> {
    const former = this.#running;
    const [next] = await Promise.all([this.#start(release), this.#calls([former])]);
    await this.#calls([former, next]);
    await former[Symbol.asyncDispose]();
    this.#running = next;
  }

  async #deploy(event: Event): Promise<void> {
    if (event === 'no table') {
      await this.#replace({ ...this.#latest, table: undefined });
      await this.#calls([this.#running]);
    }
    const step = event === 'migration' ? 'nothing' : event === 'unit' ? 'double' : undefined;
    await this.#replace(this.#drawRelease(step));
  }

  async #rollBack(): Promise<void> {
    const former = this.#running;
    const canary = await this.#start(this.#drawRelease(this.#pick([undefined, 'double'] as const)));
    await this.#calls([former, canary]);
    await canary[Symbol.asyncDispose]();
    await this.#calls([former]);
  }

  async #restore(): Promise<void> {
    const { server, views, postgres } = this.#shop;
    const [restore, dumped] = [await dumpOf(server, postgres.schema as string), new Map(this.#actors)];
    await this.#calls([this.#running]);
    await this.#running[Symbol.asyncDispose]();
    await server.sql(`DROP SCHEMA ${views} CASCADE`);
    await restore('--clean', '--single-transaction');
    this.#actors = dumped;
    this.#running = await this.#start(this.#running.release);
  }

  /** To a directory, where no code keeps the table, and from there into another prefix. */
  async #move(): Promise<void> {
    const shop = this.#shop;
    const { release } = this.#running;
    const folderOf = (name: string): string =>
      join(shop.server.folder, `${shop.views}-${this.#steps}-${name}`);
    const [out, back, storage] = [folderOf('out'), folderOf('back'), { directory: folderOf('data') }];
    await this.#running[Symbol.asyncDispose]();
    await Cluster.backup(out, { postgres: shop.postgres, close: true });
    expect(await shop.read('SELECT count(*) FROM $VIEW')).toMatch(/closed or replaced/);
    await Cluster.restore(out, storage);
    {
      const account = itemModule(release);
      await using cluster = await Cluster.start({ storage, stateMachines: { account } });
      await using items = await open<Items>(cluster, account);
      await this.#calls([{ items, release }]);
      await cluster.backup(back, patient);
    }
    shop.postgres = { ...shop.postgres, prefix: `${shop.postgres.prefix}-moved` };
    await Cluster.restore(back, { postgres: shop.postgres });
    await shop.adopt(release);
    await this.#check();
    this.#running = await this.#start(release);
  }

  async #calls(instances: readonly Running[]): Promise<void> {
    for (let left = 5; left > 0; left--) {
      const { items, release } = this.#pick(instances);
      const usable = ids.filter((id) => (this.#actors.get(id)?.applied ?? 0) <= countOf(release));
      if (usable.length === 0) continue;
      const chosen = [...new Set([this.#pick(usable), this.#pick([...usable, ...usable])])];
      if (this.#random.chance(0.6)) chosen.length = 1;
      const changes = chosen.map(() => (this.#random.chance(0.2) ? null : this.#drawFields()));
      this.#log.push(
        `${countOf(release)} ${Object.keys(release.table ?? {})}: ${JSON.stringify([chosen, changes])}`,
      );
      const [[id = ''], [change]] = [chosen, changes];
      if (chosen.length > 1) await items.transact(chosen, patient).setAll(changes);
      else await (change ? items.at(id, patient).set(change) : items.at(id, patient).remove());
      for (const [at, one] of chosen.entries()) {
        const fields = { ...this.#fieldsOf(one, unitOf(release)), ...changes[at] };
        if (changes[at]) this.#actors.set(one, { fields, applied: countOf(release) });
        else this.#actors.delete(one);
      }
      await this.#check();
    }
  }

  #drawFields(): Fields {
    return {
      step: ++this.#steps,
      ...(this.#random.chance(0.7) && { cents: 1 + this.#random.below(1_000) }),
      ...(this.#random.chance(0.5) && { name: this.#pick(['tea', 'coffee', null]) }),
      ...(this.#random.chance(0.5) && { isOpen: this.#random.chance(0.5) }),
    };
  }

  /** What code with this unit reads. The cents are NaN if the actor is beyond it. */
  #fieldsOf(id: string, unit: number): Fields {
    const stored = this.#actors.get(id);
    if (stored === undefined) return state;
    const doublings = unit - unitOf(this.#latest, stored.applied);
    const cents = doublings < 0 ? Number.NaN : (stored.fields['cents'] as number) * 2 ** doublings;
    return { ...stored.fields, cents };
  }

  async #check(): Promise<Record<string, Fields> | null> {
    const { rows } = await this.#session.query('SELECT pg_temp.cells($1) AS cells', [this.#shop.view]);
    const shown: Record<string, Fields> | null = rows[0].cells;
    if (shown === null) return null;
    const history = this.#log.join('\n');
    expect(Object.keys(shown).sort(), `the view has other rows after:\n${history}\n`).toEqual(
      [...this.#actors.keys()].sort(),
    );
    for (const [id, { _problem, ...cells }] of Object.entries(shown))
      for (const [name, value] of Object.entries(cells)) {
        const [, field = '', unit] = /^(\D+)(\d*)$/.exec(name) ?? [];
        const expected = this.#fieldsOf(id, Number(unit))[field];
        expect(value, `the view has another ${name} of ${id} after:\n${history}\n`).toBe(expected);
      }
    return shown;
  }

  /** In the end, SQL reads all columns of the code, for each actor that the code can read. */
  async #settle(): Promise<void> {
    const { release } = this.#running;
    const columns = Object.keys(release.table ?? {}).map((field) =>
      field === 'cents' ? field + unitOf(release) : field,
    );
    const readable = [...this.#actors].filter(([, { applied }]) => applied <= countOf(release));
    const expected = `${['_problem', ...columns].sort()} null`;
    for (
      const startMs = Date.now();
      ;
      await new Promise((resolve) => setTimeout(resolve, 4 * soon.interval))
    ) {
      const shown = await this.#check();
      const textOf = (cells: Fields = {}): string => `${Object.keys(cells).sort()} ${cells['_problem']}`;
      if (shown !== null && readable.every(([id]) => textOf(shown[id]) === expected)) return;
      expect(Date.now() - startMs, `${JSON.stringify(shown)} after:\n${this.#log.join('\n')}\n`).toBeLessThan(
        soon.timeout,
      );
    }
  }
}

/** @param schema has the routines to test, or is new */
export async function runModel(
  server: RealPostgres,
  schema: string,
  seed: number,
  planned: readonly Event[] = events,
) {
  await using site = new Site();
  const session = await site.session(server);
  await session.query(reading);
  await new Model(seed, new Shop(site, server, schema, { schema }), session).run(planned);
}
