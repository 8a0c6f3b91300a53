/**
 * Runs rounds of repair: when the app asks, and in the background when the nodes or their blocks have changed. The nodes
 * remember whether they have, so any number of clients cost one round for a change, and none while nothing changes.
 */
import type { GroupSource } from '@quorate/consensus';
import { CodedError, hasCode } from '@quorate/core';
import { pause } from '../client/abort.ts';
import { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { OwnLeases } from '../lease/own-leases.ts';
import { wishOf } from '../lock/lock.ts';
import { LockRequests } from '../lock/lock-requests.ts';
import { askBlocks, type BlockActors } from './block-message.ts';
import type { CheckProgress, CheckReport } from './check-report.ts';
import { NodeSurvey } from './node-survey.ts';
import { ReferenceReader } from './references.ts';
import { RepairRound } from './repair-round.ts';
import { forEachAtOnce } from './turns.ts';

const pollsPerLoss = 6;
const pollEveryMsMax = 5_000;
const pollTimeoutMs = 2_000;
const membersTimeoutMs = 60_000;
/** A longer repair goes on in the next round, which knows of the nodes that were lost meanwhile. */
const repairMsMax = 60_000;
/** The pause between two rounds grows with the store, so that rounds take a small share of the time while files keep changing. */
const restMsPerEntry = 0.25;
const verifiedAtOnce = 8;
/** How long a `check` waits for a member that may still be starting. */
const startingMs = 1_000;

export interface RepairerParts {
  readonly cluster: GroupSource;
  readonly group: ServiceGroup;
  readonly actors: BlockActors;
  readonly leases: OwnLeases;
  readonly ttlMs: number;
  readonly lostAfterMs: number;
  readonly scrubEveryMs: number;
}

interface Poll {
  readonly members: readonly string[];
  readonly reachable: readonly string[];
  /** Those that are not lost. */
  readonly placed: readonly string[];
  /** The three lists as a text. */
  readonly view: string;
  readonly isSettled: boolean;
  readonly nextLossInMs: number;
}

export class Repairer {
  readonly #parts: RepairerParts;
  /** For members that take part in the cluster, but whose block actor does not answer. */
  #unansweredSinceMs = new Map<string, number>();

  constructor(parts: RepairerParts) {
    this.#parts = parts;
  }

  /** Until the call ends. */
  async keepRepaired(call: Call): Promise<void> {
    const { cluster, lostAfterMs } = this.#parts;
    const { clock } = cluster;
    const everyMs = Math.min(lostAfterMs / pollsPerLoss, pollEveryMsMax);
    let last = { view: '', restsUntilMs: 0 };
    const look = async (): Promise<number> => {
      const { view, isSettled, nextLossInMs } = await this.#poll(call);
      const beganMs = clock.nowMs();
      if (!isSettled && (view !== last.view || beganMs >= last.restsUntilMs)) {
        await this.#inRound(false, call, async (round, poll) => {
          await round.repair(clock.nowMs() + repairMsMax, () => undefined);
          await round.settle(poll.view);
          last = { view: poll.view, restsUntilMs: beganMs + round.entries * restMsPerEntry };
        });
      }
      return Math.max(1, Math.min(everyMs, beganMs + nextLossInMs - clock.nowMs()));
    };
    await pause(clock, everyMs, call.signal);
    while (!call.signal.aborted) {
      // What fails is tried again at the next look, and `check` shows it meanwhile.
      await pause(clock, await look().catch(() => everyMs), call.signal);
    }
  }

  async check(
    repairs: boolean,
    onProgress: (progress: CheckProgress) => void,
    call: Call,
  ): Promise<CheckReport> {
    call.lateError = () =>
      new CodedError('ERR_ASK_TIMEOUT', 'the check did not end in time; its repairs stay', {});
    await this.#verifyAll(onProgress, call);
    for (;;) {
      const report = await this.#inRound(true, call, async (round, { view }) => {
        if (repairs) {
          await round.repair(Number.POSITIVE_INFINITY, onProgress);
          await round.settle(view);
        }
        return round.report();
      }).catch((error: unknown) => {
        call.throwIfAborted();
        if (hasCode(error, 'ERR_LEASE_EXPIRED') || hasCode(error, 'ERR_COMPACTED')) return undefined;
        throw error;
      });
      if (report !== undefined) return report;
    }
  }

  /** Without the lock, so that it does not hold up a repair. The nodes remember what they find. */
  async #verifyAll(onProgress: (progress: CheckProgress) => void, call: Call): Promise<void> {
    const { actors, cluster } = this.#parts;
    let poll = await this.#poll(call);
    if (poll.reachable.length < poll.placed.length) {
      await pause(cluster.clock, startingMs, call.signal);
      poll = await this.#poll(call);
    }
    const survey = new NodeSurvey(actors, poll.reachable, call);
    await survey.listAll();
    const copies = [...survey.copies].flatMap(([name, holders]) =>
      [...holders.keys()].map((node) => ({ name, node })),
    );
    let done = 0;
    await forEachAtOnce(copies, verifiedAtOnce, async ({ name, node }) => {
      await survey.ask(node, { type: 'verify', name });
      onProgress({ phase: 'verify', done: ++done, total: copies.length });
    });
  }

  /** Undefined if another holds the lock and this one does not wait. */
  async #inRound<T>(
    waits: boolean,
    outer: Call,
    run: (round: RepairRound, poll: Poll) => Promise<T>,
  ): Promise<T | undefined> {
    const { cluster, group, actors, leases, ttlMs } = this.#parts;
    const keeper = await leases.grant(group, ttlMs, { signal: outer.signal });
    using call = new Call(cluster.clock, {}).endsWith(outer.signal);
    try {
      const lock = await new LockRequests(group, keeper).acquire(
        { ...wishOf('lock', 'repair', {}), waits },
        call,
      );
      if (lock === undefined) return undefined;
      const poll = await this.#poll(call);
      const round = await RepairRound.begin({
        ...poll,
        clock: cluster.clock,
        survey: new NodeSurvey(actors, poll.reachable, call),
        token: lock.token,
        readReferences: () => new ReferenceReader(group).read(call),
      });
      return await run(round, poll);
    } finally {
      // A lease that cannot be revoked expires.
      await outer.atMost(
        pollTimeoutMs,
        keeper.revoke({}).catch(() => undefined),
      );
    }
  }

  async #poll(call: Call): Promise<Poll> {
    const { cluster, actors, lostAfterMs, scrubEveryMs } = this.#parts;
    const statuses = await call.unlessAborted(() =>
      cluster.members({ signal: call.signal, timeoutMs: membersTimeoutMs }),
    );
    const polledMs = cluster.clock.nowMs();
    const options = { timeoutMs: pollTimeoutMs, signal: call.signal };
    const nodes = await Promise.all(
      statuses.map(async ({ name, silentForMs }) => {
        const ask = () => askBlocks(actors, name, { type: 'poll', scrubEveryMs }, options);
        const settledView =
          silentForMs > 0
            ? undefined
            : await ask()
                .catch(ask)
                .catch(() => undefined);
        const sinceMs =
          silentForMs > 0 ? polledMs - silentForMs : (this.#unansweredSinceMs.get(name) ?? polledMs);
        const lostInMs =
          settledView === undefined
            ? sinceMs + lostAfterMs - cluster.clock.nowMs()
            : Number.POSITIVE_INFINITY;
        return {
          name,
          settledView,
          sinceMs,
          lostInMs,
          isUnanswered: silentForMs === 0 && settledView === undefined,
        };
      }),
    );
    call.throwIfAborted();
    this.#unansweredSinceMs = new Map(
      nodes.filter((node) => node.isUnanswered).map(({ name, sinceMs }) => [name, sinceMs]),
    );
    const answering = nodes.filter(({ settledView }) => settledView !== undefined);
    const placed = nodes.filter(({ lostInMs }) => lostInMs > 0);
    const namesOf = (some: typeof nodes): string[] => some.map(({ name }) => name).sort();
    const lists = { members: namesOf(nodes), reachable: namesOf(answering), placed: namesOf(placed) };
    const view = JSON.stringify(lists);
    return {
      ...lists,
      view,
      isSettled: answering.every(({ settledView }) => settledView === view),
      nextLossInMs: Math.min(...placed.map(({ lostInMs }) => lostInMs)),
    };
  }
}
