/** The app in one process: it uses every service through the public API, and checks what it reads against the ledger. */
import { CodedError, hasCode } from '@quorate/core';
import { DurableActors, Files, Jobs, Kv, Locks } from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import { Auctions, auctionsOf } from './auctions.ts';
import { Bank } from './bank.ts';
import { Carts, cartsOf } from './carts.ts';
import { Catalog } from './catalog.ts';
import type { Write } from './ledger.ts';
import { ordersOf, taskOf } from './releases.ts';
import { brokenGuarantee, describeError, NotYet } from './run.ts';
import { SqlBank } from './sql-bank.ts';
import { type Services, type WriteKind, writeKinds } from './writes.ts';

type Kind = keyof typeof writeKinds;

/** Short leases let some faults outlast them, and keep a seed from waiting long for those of dead processes. */
const ttlMs = 3_000;
const pauseMsMax = 3_000;

export interface AppSettings {
  readonly release: number;
  /** Those of the catalog. They are deployed apart from `release`, whose upgrades cannot be rolled back. */
  readonly migrations: number;
  readonly shards: number;
  readonly lostAfterMs: number;
}

export class App {
  readonly services: Services;
  readonly #release: number;
  readonly #kinds: readonly Kind[];

  static async open(
    base: Pick<Services, 'run' | 'process' | 'cluster'>,
    { release, migrations, shards, lostAfterMs }: AppSettings,
  ): Promise<App> {
    const { run, cluster } = base;
    const kv = await Kv.open(cluster, { shards, lostAfterMs });
    const locks = await Locks.open(cluster, { ttlMs });
    const jobs = await Jobs.open(cluster, { concurrency: 1, ttlMs });
    const orders = await DurableActors.open(cluster, 'orders', ordersOf(release, run), {
      jobs,
      version: 1,
    });
    const bank = run.has('bank') ? await Bank.open(run, cluster, release) : undefined;
    const sqlBank = run.has('sqlBank') ? await SqlBank.open(run, cluster) : undefined;
    const catalog = run.has('catalog') ? await Catalog.open(run, cluster, migrations) : undefined;
    const openCarts = () => DurableActors.open(cluster, 'carts', cartsOf(run, taskOf(0)), { jobs });
    const carts = run.has('keyedCalls') ? new Carts({ ...base, kv, actors: await openCarts() }) : undefined;
    const openAuctions = () => DurableActors.open(cluster, 'auctions', auctionsOf(run));
    const auctions = run.has('auctions') ? new Auctions(run, base.process, await openAuctions()) : undefined;
    const files = cluster.isOnStore
      ? undefined
      : await Files.open(cluster, { blockBytes: 65_536, smallFileBytes: 1_024, lostAfterMs, ttlMs });
    return new App(
      { ...base, kv, locks, jobs, orders, bank, sqlBank, catalog, carts, auctions, files },
      release,
    );
  }

  private constructor(services: Services, release: number) {
    this.services = services;
    this.#release = release;
    this.#kinds = (Object.keys(writeKinds) as Kind[]).filter(
      (kind) =>
        (kind !== 'file' || services.files !== undefined) &&
        (kind !== 'transfer' || services.bank !== undefined) &&
        (kind !== 'sqlTransfer' || services.sqlBank !== undefined) &&
        (kind !== 'product' || services.catalog !== undefined) &&
        (kind !== 'keyedCall' || services.carts !== undefined) &&
        (kind !== 'auction' || services.auctions !== undefined) &&
        (kind !== 'command' || release > 0),
    );
  }

  /** Writes, and reads back the recent writes of all processes, until the process or its cluster ends. */
  serve(): void {
    const { run, process, cluster } = this.services;
    if (cluster.stopped.aborted) return;
    const { guarantee } = run;
    const recent = run.ledger.writes.slice(-20).filter((write) => this.#knows(write));
    const calls = [this.write(oneOf(run.noise, this.#kinds))];
    if (recent.length > 0) calls.push(this.#verify(oneOf(run.noise, recent)));
    for (const call of calls)
      run.background(
        call.catch((error: unknown) => {
          if (!process.isRunning) return;
          if (!(error instanceof CodedError)) throw error;
          if (guarantee !== undefined && guarantee === run.guarantee)
            throw brokenGuarantee(guarantee.when, error);
        }),
      );
    process.clock.after(run.noise.below(pauseMsMax), () => this.serve());
  }

  async writeEachKind(): Promise<void> {
    await all(this.#kinds.map((kind) => this.write(kind)));
  }

  /** Makes the fencing tokens grow by more than the start of an app does. */
  async useUpTokens(): Promise<void> {
    const { locks } = this.services;
    const takeOne = (at: number) =>
      locks.acquire(`lock-${at}`, { timeoutMs: 5_000 }).then((lock) => lock.release());
    await Promise.all(Array.from({ length: 100 }, (_, at) => takeOne(at)));
    await this.write('locked');
  }

  /** Reads back every write so far. */
  async audit(): Promise<void> {
    const { writes } = this.services.run.ledger;
    const unreadable = writes.find((write) => !this.#knows(write) && write.acknowledgedMs !== undefined);
    if (unreadable !== undefined) throw new Error(`${unreadable.id} was acknowledged, and then rolled back`);
    await all(writes.filter((write) => this.#knows(write)).map((write) => this.#verify(write)));
  }

  /** The jobs of a release that was rolled back rightly wait for a worker that has their task. */
  async requireFinished(write: Write): Promise<void> {
    const kind: WriteKind = writeKinds[write.kind as Kind];
    if (write.acknowledgedMs === undefined || write.release > this.#release) return;
    if ((await kind.isFinished?.(this.services, write)) === false) throw new NotYet(`${write.id} is pending`);
  }

  #knows({ kind }: Write): boolean {
    return this.#kinds.includes(kind as Kind);
  }

  async write(kind: Kind): Promise<void> {
    const { run, process } = this.services;
    const write = run.ledger.begin(kind, this.#release, run.nowMs);
    run.trace(`${process.name} begins ${write.id}`);
    try {
      await writeKinds[kind].make(this.services, write);
    } catch (error) {
      // These leases are too short to outlast every election, as `Locks.open` warns, or a slow line that a file fills.
      // The second attempt must succeed.
      const isDuringElection = run.nowMs < run.crashedAtMs + ttlMs;
      const mayBeLost = kind === 'locked' && (isDuringElection || run.world.routes.hasSlowLine);
      if (!mayBeLost || !hasCode(error, 'ERR_LEASE_EXPIRED')) throw error;
      const cause = isDuringElection ? 'in the election' : 'beside a slow line';
      run.tell(`  ${process.name} has lost its lease ${cause}, and acquires the lock again`);
      await writeKinds.locked.make(this.services, write);
    }
    run.ledger.acknowledge(write, run.nowMs);
    run.trace(`${write.id} is acknowledged`);
  }

  async #verify(write: Write): Promise<void> {
    const { id, kind, acknowledgedMs } = write;
    const isFound = await writeKinds[kind as Kind].find(this.services, write).catch((error: unknown) => {
      // An operator would act on this error, so it fails the seed even if a later read succeeds.
      throw hasCode(error, 'ERR_DATA_LOST') ? new Error(`reading ${id}: ${describeError(error)}`) : error;
    });
    if (isFound || acknowledgedMs === undefined) return;
    const when = `acknowledged at ${(acknowledgedMs / 1_000).toFixed(2)} s`;
    throw new Error(`${id}, ${when}, ${kind === 'expiring' ? 'has expired early or ' : ''}is lost`);
  }
}

/** Like `Promise.all`, but an error of the product does not hide a failed check. */
export async function all(calls: readonly Promise<unknown>[]): Promise<void> {
  const errors = (await Promise.allSettled(calls)).flatMap((one) => ('reason' in one ? [one.reason] : []));
  if (errors.length > 0) throw errors.find((error) => !(error instanceof CodedError)) ?? errors[0];
}
