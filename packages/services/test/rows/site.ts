/** Servers, addresses and instances that end together. Tests that each have their own can wait side by side. */
import { Cluster, type ClusterOptions, type PostgresOptions } from '@quorate/cluster';
import { schemaScriptFor } from '@quorate/cluster/store/format/schema-script';
import { type DurableActorDefinition, DurableActors } from '@quorate/services';
import pg from 'pg';
import { type Address, openAddress } from '../../../storage/test/stores/postgres/address.ts';
import { patient, RealPostgres, urlOf } from '../../../storage/test/stores/postgres/real-postgres.ts';
import type account from './modules/account.mjs';

export {
  eventually,
  patient,
  RealPostgres,
  urlOf,
} from '../../../storage/test/stores/postgres/real-postgres.ts';

export const brief = { timeoutMs: 1_500 };
export const accountModule = new URL('./modules/account.mjs', import.meta.url);
export const cartModule = (release: string): URL => new URL(`./modules/cart.mjs?${release}`, import.meta.url);

type Target = { readonly port: number };
type Accounts =
  typeof account extends DurableActorDefinition<infer State, infer Methods>
    ? DurableActors<State, Methods>
    : never;
export type Carts = DurableActors<
  Record<string, number>,
  { add(actor: unknown): number; remind(actor: unknown, inMs: number): void }
>;

export interface App<Actors = Accounts> {
  readonly cluster: Cluster;
  readonly actors: Actors;
  readonly warnings: readonly string[];
}

export function onRows(target: Target, more: object = {}): PostgresOptions {
  return { url: urlOf(target), actors: 'rows', ...more };
}

export function times<Result>(count: number, work: (at: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, at) => work(at)));
}

/** Waits until a query of the superuser answers true. */
export async function until(server: RealPostgres, condition: string): Promise<void> {
  const waiting = `DO $until$ BEGIN WHILE (SELECT ${condition}) IS NOT TRUE LOOP COMMIT; PERFORM pg_sleep(0.1); END LOOP; END $until$`;
  await server.sql(`SET statement_timeout = ${patient.timeoutMs}`, waiting).catch((cause: unknown) => {
    throw new Error(`still not true: ${condition}`, { cause });
  });
}

/** Follows `quorate help schema`, so the app's role owns nothing in the schema. */
export async function installForRole(
  server: RealPostgres,
  schema = 'quorate',
  script?: string,
): Promise<void> {
  await server.sql(
    script ?? (await schemaScriptFor(schema)),
    `GRANT USAGE ON SCHEMA ${schema} TO shop; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA ${schema} TO shop`,
  );
}

export async function makeSynchronous(primary: RealPostgres): Promise<void> {
  await primary.set('synchronous_standby_names', '*');
  await until(primary, "bool_or(sync_state = 'sync') FROM pg_stat_replication");
}

export async function breaksIn(server: RealPostgres, schema = 'quorate'): Promise<number> {
  return Number(
    await server.sql(`SELECT sum(jsonb_array_length(standing->'breaks')) FROM ${schema}.prefixes`),
  );
}

export class Site implements AsyncDisposable {
  readonly #endings: (() => unknown)[] = [];

  own<Thing extends AsyncDisposable>(thing: Thing): Thing {
    this.#endings.push(() => thing[Symbol.asyncDispose]());
    return thing;
  }

  async server(...settings: string[]): Promise<RealPostgres> {
    return this.own(await RealPostgres.start(...settings));
  }

  async address(target: Target, delayMs = 0): Promise<Address> {
    const address = await openAddress(target, delayMs);
    this.#endings.push(() => address[Symbol.dispose]());
    return address;
  }

  async session(target: Target): Promise<pg.Client> {
    const client = new pg.Client(urlOf(target));
    this.#endings.push(() => client.end());
    await client.connect();
    return client;
  }

  async start(postgres: PostgresOptions, module = accountModule, more: Partial<ClusterOptions> = {}) {
    const warnings: string[] = [];
    const note = (_: unknown, message: string): void => void warnings.push(message);
    const log = { debug: () => undefined, info: () => undefined, warn: note, error: note };
    const options = {
      storage: { postgres },
      stateMachines: { account: module },
      log,
      startTimeoutMs: patient.timeoutMs,
    };
    return { cluster: this.own(await Cluster.start({ ...options, ...more })), warnings };
  }

  async app<Actors = Accounts>(
    postgres: PostgresOptions,
    module = accountModule,
    more: Partial<ClusterOptions> = {},
  ): Promise<App<Actors>> {
    const started = await this.start(postgres, module, more);
    return { ...started, actors: await open<Actors>(started.cluster, module) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const end of this.#endings.splice(0).reverse()) await end();
  }
}

export async function open<Actors = Accounts>(
  cluster: Cluster,
  module = accountModule,
  limits = patient,
  name = 'account',
): Promise<Actors> {
  const loaded = await import(module.href);
  return (await DurableActors.open(
    cluster,
    name,
    loaded.definitionAt?.(module) ?? loaded.default,
    limits,
  )) as Actors;
}
