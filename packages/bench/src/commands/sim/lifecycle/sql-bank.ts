/**
 * Transfers in SQL transactions, and plain writes to the same rows. A transaction computes each new balance in the app, so
 * any write outside its turn loses money.
 */
import type { Cluster, GroupSource } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Database, type SqlTransaction } from '@quorate/sql';
import type { Write } from './ledger.ts';
import type { Run } from './run.ts';

const schema = `create table if not exists accounts (id primary key, balance) without rowid;
  create table if not exists transfers (id primary key, payer, amount) without rowid`;
const audit = `select (select amount from transfers where id = ?) amount, count(*) wrong from accounts a
  where balance <> (select total(iif(payer = a.id, -amount, amount)) from transfers)`;
const addToBalances = `insert into accounts select column1, iif(column1 = payer, -amount, amount)
  from (values (0), (1)), transfers where transfers.id = ? on conflict do update set balance = balance + excluded.balance`;
const randomAmount = '1 + abs(random() % 99)';
/** A plain write may wait behind several stalled rivals, so it gets the default deadline of a transaction. */
const patient = { timeoutMs: 30_000 };

export class SqlBank {
  readonly #run: Run;
  readonly #cluster: Cluster;
  readonly #db: Database;

  static async open(run: Run, cluster: Cluster): Promise<SqlBank> {
    const db = await Database.open(cluster, 'bank');
    if ((await db.query('select 1 from sqlite_schema')).length === 0)
      await db.exec(schema, { timeoutMs: 60_000 });
    return new SqlBank(run, cluster, db);
  }

  private constructor(run: Run, cluster: Cluster, db: Database) {
    this.#run = run;
    this.#cluster = cluster;
    this.#db = db;
  }

  async pay(write: Write): Promise<void> {
    const { noise } = this.#run;
    const { id, number } = write;
    const isPlain = noise.chance(0.4);
    // A rival that pauses only briefly keeps its turn, so that the plain write has to wait for its commit.
    if (noise.chance(0.4))
      await this.#stallRival(id, noise.chance(0.3) ? undefined : 2_000 + noise.below(3_000));
    else if (isPlain) await this.#stallRival(id, 200);
    write.result = await (isPlain
      ? this.#payPlainly(id, number % 2)
      : this.#db.transaction((tx) => transfer(tx, id, number % 2, randomAmount)));
  }

  async hasPaid({ id, result }: Write): Promise<boolean> {
    const [{ amount, wrong } = {}] = await this.#db.query(audit, [id]);
    if (wrong !== 0) throw new Error('the balances in SQL differ from the transfers');
    if (amount !== null && amount !== (result ?? amount))
      throw new Error(`${id} has stored another amount than it read`);
    return amount !== null;
  }

  async #payPlainly(id: string, payer: number): Promise<number> {
    const [inserted] = await this.#db.batch(
      [
        [`insert into transfers values (?, ?, ${randomAmount}) returning amount`, id, payer],
        [addToBalances, id],
      ],
      patient,
    );
    return Number(inserted?.rows[0]);
  }

  /** Resolves when another caller has paused or died just before its commit. Faults of processes rarely hit that moment. */
  async #stallRival(id: string, pauseMs: number | undefined): Promise<void> {
    const { clock, stopped } = this.#cluster;
    let resumed: Promise<void> | undefined;
    const openGroup = async (...given: Parameters<Cluster['openGroup']>) => {
      const group = await this.#cluster.openGroup(...given);
      const propose: typeof group.propose = (...call) =>
        Promise.resolve(resumed).then(() => group.propose(...call));
      return { propose, query: group.query.bind(group), followVersion: group.followVersion.bind(group) };
    };
    const rival = await Database.open({ clock, stopped, openGroup } as unknown as GroupSource, 'bank');
    await new Promise<void>((stalled) => {
      const ended = rival.transaction(async (tx) => {
        // A random amount would fail the commit even without the check of its turn.
        await transfer(tx, `rival of ${id}`, 0, '100');
        resumed = pauseMs === undefined ? new Promise(() => undefined) : pause(clock, pauseMs);
        stalled();
      });
      this.#run.background(
        ended.catch((error) => (error instanceof CodedError ? stalled() : Promise.reject(error))),
      );
    });
  }
}

async function transfer(tx: SqlTransaction, id: string, payer: number, amountSql: string): Promise<number> {
  const { rows } = await tx.run(`insert into transfers values (?, ?, ${amountSql}) returning amount`, [
    id,
    payer,
  ]);
  const amount = Number(rows[0]);
  const [from = 0, to = 0] = (
    await tx.run('select balance from accounts order by id <> ?', [payer])
  ).rows.map(Number);
  await tx.run('replace into accounts values (?1, ?2), (1 - ?1, ?3)', [payer, from - amount, to + amount]);
  return amount;
}
