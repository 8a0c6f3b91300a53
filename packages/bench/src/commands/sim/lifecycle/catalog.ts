/**
 * Products in actors without `version`, whose fields change with each migration. Each release can compute the one state
 * that a product may have for it, whichever releases have used that product before.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '@quorate/cluster';
import { hasCode, messageOf } from '@quorate/core';
import { type DurableActorDefinition, DurableActors, defineDurableActor } from '@quorate/services';
import type { Write } from './ledger.ts';
import type { Run } from './run.ts';

interface Product {
  [field: `price${number}` | `fee${number}`]: number;
  published: number;
  /** Only the actor `index` has any. */
  products: string[];
}

type Methods = {
  create(actor: never, price: number, delayMs: number | undefined): void;
  add(actor: never, product: string): void;
  touch(actor: never): void;
};
type Definition = DurableActorDefinition<Product, Methods>;

/** Every product sends this actor a message. */
export const index = 'index';

const feeAfter = (migrations: number): number => migrations + 1;
const priceAfter = (migrations: number, first: number): number =>
  migrations === 0 ? first : 10 * priceAfter(migrations - 1, first) + feeAfter(migrations - 1);
/** Products without a timer are dormant, because reads store nothing. */
const delayOf = ({ number }: Write): number | undefined =>
  [undefined, 500, 3_000, undefined, 6_000][number % 5];

/** The fee is only ever a default, so an actor that has slept through a release never stored it. */
function migrationAt(at: number): (state: Product) => void {
  return (state) => {
    state[`price${at + 1}`] = 10 * Number(state[`price${at}`]) + Number(state[`fee${at}`]);
    delete state[`price${at}`];
    delete state[`fee${at}`];
  };
}

function initialStateOf(migrations: number): Product {
  const state: Product = { published: 0, products: [] };
  state[`price${migrations}`] = 0;
  state[`fee${migrations}`] = feeAfter(migrations);
  return state;
}

export function productsOf(migrations: number, { outage, migrated, workTime }: Run): Definition {
  const noteUse = (id: string) => {
    if (migrations > 0) migrated.add(id);
    workTime.spendInHandler();
  };
  return defineDurableActor({
    state: initialStateOf(migrations),
    migrations: Array.from({ length: migrations }, (_, at) => migrationAt(at)),
    timers: {
      publish({ id, state }) {
        noteUse(id);
        state.published += 1;
        outage.mayFail(`the timer of ${id}`);
      },
    },
    methods: {
      create({ id, state, nowMs, send, setTimer }, price: number, delayMs: number | undefined) {
        noteUse(id);
        state[`price${migrations}`] = priceAfter(migrations, price);
        if (delayMs !== undefined) setTimer('publish', nowMs + delayMs);
        send<Definition>('catalog', index).add(id);
      },
      add({ id, state }, product: string) {
        noteUse(id);
        state.products.push(product);
        outage.mayFail(`the message of ${product}`);
      },
      touch: ({ id }) => noteUse(id),
    },
  });
}

export class Catalog {
  readonly #run: Run;
  readonly #migrations: number;
  readonly #actors: DurableActors<Product, Methods>;

  static async open(run: Run, cluster: Cluster, migrations: number): Promise<Catalog> {
    const actors = await DurableActors.open(cluster, 'catalog', productsOf(migrations, run));
    return new Catalog(run, migrations, actors);
  }

  private constructor(run: Run, migrations: number, actors: DurableActors<Product, Methods>) {
    this.#run = run;
    this.#migrations = migrations;
    this.#actors = actors;
  }

  create(write: Write): Promise<void> {
    return this.#use(write.id, () => this.#actors.at(write.id).create(write.number, delayOf(write)));
  }

  touch(id: string): Promise<void> {
    return this.#use(id, () => this.#actors.at(id).touch());
  }

  async has(write: Write): Promise<boolean> {
    return (await this.#read(write)) !== undefined;
  }

  /** A read comes after the due timers of its actor. Only a handler that has failed may make one of them wait. */
  async requirePublished(write: Write, dueByMs: number): Promise<void> {
    const { id, acknowledgedMs } = write;
    const delayMs = delayOf(write);
    if (acknowledgedMs === undefined || delayMs === undefined || acknowledgedMs + delayMs > dueByMs) return;
    if ((await this.#read(write))?.published === 0 && !this.#run.outage.mayHaveFailed(`the timer of ${id}`))
      throw new Error(`the timer of ${id} is overdue, although its handler has never failed`);
  }

  async isIndexed({ id }: Write): Promise<boolean> {
    const { products = [] } = (await this.#use(index, () => this.#actors.get(index))) ?? {};
    if (new Set(products).size < products.length) throw new Error('the index has a product twice');
    return products.includes(id);
  }

  async isFinished(write: Write): Promise<boolean> {
    // Without a call, a timer that has failed would wait for a minute.
    if (this.#run.outage.mayHaveFailed(`the timer of ${write.id}`)) await this.touch(write.id);
    const isWaiting = delayOf(write) !== undefined && (await this.#read(write))?.published === 0;
    return !isWaiting && this.isIndexed(write);
  }

  async #read({ id, number }: Write): Promise<Product | undefined> {
    const migrations = this.#migrations;
    const product = await this.#use(id, () => this.#actors.get(id));
    if (product === undefined) return undefined;
    const expected = {
      ...initialStateOf(migrations),
      [`price${migrations}`]: priceAfter(migrations, number),
      published: Math.min(1, product.published),
    };
    if (isDeepStrictEqual(product, expected)) return product;
    const [found, right] = [product, expected].map((state) => Object.entries(state).join(' '));
    throw new Error(`code with ${migrations} migrations reads ${id} as "${found}" instead of "${right}"`);
  }

  /** Old code may fail only with the error that says so, and only for an actor that newer code has used. */
  async #use<Result>(id: string, call: () => Promise<Result>): Promise<Result> {
    const { isMigrating, migrated } = this.#run;
    try {
      return await call();
    } catch (error) {
      const isWrong = hasCode(error, 'ERR_UPGRADE_PENDING')
        ? !((isMigrating || this.#run.isMigrating) && migrated.has(id))
        : hasCode(error, 'ERR_COMMAND_FAILED');
      throw isWrong ? new Error(`${id} is rejected without a reason: ${messageOf(error)}`) : error;
    }
  }
}
