/** Simulated machines whose actors count their calls, and a record of what they have acknowledged. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { expect } from 'vitest';
import { World } from '../../../../simulation/src/world/world.ts';
import { DurableActors, defineDurableActor } from '../../../src/index.ts';

export const tally = defineDurableActor({
  state: { calls: [] as number[], echoes: [] as number[], pad: '' },
  timers: { ring: () => undefined },
  methods: {
    add({ id, state, nowMs, setTimer, send }, call: number, bytes: number) {
      state.calls.push(call);
      state.pad = 'x'.repeat(bytes);
      setTimer('ring', nowMs + 86_200_000);
      send('tally', id)['echo']?.(call);
    },
    echo: ({ state }, call: number) => void state.echoes.push(call),
    remove: ({ remove }) => remove(),
  },
});

const url = new URL('simulated:tally');
export const patient = { timeoutMs: 60_000 };
type Tallies = Awaited<ReturnType<typeof open>>;
const open = (cluster: Cluster) => DurableActors.open(cluster, 'tally', tally, patient);

export class Site {
  readonly world: World;
  readonly members: string[];
  readonly events: string[] = [];
  /** The module of the processes that start from now on. */
  definition: unknown = tally;
  readonly #options: ClusterOptions;
  readonly #acknowledged = new Map<number, string>();
  readonly #opened = new Map<unknown, Promise<Tallies>>();
  readonly #isOnEtcd: boolean;
  #lastCall = 0;

  constructor(seed: number, members = ['a'], options: Partial<ClusterOptions> = {}) {
    this.members = members;
    this.world = new World({ seed });
    this.world.cacheBytes = 16_384;
    this.#isOnEtcd = typeof options.storage === 'object' && 'etcd' in options.storage;
    const algorithm = seed % 2 === 1 ? 'raft' : 'multi-paxos';
    this.#options = {
      storage: { directory: '/data' },
      ...(this.#isOnEtcd ? {} : { algorithm, segmentBytes: 131_072 }),
      stateMachines: { tally: url },
      snapshotEveryBytes: 65_536,
      ...options,
    };
  }

  play(script: (site: Site) => Promise<void>): Promise<void> {
    const played = this.start().then(() => script(this));
    return this.world.complete('the script', played, 200_000).finally(() => this.world.end());
  }

  get #alone(): Partial<ClusterOptions> {
    return this.#isOnEtcd ? {} : { nodes: 1 };
  }

  /** Starts those that are down. */
  async start(): Promise<void> {
    const nodes = Object.fromEntries(this.members.map((name) => [name, `${name}:7400`]));
    const starts = this.members.map((here) => {
      if (this.process(here) !== undefined) return undefined;
      const modules = { [url.href]: this.definition };
      const process = this.world
        .machine(here)
        .spawn({ modules, onEvent: (_, line) => this.events.push(line) });
      const place =
        this.members.length > 1 && !this.#isOnEtcd
          ? { nodes, here, secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79' }
          : this.#alone;
      return process.start({ ...this.#options, ...place });
    });
    await Promise.all(starts);
  }

  async stop(name = 'a'): Promise<void> {
    await this.cluster(name).stop();
    this.world.machine(name).killAll();
  }

  process(name = 'a') {
    return this.world.machine(name).processes[0];
  }

  cluster(name = 'a'): Cluster {
    return this.process(name)?.cluster as Cluster;
  }

  actors(name = 'a'): Promise<Tallies> {
    const cluster = this.cluster(name);
    const opening = this.#opened.get(cluster) ?? open(cluster);
    this.#opened.set(cluster, opening);
    return opening;
  }

  files(name = 'a'): string[] {
    return this.world
      .machine(name)
      .disk.content.paths()
      .filter((path) => path.includes('/state/'));
  }

  /** Calls so many of the first `among` actors. Only the end of the process may make a call fail. */
  async write(
    count: number,
    { at = 'a', among = 300, bytes = 300, limits = patient as object } = {},
  ): Promise<void> {
    const process = this.process(at);
    const calls = Array.from({ length: count }, async () => {
      const call = ++this.#lastCall;
      const id = `${(call * 7_919) % among}`;
      await (await this.actors(at)).at(id, limits).add(call, bytes);
      this.#acknowledged.set(call, id);
    });
    for (const call of await Promise.allSettled(calls))
      if (call.status === 'rejected' && process?.isRunning) throw call.reason;
  }

  async until(isReached: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isReached())) await this.world.sleep(100);
  }

  async problems(name = 'a'): Promise<string> {
    return (await this.cluster(name).health()).problems.join('\n');
  }

  /** Whether the actors of this member are in pages. */
  isConverted(name = 'a'): boolean {
    const states = [...(this.process(name)?.nodes.values() ?? [])].flatMap((node) => [
      ...node.states.values(),
    ]);
    return states.some((state) => state.version === tally.version && !state.isMigrating);
  }

  /** Each acknowledged call is there once, with its message and its timer, and all replicas have the same state. */
  async audit(at = 'a'): Promise<void> {
    const group = await this.cluster(at).openGroup('tally', {
      ...patient,
      stateMachine: 'tally',
      version: 2 ** 30,
    });
    const counts = async (node?: string) =>
      (await group.query(['counts'], { ...patient, ...(node && { node }) })) as { waitingMessages: number };
    await this.until(async () => (await counts()).waitingMessages === 0);
    const found = new Map<number, string>();
    for await (const { id, state } of (await this.actors(at)).list('', patient)) {
      expect(state.echoes).toEqual(state.calls);
      expect(state.calls.filter((call) => found.has(call))).toEqual([]);
      for (const call of state.calls) found.set(call, id);
    }
    expect([...this.#acknowledged].filter(([call, id]) => found.get(call) !== id)).toEqual([]);
    const actors = new Set(found.values()).size;
    for (const node of this.#isOnEtcd ? [] : this.members)
      expect(await counts(node)).toMatchObject({ actors, actorsWithTimers: actors });
    expect(this.events.filter((line) => /differ|diverge/.test(line))).toEqual([]);
  }
}
