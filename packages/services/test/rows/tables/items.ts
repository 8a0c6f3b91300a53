/** Instances with a release of `item.mjs`, and the SQL that reads their view. */
import type { Cluster } from '@quorate/cluster';
import type { DurableActors } from '@quorate/services';
import { expect, vi } from 'vitest';
import { onRows, open, patient, type RealPostgres, type Site } from '../site.ts';

export type Fields = Record<string, unknown>;

export interface Release {
  readonly state: Fields;
  readonly table?: Fields | undefined;
  readonly indexes?: Readonly<Record<string, readonly string[]>>;
  readonly migrations?: readonly (readonly [step: 'nothing' | 'double' | 'round', field: string])[];
  /** Whether the previous release of Quorate runs it. */
  readonly isPrevious?: boolean;
}

export type Items = DurableActors<
  Fields,
  {
    set(actor: unknown, fields: Fields): void;
    unset(actor: unknown, field: string): void;
    setLater(actor: unknown): void;
    remove(actor: unknown): void;
  },
  unknown,
  unknown,
  { setAll(actors: unknown, fields: readonly (Fields | null)[]): void }
>;

export interface Instance extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly items: Items;
  readonly warnings: readonly string[];
  set(id: string, fields: Fields): Promise<void>;
  /** Those of the health, in one text. */
  problems(): Promise<string>;
}

export const plain: Release = { state: { name: '', cents: 0, notes: '' } };
export const priced: Release = { ...plain, table: { name: 'text', cents: 'integer' } };

export function itemModule(release: Release): URL {
  return new URL(`./item.mjs?${encodeURIComponent(JSON.stringify(release))}`, import.meta.url);
}

export const soon = { timeout: patient.timeoutMs, interval: 50 };

/** Like `expect.poll`, which tests that run side by side cannot share. */
export function polled<Value>(read: () => Value | Promise<Value>) {
  const until = (check: (value: Value) => void) => vi.waitFor(async () => check(await read()), soon);
  return {
    toBe: (expected: Value) => until((value) => expect(value).toBe(expected)),
    toMatch: (pattern: RegExp) => until((value) => expect(value).toMatch(pattern)),
    toBeGreaterThan: (bound: number) => until((value) => expect(value).toBeGreaterThan(bound)),
  };
}

/** One prefix of a server that tests share, with its own schema of views. */
export class Shop {
  readonly site: Site;
  readonly server: RealPostgres;
  readonly views: string;
  /** The definition has the name `account`. */
  readonly view: string;
  postgres: ReturnType<typeof onRows>;

  constructor(site: Site, server: RealPostgres, name: string, more: object = {}) {
    this.site = site;
    this.server = server;
    this.views = `${name}_views`;
    this.view = `${this.views}.account`;
    this.postgres = onRows(server, { prefix: `/${name}`, viewSchema: this.views, ...more });
  }

  /** What `quorate help schema` lists for the views. */
  get grants(): string {
    return `GRANT USAGE ON SCHEMA ${this.views} TO shop; GRANT SELECT, INSERT ON ${this.views}._owner TO shop;
      GRANT EXECUTE ON FUNCTION ${this.views}.keep_view_1 TO shop`;
  }

  async start(release: Release, more: object = {}): Promise<Instance> {
    const app = await this.site.app<Items>({ ...this.postgres, ...more }, itemModule(release));
    const { cluster, actors: items, warnings } = app;
    return {
      cluster,
      items,
      warnings,
      set: (id, fields) => items.at(id, patient).set(fields),
      problems: async () => (await cluster.health(patient)).problems.join('\n'),
      async [Symbol.asyncDispose]() {
        await items.close();
        await cluster.stop();
      },
    };
  }

  /** Runs the statement with which `open` refuses the views of another prefix. */
  async adopt(release: Release): Promise<void> {
    const module = itemModule(release);
    const { cluster } = await this.site.start(this.postgres, module);
    const refusal = await open(cluster, module).catch((error: Error) => error);
    expect(refusal).toMatchObject({ code: 'ERR_FOREIGN_DATA' });
    await cluster.stop();
    await this.server.sql(/run: (.*)/.exec((refusal as Error).message)?.[1] ?? '');
  }

  /** As the superuser. `$VIEW` stands for the view, and an error is returned as its message. */
  read(text: string, ...before: string[]): Promise<string> {
    return this.server
      .sql(...[...before, text].map((one) => one.replaceAll('$VIEW', this.view)))
      .catch((error: Error) => `error: ${error.message}`);
  }

  async until(text: string, expected: string): Promise<void> {
    await polled(() => this.read(text)).toBe(expected);
  }

  untilColumns(expected: string): Promise<void> {
    return this.until(
      "SELECT string_agg(attname, ' ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = '$VIEW'::regclass AND attnum > 0",
      expected,
    );
  }
}
