/**
 * The test of durable actors in real processes, for any way to run.
 *
 * In each round, 20 auctions close one after another while bids arrive, and something happens to the cluster after the
 * first has closed. All rounds are checked at the end, so each must also survive the later ones.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterOptions } from '@quorate/cluster';
import { expect, onTestFinished, vi } from 'vitest';
import { AppProcess, type Message } from '../processes/app-process.ts';
import { Children, patient } from '../processes/child.ts';

/** Returns the options of each process of a new cluster, which holds the data of `backup` if there is one. */
export type Deploy = (directory: string, backup?: string) => Promise<ClusterOptions[]>;

interface Bid {
  readonly amount: number;
  readonly sentAtMs: number;
  readonly outcome: 'accepted' | 'low' | 'closed' | 'unknown';
}

interface Auction {
  readonly id: string;
  readonly bids: Bid[];
  closesAtMs: number;
}

interface Stored {
  readonly id: string;
  readonly state: { readonly bids: number[]; readonly closedAtMs: number[] };
}

const polling = { timeout: patient.timeoutMs, interval: 150 };
const perRound = 20;

export async function closeAuctions(deploy: Deploy, { isOnStore = false } = {}): Promise<void> {
  const run = new Run();
  const { folder } = run.children;
  const processes = await deploy(join(folder, 'first'));
  await run.start(processes, 1);

  await run.round('kill', async () => {
    const leader = await vi.waitUntil(() => run.leader(), polling);
    await leader.end('SIGKILL');
    await run.start([leader.options], 1);
  });

  // etcd orders the commands itself, so there is no algorithm to swap.
  if (!isOnStore)
    await run.round('swap', async () => {
      await run.call('swap', 'multi-paxos');
      await expect.poll(() => run.call('algorithm'), polling).toBe('multi-paxos');
    });

  const swapped = (options: ClusterOptions): ClusterOptions =>
    isOnStore ? options : { ...options, algorithm: 'multi-paxos' };

  await run.round('upgrade', async () => {
    // On etcd, killed instances would delay the upgrade by 10 s.
    await run.endAll(isOnStore ? 'SIGTERM' : 'SIGKILL');
    await run.start(processes.map(swapped), 2);
  });

  await run.round('restore', async () => {
    // A backup cannot hold later bids. The auctions keep closing while it is taken.
    await run.stopBidding();
    await run.call('backup', join(folder, 'backup'));
    await run.endAll('SIGKILL');
    run.startBidding();
    const restored = await deploy(join(folder, 'second'), join(folder, 'backup'));
    await run.start(restored.map(swapped), 2);
  });

  const stored = await run.call<Stored[]>('auctions');
  expect(stored).toHaveLength(run.auctions.length);
  for (const auction of run.auctions) check(auction, stored.find(({ id }) => id === auction.id) as Stored);
  const mails = await run.call<{ id: string }[]>('runJobs');
  expect(mails.sort((one, other) => (one.id < other.id ? -1 : 1))).toEqual(
    stored.map(({ id, state }) => ({ id, price: state.bids.at(-1) })),
  );
  expect(await run.call('countJobs')).toBe(run.auctions.length);
}

function check({ id, bids, closesAtMs }: Auction, { state }: Stored): void {
  expect(state.closedAtMs, `${id} closes once`).toHaveLength(1);
  expect(state.closedAtMs[0], `${id} does not close early`).toBeGreaterThanOrEqual(closesAtMs);
  const applied = bids.filter(
    ({ outcome, amount }) => outcome === 'accepted' || (outcome === 'unknown' && state.bids.includes(amount)),
  );
  const amounts = applied.map(({ amount }) => amount).sort((one, other) => one - other);
  expect(state.bids, `${id} has each accepted bid once, and no rejected one`).toEqual(amounts);
  const lateByMs = applied.map(({ sentAtMs }) => sentAtMs - closesAtMs).filter((ms) => ms > 0);
  expect(lateByMs, `${id} accepts no late bid`).toEqual([]);
}

class Run {
  readonly children = new Children<Message>(onTestFinished);
  readonly auctions: Auction[] = [];
  readonly #apps: AppProcess[] = [];
  #bidders: Promise<unknown> = Promise.resolve();
  #isBidding = false;
  #amount = 0;

  get #serving(): AppProcess[] {
    return this.#apps.filter(({ isServing }) => isServing);
  }

  async start(processes: readonly ClusterOptions[], version: number): Promise<void> {
    const apps = processes.map(
      (options) => new AppProcess(this.children, '../auctions/app.mjs', options, String(version)),
    );
    this.#apps.push(...apps);
    await this.children.until('the processes serve', () => apps.every(({ isServing }) => isServing));
  }

  async endAll(signal: NodeJS.Signals): Promise<void> {
    await Promise.all(this.#serving.map((app) => app.end(signal)));
  }

  call<Result>(name: string, ...args: unknown[]): Promise<Result> {
    return (this.#serving[0] as AppProcess).call(name, ...args);
  }

  /** The process that runs the leader of the auctions. On etcd, that is any instance. */
  async leader(): Promise<AppProcess | undefined> {
    for (const app of this.#serving) if (await app.call('leads')) return app;
    return undefined;
  }

  async round(name: string, disturb: () => Promise<void>): Promise<void> {
    const earlier = this.auctions.length;
    const auctions = Array.from({ length: perRound }, (_, at) => ({
      id: `${name}/${at}`,
      bids: [],
      closesAtMs: 0,
    }));
    this.auctions.push(...auctions);
    // Every auction has a bid before it has a deadline, however slow the machine is.
    await Promise.all(auctions.map((auction) => this.#bid(auction)));
    for (const [at, auction] of auctions.entries()) auction.closesAtMs = Date.now() + 100 + 60 * at;
    await Promise.all(auctions.map(({ id, closesAtMs }) => this.call('closeAt', id, closesAtMs)));

    this.startBidding();
    await expect.poll(() => this.call('countJobs'), polling).toBeGreaterThan(earlier);
    await disturb();
    await expect.poll(() => this.call('countJobs'), polling).toBeGreaterThanOrEqual(earlier + perRound);
    await this.stopBidding();
    // Every auction gets at least one late bid.
    await Promise.all(auctions.map((auction) => this.#bid(auction)));
    expect(await this.call('countJobs'), `the jobs after the ${name}`).toBe(earlier + perRound);
  }

  /** Half of the auctions get no calls, so their timers have to run on their own. */
  startBidding(): void {
    this.#isBidding = true;
    const contested = this.auctions.slice(-perRound).filter((_, at) => at % 2 === 0);
    this.#bidders = Promise.all(
      contested.map(async (auction, at) => {
        await sleep(5 * at);
        while (this.#isBidding) {
          await this.#bid(auction);
          await sleep(auction.bids.at(-1)?.outcome === 'closed' ? 500 : 50);
        }
      }),
    );
    // `stopBidding` reports a failure.
    this.#bidders.catch(() => {});
  }

  async stopBidding(): Promise<void> {
    this.#isBidding = false;
    await this.#bidders;
  }

  /** A call may fail only because the test has ended its own process. */
  async #bid({ id, bids }: Auction): Promise<void> {
    while (this.#serving.length === 0)
      await this.children.until('a process serves', () => this.#serving.length > 0);
    const amount = ++this.#amount;
    const app = this.#serving[amount % this.#serving.length] as AppProcess;
    const sentAtMs = Date.now();
    const outcome = await app.call<Bid['outcome']>('bid', id, amount).catch((error) => {
      if (app.isServing) throw error;
      return 'unknown' as const;
    });
    bids.push({ amount, sentAtMs, outcome });
  }
}
