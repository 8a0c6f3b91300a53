/** An app with an inbox, in this process, on one server of PostgreSQL for the whole test file. */
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EmbedOptions, embed } from '@quorate/web/embed';
import pg from 'pg';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { App } from '../../../../../test/install/app.ts';
import { linkQuorate } from '../../../../../test/install/embed/room-app.ts';
import { RealPostgres } from '../../../../storage/test/stores/postgres/real-postgres.ts';
import counter from './actors/counter.ts';
import echo from './actors/echo.ts';
import ledger from './actors/ledger.ts';
import order from './actors/order.ts';

export { eventually, patient } from '../../../../storage/test/stores/postgres/real-postgres.ts';

export let postgres: RealPostgres;
export let pool: pg.Pool;
export let folder: App;
let shops = 0;

export type Shop = Awaited<ReturnType<typeof openShop>>;
export type Later = Awaited<ReturnType<Shop['afterCommit']>>;

/** An app has the one package `quorate`. */
export function withPublicImports(code: string): string {
  return code.replaceAll('@quorate/cluster', 'quorate').replaceAll(/@quorate\/(web\/)?/g, 'quorate/');
}

export function addActors(app: App, edit = withPublicImports): void {
  const sources = join(import.meta.dirname, 'actors');
  for (const name of readdirSync(sources))
    app.write(`actors/${name}`, edit(readFileSync(join(sources, name), 'utf8')));
}

export function useShops(...settings: string[]): void {
  const former = process.cwd();
  beforeAll(async () => {
    folder = new App(realpathSync(mkdtempSync(join(tmpdir(), 'quorate-inbox-'))));
    folder.write('package.json', { type: 'module' });
    addActors(folder);
    linkQuorate(folder);
    process.chdir(folder.folder);
    postgres = await RealPostgres.start(...settings);
    pool = new pg.Pool({ connectionString: postgres.url }).on('error', () => undefined);
  });
  afterAll(async () => {
    await pool.end();
    await postgres.stop();
    process.chdir(former);
    rmSync(folder.folder, { recursive: true, force: true });
  });
}

/** By default it has a new prefix and a new inbox. */
export async function openShop(options: Partial<Pick<EmbedOptions, 'storage' | 'inbox'>> = {}) {
  const warnings: string[] = [];
  const ignore = (): void => undefined;
  const { inbox = { schema: `inbox_${++shops}` } } = options;
  const quorate = embed({
    actors: { ledger, counter },
    workflows: { order },
    tasks: { echo },
    jobs: { threads: false },
    storage: { postgres: { ...postgres.newPrefix(), actors: 'rows' } },
    startTimeoutMs: 60_000,
    log: { debug: ignore, info: ignore, error: ignore, warn: (_, line) => void warnings.push(String(line)) },
    ...options,
    inbox,
  });
  const close = () => quorate.close({ drainMs: 0 });
  onTestFinished(close);
  const app = await quorate.open();
  const schema: string = Object(inbox).schema ?? 'quorate_inbox';
  return {
    ...app,
    schema,
    warnings,
    close,
    /** Runs statements as the superuser, with `inbox.` standing for the schema. */
    sql: (...texts: string[]) =>
      postgres.sql(...texts.map((text) => text.replaceAll('inbox.', `"${schema}".`))),
    tokensOf: async (id: string) => (await app.actors.ledger.get(id, { timeoutMs: 60_000 }))?.tokens,
  };
}

/** A connection in a transaction, which ends with the test at the latest. */
export async function begin(
  url = postgres.url,
  how = 'BEGIN ISOLATION LEVEL READ COMMITTED',
): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: url }).on('error', () => undefined);
  onTestFinished(() => client.end());
  await client.connect();
  await client.query(how);
  return client;
}

export async function commit(shop: Shop, calls: (later: Later) => unknown): Promise<Later> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const later = await shop.afterCommit(client);
    await calls(later);
    await client.query('COMMIT');
    return later;
  } finally {
    client.release(true);
  }
}
