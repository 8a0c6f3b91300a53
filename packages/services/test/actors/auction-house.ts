/** An auction as a durable actor, on a simulated cluster whose workers send its mails. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors, defineDurableActor, type Jobs } from '../../src/index.ts';
import { type Circumstances, type SimulatedJobs, simulateJobs } from '../jobs/simulated-jobs.ts';

export const patient = { timeoutMs: 200_000 };

/** In `simulateJobs`, this is the module of the first task. */
const mail = new URL('../jobs/0', import.meta.url);

export const auction = defineDurableActor({
  version: 1,
  state: { bids: 0, closings: [] as number[], isBroken: false, note: null as unknown },
  tasks: { mail },
  timers: {
    close({ id, state, nowMs, enqueue }) {
      state.closings.push(nowMs);
      enqueue('mail', id);
      if (state.isBroken) throw new Error('broken');
    },
    tick({ state, setTimer }) {
      const ticking = state.note as { atMs: number; everyMs: number };
      ticking.atMs += ticking.everyMs;
      if (state.closings.length === 0) setTimer('tick', ticking.atMs);
    },
  },
  methods: {
    closeAt: ({ setTimer }, atMs: number | null) => setTimer('close', atMs),
    bid({ state }) {
      if (state.closings.length > 0) throw new Error('closed');
      return ++state.bids;
    },
    changeAllAndThrow({ state, setTimer, enqueue }) {
      state.bids += 100;
      setTimer('close', 0);
      enqueue('mail', 'never');
      throw new Error('changed my mind');
    },
    setBroken({ state }, isBroken: boolean) {
      state.isBroken = isBroken;
    },
    note({ state }, note: unknown) {
      state.note = note;
      return note;
    },
    mail({ enqueue }, to: string, options: object = {}, count: number = 1) {
      for (let sent = 0; sent < count; sent++) enqueue('mail', to, options);
    },
    bidLater({ state }) {
      state.bids += 1;
      return Promise.reject(new Error('nobody handles this'));
    },
    tickUntil({ state, setTimer }, atMs: number, everyMs: number, closesAtMs: number) {
      state.note = { atMs, everyMs };
      setTimer('tick', atMs);
      setTimer('close', closesAtMs);
    },
    now: ({ nowMs }) => nowMs,
    remove: ({ remove }) => remove(),
  },
});

export const openAuctions = (client: GroupSource, jobs?: Jobs) =>
  DurableActors.open(client, 'auction', auction, { ...patient, jobs });

export interface AuctionHouse extends SimulatedJobs {
  /** They are opened without `jobs`. */
  readonly auctions: Awaited<ReturnType<typeof openAuctions>>;
  /** One for each run of the task. */
  readonly mails: readonly { readonly to: string; readonly jobId: string | undefined }[];
  /** The date after this delay. */
  after(delayMs: number): number;
}

export function simulateAuctions(
  circumstances: Circumstances,
  run: (house: AuctionHouse) => Promise<void>,
): Promise<void> {
  return simulateJobs({ ...circumstances, stateMachines: { auction } }, async (simulated) => {
    const { cluster, task } = simulated;
    const mails: AuctionHouse['mails'][number][] = [];
    task((to: string, { jobId }) => void mails.push({ to, jobId }));
    await using auctions = await openAuctions(cluster);
    await run({
      ...simulated,
      auctions,
      mails,
      after: (delayMs) => Math.ceil(cluster.clock.wallMs()) + delayMs,
    });
  });
}

/** Cuts the power of all nodes for a while. */
export async function outage({ cluster }: AuctionHouse, durationMs: number): Promise<void> {
  for (const node of cluster.nodes) await cluster.faults.crash(node);
  await cluster.sleep(durationMs);
  await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
}
