/** The kinds of write that the app makes, each with the way to find it again. */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '@quorate/cluster';
import { hasCode } from '@quorate/core';
import type { DurableActors, Files, Jobs, Kv, Locks } from '@quorate/services';
import type { Process } from '@quorate/simulation/internal';
import { type Auctions, requireTimesInOrder } from './auctions.ts';
import type { Bank } from './bank.ts';
import type { Carts } from './carts.ts';
import type { Catalog } from './catalog.ts';
import type { Write } from './ledger.ts';
import { type Order, type OrderMethods, taskOf } from './releases.ts';
import type { Run } from './run.ts';
import type { SqlBank } from './sql-bank.ts';

export interface Services {
  readonly run: Run;
  readonly process: Process;
  readonly cluster: Cluster;
  readonly kv: Kv;
  readonly locks: Locks;
  readonly jobs: Jobs;
  readonly orders: DurableActors<Order, OrderMethods>;
  readonly bank: Bank | undefined;
  readonly sqlBank: SqlBank | undefined;
  readonly carts: Carts | undefined;
  readonly auctions: Auctions | undefined;
  readonly catalog: Catalog | undefined;
  /** Undefined on a store. */
  readonly files: Files | undefined;
}

export interface WriteKind {
  make(services: Services, write: Write): Promise<unknown>;
  /** Whether the write has taken effect. It throws if it finds what no outcome of the write explains. */
  find(services: Services, write: Write): Promise<boolean>;
  /** Whether the background work that follows from the write is done. */
  isFinished?(services: Services, write: Write): Promise<boolean>;
}

/** Clocks that differ by no more than this count as agreeing. */
export const skewMs = 3_000;

const typedValueOf = ({ id, number }: Write) => ({
  at: new Date(number),
  tags: new Set([id]),
  sum: BigInt(number),
});
const ttlOf = ({ number }: Write): number => (number % 2 === 0 ? 5_000 : 1_800_000);
/** Small files are in the log. The largest take a second on a slow line. */
const contentOf = ({ id, number }: Write): Buffer =>
  Buffer.alloc([100, 3_000, 3_000, 100_000][number % 4] ?? 0, id);

const hasKey: WriteKind['find'] = async ({ kv }, { id }) => (await kv.get(id)) !== undefined;
const hasTaskRun: WriteKind['find'] = async ({ kv }, { id }) => (await kv.get(`done/${id}`)) !== undefined;

export const writeKinds = {
  key: {
    make: ({ kv }, write) => kv.put(write.id, typedValueOf(write)),
    find: async ({ kv }, write) => isIntact(write, (await kv.get(write.id))?.value, typedValueOf(write)),
  },
  deletion: {
    make: ({ kv }, { id }) => kv.put(id, true).then(() => kv.delete(id)),
    find: async (services, write) => !(await hasKey(services, write)),
  },
  expiring: {
    make: ({ kv }, write) => kv.put(write.id, true, { ttlMs: ttlOf(write) }),
    // The wall clock counts whole milliseconds.
    find: async (services, write) =>
      (await hasKey(services, write)) || services.run.nowMs + 1 >= write.startedMs + ttlOf(write),
    isFinished: async (services, write) =>
      write.mayExpireLate ||
      services.run.nowMs < write.startedMs + ttlOf(write) ||
      !(await hasKey(services, write)),
  },
  transaction: {
    make: ({ kv }, { id }) =>
      kv.transact(async (t) => {
        for (const key of [id, `${id}/twin`]) t.put(key, ((await t.get<number>(key))?.value ?? 0) + 1);
      }),
    async find({ kv }, write) {
      const [one, twin] = await kv.transact((t) => Promise.all([t.get(write.id), t.get(`${write.id}/twin`)]));
      if (one?.value !== twin?.value) throw new Error(`only a part of ${write.id} was applied`);
      return isIntact(write, one?.value, 1);
    },
  },
  locked: {
    async make({ run, process, locks, kv }, { id }) {
      // There is no default timeout, and a call that must not fail has to outwait all other holders.
      const lock = await locks.acquire('lock', { timeoutMs: run.guarantee === undefined ? 5_000 : 30_000 });
      const signal = {
        // A holder that is paused cannot learn of its loss. Only its token protects the resource.
        get aborted() {
          return lock.signal.aborted || !process.isRunning || process.clock.isPaused;
        },
      };
      const grant = { token: lock.token, signal };
      run.holders.entered('the lock', grant);
      const { verified, verdictNote } = run.holders.verdict();
      if (verified === false) throw new Error(verdictNote);
      try {
        const holdMs = run.has('longLocks') && run.noise.chance(0.2) ? 4_000 : run.noise.below(400);
        await new Promise<void>((resolve) => process.clock.after(holdMs, resolve));
        await kv.transact((t) => t.put(id, true), { lock });
      } finally {
        run.holders.left('the lock', grant);
        await lock.release();
      }
    },
    find: hasKey,
  },
  file: {
    make: async ({ files }, write) =>
      files?.writeFile(`/${write.id}`, contentOf(write), { timeoutMs: 20_000 }),
    async find({ files }, write) {
      const found = await files?.readFile(`/${write.id}`, { timeoutMs: 40_000 }).catch((error: unknown) => {
        if (!hasCode(error, 'ERR_NOT_FOUND')) throw error;
      });
      return isIntact(write, found, contentOf(write));
    },
  },
  job: {
    make: ({ jobs }, { id, release }) => jobs.enqueue(taskOf(release), id, { id }),
    async find({ jobs }, { id }) {
      const job = await jobs.get(id);
      if (job?.state === 'failed') throw new Error(`${id} has failed: ${job.error?.message}`);
      return job !== undefined;
    },
    isFinished: hasTaskRun,
  },
  order: {
    make: ({ orders }, { id }) => orders.at(id).place(),
    async find({ orders }, write) {
      const order = await orders.get(write.id);
      return isIntact(write, order && Math.max(order.placed, order.shipped), 1);
    },
    isFinished: hasTaskRun,
  },
  transfer: {
    make: async ({ bank }, write) => bank?.pay(write),
    find: async ({ bank }, write) => bank?.hasPaid(write) ?? false,
  },
  sqlTransfer: {
    make: async ({ sqlBank }, write) => sqlBank?.pay(write),
    find: async ({ sqlBank }, write) => sqlBank?.hasPaid(write) ?? false,
  },
  product: {
    make: async ({ catalog }, write) => catalog?.create(write),
    find: async ({ catalog }, write) => catalog?.has(write) ?? false,
    isFinished: async ({ catalog }, write) => catalog?.isFinished(write) ?? false,
  },
  keyedCall: {
    make: async ({ carts }, write) => carts?.make(write),
    find: async ({ carts }, write) => carts?.has(write) ?? false,
    isFinished: async ({ carts }, write) => carts?.hasEffect(write) ?? false,
  },
  auction: {
    make: async ({ auctions }, write) => auctions?.hold(write),
    find: async ({ auctions }, write) => auctions?.has(write) ?? false,
    async isFinished(_, write) {
      requireTimesInOrder(write);
      return true;
    },
  },
  command: {
    async make({ run, cluster }, { id }) {
      const aheadMs = Number(await cluster.propose(id)) - run.clock.wallMs();
      if (aheadMs > skewMs) throw new Error(`${id} got a date that is ${aheadMs} ms in the future`);
    },
    find: async ({ cluster }, write) => isIntact(write, (await cluster.query(write.id)) || undefined, 1),
  },
} satisfies Record<string, WriteKind>;

function isIntact({ id }: Write, found: unknown, expected: unknown): boolean {
  if (found === undefined || isDeepStrictEqual(found, expected)) return found !== undefined;
  throw new Error(`${id} is damaged, or was applied more than once`);
}
