/** Accounts without `version` under two names, on a simulated cluster. */
import type { GroupSource } from '@quorate/cluster';
import type { ActorCounts, ActorGroup, WaitingMessage } from '../../src/actors/message.ts';
import { DurableActors, defineDurableActor, type Jobs, type Reply } from '../../src/index.ts';
import { type Circumstances, type SimulatedJobs, simulateJobs } from '../jobs/simulated-jobs.ts';
import { patient } from './auction-house.ts';

/** It differs between any two runs of a handler, as a clock would. */
let runs = 0;

export const account = defineDurableActor({
  state: {
    balance: 0,
    sent: {} as Record<string, number>,
    received: {} as Record<string, number[]>,
    replies: [] as Reply[],
    isFrozen: false,
  },
  // In `simulateJobs`, this is the module of the first task.
  tasks: { work: new URL('../jobs/0', import.meta.url) },
  timers: { interest: ({ state }) => void state.balance++ },
  methods: {
    transfer({ id, state, send }, bank: string, to: string) {
      const amount = 1 + (runs++ % 7);
      state.balance -= amount;
      state.sent[to] = (state.sent[to] ?? 0) + 1;
      send(bank, to)['credit']?.(amount, id, state.sent[to]);
    },
    credit({ state }, amount: number, from: string = '', number: number = 0) {
      if (state.isFrozen)
        throw Object.assign(new Error('it is frozen'), { code: 'FROZEN', details: { since: new Date(0) } });
      state.balance += amount;
      state.received[from] = [...(state.received[from] ?? []), number];
      return state.balance;
    },
    freeze({ state }, isFrozen: boolean) {
      state.isFrozen = isFrozen;
    },
    ask({ send }, bank: string, to: string, method: string, ...args: unknown[]) {
      send(bank, to, { reply: 'keep', context: new Set([to]) })[method]?.(...args);
    },
    work({ enqueue }, input: string, options: object = {}) {
      enqueue('work', input, { reply: 'keep', context: input, retries: 0, ...options });
    },
    payInterestAt: ({ setTimer }, atMs: number) => setTimer('interest', atMs),
    remove: ({ remove }) => remove(),
  },
  replies: {
    keep: ({ state }, reply) => void state.replies.push(reply),
    keepUnlessFrozen({ state }, reply) {
      if (state.isFrozen) throw new Error('it is frozen');
      state.replies.push(reply);
    },
  },
});

export const openBank = (client: GroupSource, name: string, jobs?: Jobs) =>
  DurableActors.open(client, name, account, { ...patient, jobs });

export interface Banks extends SimulatedJobs {
  /** `right` is not open. */
  readonly left: Awaited<ReturnType<typeof openBank>>;
  group(name: string): Promise<ActorGroup>;
  counts(name: string): Promise<ActorCounts>;
  stuck(name: string): Promise<WaitingMessage[]>;
  /** Waits until an account of `left` has so many. */
  replies(id: string, count: number): Promise<Reply[]>;
}

export function simulateBanks(
  circumstances: Circumstances,
  run: (banks: Banks) => Promise<void>,
): Promise<void> {
  runs = 0;
  return simulateJobs(
    { ...circumstances, stateMachines: { left: account, right: account } },
    async (simulated) => {
      const { cluster } = simulated;
      await using left = await openBank(cluster, 'left');
      const group = (name: string): Promise<ActorGroup> =>
        cluster.openGroup(name, { ...patient, stateMachine: name });
      const ask = async <Answer>(name: string, ...query: unknown[]) =>
        (await (await group(name)).query(query, patient)) as Answer;
      await run({
        ...simulated,
        left,
        group,
        counts: (name) => ask(name, 'counts'),
        stuck: (name) => ask(name, 'messages', 0, { isStuck: true }),
        async replies(id, count) {
          for await (const state of left.watch(id, patient))
            if (state && state.replies.length >= count) return state.replies;
          return [];
        },
      });
    },
  );
}
