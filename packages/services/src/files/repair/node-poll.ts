/** Finds out which nodes answer, which are lost, and whether a round of repair is due. It wakes no group. */
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { MemberStatus } from '@quorate/consensus';
import type { Call } from '../../client/call.ts';
import { askBlocks, type BlockActors, type Settled } from '../block-message.ts';

export const pollTimeoutMs = 2_000;
const membersTimeoutMs = 60_000;

export type RepairSettings = {
  readonly lostAfterMs: number;
  readonly scrubEveryMs: number;
  readonly ttlMs: number;
};

type PollAnswer = (Settled & { readonly startedAtMs: number }) | null;

export interface Poll {
  readonly members: readonly string[];
  /** The voters that answer. Only their copies count. */
  readonly reachable: readonly string[];
  /** The members that are not lost. */
  readonly placed: readonly string[];
  /** The nodes without a vote that answer. Blocks are copied from them, and never to them. */
  readonly outsiders: readonly string[];
  /** The four lists as a text. */
  readonly view: string;
  /** The view with the start times of the nodes. A node that has restarted or was replaced may have lost copies. */
  readonly basis: string;
  /** What the last round has left, if it had the same view and nothing has changed since. */
  readonly settled: Settled | undefined;
  readonly nextLossInMs: number;
}

export class NodePoller {
  readonly #cluster: GroupSource;
  readonly #actors: BlockActors;
  /** For members that take part in the cluster, but have no vote or a block actor that does not answer. */
  #unansweredSinceMs = new Map<string, number>();
  /** The nodes that were silent when they were last seen as members. */
  readonly #silent = new Set<string>();

  constructor(cluster: GroupSource, actors: BlockActors) {
    this.#cluster = cluster;
    this.#actors = actors;
  }

  async poll(settings: RepairSettings, call: Call): Promise<Poll> {
    const { clock } = this.#cluster;
    const statuses = await this.#members(call);
    const polledMs = clock.nowMs();
    const silent = statuses.filter(({ silentForMs }) => silentForMs > 0).map(({ name }) => name);
    const answers = await this.ask(
      this.#actors.nodes.filter((node) => !silent.includes(node)),
      settings,
      call,
    );
    const { voters = this.#actors.nodes } = this.#actors;
    const nodes = statuses.map(({ name, silentForMs }) => {
      const counts = answers.has(name) && voters.includes(name);
      const sinceMs =
        silentForMs > 0 ? polledMs - silentForMs : (this.#unansweredSinceMs.get(name) ?? polledMs);
      const lostInMs = counts ? Number.POSITIVE_INFINITY : sinceMs + settings.lostAfterMs - clock.nowMs();
      return { name, counts, sinceMs, lostInMs };
    });
    this.#unansweredSinceMs = new Map(
      nodes
        .filter(({ name, counts }) => !counts && !silent.includes(name))
        .map(({ name, sinceMs }) => [name, sinceMs]),
    );
    const namesOf = (some: typeof nodes): string[] => some.map(({ name }) => name).sort();
    const placed = nodes.filter(({ lostInMs }) => lostInMs > 0);
    const reachable = namesOf(nodes.filter(({ counts }) => counts));
    const outsiders = [...answers.keys()].filter((node) => !reachable.includes(node)).sort();
    const lists = { members: namesOf(nodes), reachable, placed: namesOf(placed), outsiders };
    const view = JSON.stringify(lists);
    const remembered = reachable.map((node) => answers.get(node));
    return {
      ...lists,
      view,
      basis: JSON.stringify([view, remembered.map((one) => one?.startedAtMs)]),
      settled: remembered.every((one) => one?.view === view)
        ? (remembered[0] ?? { view, problem: null })
        : undefined,
      nextLossInMs: Math.min(...placed.map(({ lostInMs }) => lostInMs)),
    };
  }

  /** The nodes that are silent. The leader does not report on one that has left, so its last report counts. */
  async silentNodes(call: Call): Promise<readonly string[]> {
    await this.#members(call);
    return [...this.#silent];
  }

  async #members(call: Call): Promise<readonly MemberStatus[]> {
    const options = { signal: call.signal, timeoutMs: membersTimeoutMs };
    const statuses = await call.unlessAborted(() => this.#cluster.members(options));
    for (const node of this.#silent) if (!this.#actors.nodes.includes(node)) this.#silent.delete(node);
    for (const { name, silentForMs } of statuses) {
      if (silentForMs > 0) this.#silent.add(name);
      else this.#silent.delete(name);
    }
    return statuses;
  }

  /** @returns the answers of the nodes whose actor and disk work */
  async ask(
    nodes: readonly string[],
    { scrubEveryMs }: RepairSettings,
    call: Call,
  ): Promise<ReadonlyMap<string, PollAnswer>> {
    const options = { timeoutMs: pollTimeoutMs, signal: call.signal };
    const answers = await Promise.all(
      nodes.map(async (node) => {
        const ask = () => askBlocks(this.#actors, node, { type: 'poll', scrubEveryMs }, options);
        const answer = await ask()
          .catch(ask)
          .catch(() => undefined);
        return answer === undefined ? [] : [[node, answer] as const];
      }),
    );
    call.throwIfAborted();
    return new Map(answers.flat());
  }
}
