/** Runs a test of the contract on real or simulated threads, in groups of its own, so that the next can use the cluster. */

import type { Cluster, GroupSource } from '@quorate/cluster';
import type { CallOptions } from '@quorate/consensus';
import { type Clock, CodedError, seededRandom } from '@quorate/core';
import { servicesGroupName } from '@quorate/services';
import { type ContractTest, otherAlgorithm, patient, type TestClient } from './test-cluster.ts';

let runs = 0;

export async function runOnThreads(
  test: ContractTest,
  cluster: Cluster,
  { hasFaults = true } = {},
): Promise<void> {
  const run = ++runs;
  const stateMachine = test.countsQueries
    ? new URL('./counting-machine.ts', import.meta.url)
    : servicesGroupName;
  const names = new Set<string>();
  const open = (name: string, options = {}) => {
    names.add(name);
    return cluster.openGroup(`run-${run}-${name}`, { ...options, stateMachine, ...patient });
  };
  const group = await open(servicesGroupName);
  const { faults, clock } = cluster;
  const stopping = new AbortController();
  const swapAlgorithm = () =>
    group.reconfigure({ algorithm: otherAlgorithm(group.status().algorithm) }, patient);
  try {
    await test.run({
      isSimulated: false,
      nodes: cluster.status().members,
      faults,
      clock,
      random: seededRandom(run),
      rounds: 4,
      addClient: () => new GatedClient(cluster, open, stopping.signal),
      async leader() {
        for (;;) {
          await group.query(['get', 'any'], patient);
          const { leader } = group.status();
          if (leader !== undefined) return leader;
        }
      },
      setMembers: (members) => cluster.reconfigure({ members }, patient),
      swapAlgorithm,
      ...(!hasFaults && { disturb: async () => cluster.isOnStore || swapAlgorithm() }),
      leapWallClocks: async () => undefined,
    });
  } finally {
    stopping.abort(new CodedError('ERR_STOPPED', 'the test has ended', {}));
    if (hasFaults) await faults.heal();
  }
  // Otherwise each fault of a later test would cause elections in these groups too.
  if (hasFaults && test.nodes === undefined)
    await Promise.all([...names].map((name) => cluster.removeGroup(`run-${run}-${name}`, patient)));
}

/** Holds back what is to pass while it is shut. */
class Gate {
  #held: (() => void)[] | undefined;

  shut(): void {
    this.#held ??= [];
  }

  open(): void {
    for (const release of this.#held ?? []) release();
    this.#held = undefined;
  }

  pass(): Promise<void> {
    return new Promise((resolve) => (this.#held === undefined ? resolve() : this.#held.push(resolve)));
  }
}

type OpenedGroup = Awaited<ReturnType<GroupSource['openGroup']>>;

/** All clients of a cluster share one thread and its links. One stands still when its calls, answers and timers are held back. */
class GatedClient implements TestClient {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  readonly isOnStore: boolean;
  readonly leaseSlackMs: number;
  readonly #cluster: Cluster;
  readonly #open: (name: string, options: object) => Promise<OpenedGroup>;
  readonly #groups = new Map<string, Promise<OpenedGroup>>();
  readonly #sending = new Gate();
  readonly #running = new Gate();
  #isDeaf = false;

  constructor(
    cluster: Cluster,
    open: (name: string, options: object) => Promise<OpenedGroup>,
    stopped: AbortSignal,
  ) {
    this.#cluster = cluster;
    this.#open = open;
    this.stopped = stopped;
    this.isOnStore = cluster.isOnStore;
    this.leaseSlackMs = cluster.leaseSlackMs;
    this.clock = {
      ...cluster.clock,
      nowMs: () => cluster.clock.nowMs(),
      wallMs: () => cluster.clock.wallMs(),
      defer: (run) => cluster.clock.defer(run),
      after: (delayMs, run) => cluster.clock.after(delayMs, () => void this.#running.pass().then(run)),
    };
  }

  members(options?: CallOptions) {
    return this.#sending.pass().then(() => this.#cluster.members(options));
  }

  openGroup(name: string, options: object): Promise<OpenedGroup> {
    const opened =
      this.#groups.get(name) ??
      this.#open(name, options).then((group) => {
        const session: OpenedGroup['session'] = (...given) => this.#gated(group.session(...given));
        return Object.assign(session(), {
          session,
          status: () => group.status(),
          reconfigure: group.reconfigure.bind(group),
          ...(group.followVersion && { followVersion: group.followVersion.bind(group) }),
        });
      });
    this.#groups.set(name, opened);
    return opened;
  }

  async pause(): Promise<void> {
    this.#sending.shut();
    this.#running.shut();
  }

  kill(): Promise<void> {
    return this.pause();
  }

  async mute(): Promise<void> {
    this.#sending.shut();
  }

  deafen(): Promise<void> {
    return this.#loseAnswers(true);
  }

  recover(): Promise<void> {
    this.#sending.open();
    this.#running.open();
    return this.#loseAnswers(false);
  }

  async #loseAnswers(partitioned: boolean): Promise<void> {
    if (partitioned === this.#isDeaf) return;
    this.#isDeaf = partitioned;
    for (const from of this.#cluster.status().members)
      await this.#cluster.faults.link({ from, to: 'app', partitioned });
  }

  #gated(session: ReturnType<OpenedGroup['session']>): typeof session {
    for (const method of ['propose', 'query'] as const) {
      const call = session[method].bind(session);
      session[method] = (input: unknown, options?: CallOptions) =>
        this.#sending
          .pass()
          .then(() => call(input, options))
          .finally(() => this.#running.pass());
    }
    return session;
  }
}
