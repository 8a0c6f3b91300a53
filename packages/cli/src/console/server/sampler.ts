/** Measures a cluster for the overview: one message to each node for each sample, however many groups and pages there are. */
import type { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import type { Member, MemberLog, Overview, Sample } from '../page/messages.ts';
import { type Answers, type GroupList, groupTable, type SurveyedGroup, surveyed } from './groups.ts';
import { MessageCounts } from './message-counts.ts';

export interface Measured
  extends Pick<Overview, 'leader' | 'algorithm' | 'epoch' | 'groupCount' | 'groups' | 'messages'> {
  readonly members: readonly Omit<Member, 'notes' | 'buttons'>[];
  readonly sample: Omit<Sample, 'latencyMs'>;
}

/** The counters of a node at its latest answer. */
interface Counters {
  readonly ledCommands: number | undefined;
  readonly syncs: number;
  readonly syncsMs: number;
}

const groupsShown = 6;
const absentRoles: readonly string[] = ['down', 'unreachable', 'starting'];

export class Sampler {
  readonly #cluster: Cluster;
  readonly #groups: GroupList;
  #counters = new Map<string, Counters>();
  /** By node, the latest report of its replica of group 0. It remains while the node is away, so that its lag grows. */
  readonly #positions = new Map<string, Omit<MemberLog, 'lag'>>();
  /** By group, the most commands that any replica has reported. */
  readonly #applied = new Map<number, number>();
  readonly #messages = new MessageCounts();
  #sampledMs = performance.now();

  constructor(cluster: Cluster, groups: GroupList) {
    this.#cluster = cluster;
    this.#groups = groups;
  }

  /** @param timeoutMs how long the nodes have to answer */
  async measure(timeoutMs: number): Promise<Measured> {
    const shown = this.#groups.all.slice(0, groupsShown);
    const [atMs, nowMs] = [Date.now(), performance.now()];
    const answers = await observerOf(this.#cluster).survey(
      shown.map(({ number }) => number),
      timeoutMs,
    );
    const groups = surveyed(shown, answers);
    const { algorithm, epoch, leader } = this.#cluster.status();
    const members = this.#members(groups[0] as SurveyedGroup, answers);
    const lags = [
      ...members.flatMap(({ log }) => log?.lag ?? []),
      ...groups.flatMap(({ commitIndex, replicas }) =>
        Array.from(replicas.values(), ({ appliedIndex }) => commitIndex - appliedIndex),
      ),
    ];
    const [ofLeaders, ofShown] = [this.#advance(answers), this.#newlyApplied(groups)];
    // The positions are exact also when a leader changes, but only the leaders' counters cover any number of groups.
    const commands = shown.length === this.#groups.all.length ? ofShown : ofLeaders;
    const isLagKnown = lags.length > 0 && members.some(({ leads }) => leads !== undefined);
    const perSecond = commands === undefined ? null : (1_000 * commands) / (nowMs - this.#sampledMs);
    const messages = this.#messages.advance(answers, Math.max(1, nowMs - this.#sampledMs));
    this.#sampledMs = nowMs;
    const leaders = members.filter(({ role }) => role === 'leader').map(({ name }) => name);
    return {
      algorithm,
      epoch,
      leader: groups[0]?.leader ?? leaders.find((name) => name === leader),
      members,
      messages,
      groupCount: this.#groups.all.length,
      groups: groupTable('Groups', groups, answers),
      sample: { atMs, perSecond, lag: isLagKnown ? Math.max(...lags) : null },
    };
  }

  #members(first: SurveyedGroup, answers: Answers): Measured['members'] {
    const status = this.#cluster.status();
    return Object.entries(status.nodes).map(([name, { role: reported, address }]) => {
      const answer = answers.get(name);
      const metrics = typeof answer === 'string' ? undefined : answer;
      const replica = first.replicas.get(name);
      if (replica !== undefined) {
        const { epoch, reign: term, appliedIndex: applied } = replica;
        const { algorithm } = metrics?.survey?.sent ?? status;
        this.#positions.set(name, { epoch, algorithm, term, applied });
      }
      const position = this.#positions.get(name);
      const isSilent = metrics === undefined && !absentRoles.includes(reported);
      const before = this.#counters.get(name);
      const syncs = metrics === undefined || before === undefined ? 0 : metrics.syncs.total - before.syncs;
      return {
        name,
        address,
        role: isSilent ? 'silent' : (replica?.role ?? reported),
        log: position && { ...position, lag: Math.max(0, first.commitIndex - position.applied) },
        leads: metrics?.leaders,
        syncMs: metrics && before && syncs > 0 ? (metrics.syncs.totalMs - before.syncsMs) / syncs : undefined,
      };
    });
  }

  /** Stores the new positions. @returns how far they are beyond all earlier ones */
  #newlyApplied(groups: readonly SurveyedGroup[]): number | undefined {
    let commands: number | undefined;
    for (const { number, replicas } of groups.filter((group) => group.replicas.size > 0)) {
      const before = this.#applied.get(number);
      const most = Math.max(before ?? 0, ...Array.from(replicas.values(), ({ position }) => position));
      if (before !== undefined) commands = (commands ?? 0) + most - before;
      this.#applied.set(number, most);
    }
    return commands;
  }

  /** Stores the new counters. @returns the commands that the leaders have applied since their previous answers */
  #advance(answers: Answers): number | undefined {
    let commands: number | undefined;
    const counters = new Map<string, Counters>();
    for (const [node, answer] of answers) {
      const before = this.#counters.get(node);
      if (typeof answer === 'string') {
        if (before !== undefined) counters.set(node, before);
        continue;
      }
      const ledCommands = answer.survey?.ledCommands;
      counters.set(node, { ledCommands, syncs: answer.syncs.total, syncsMs: answer.syncs.totalMs });
      // The counter of a node that was restarted begins at 0 again.
      if (ledCommands !== undefined && before?.ledCommands !== undefined)
        commands = (commands ?? 0) + Math.max(0, ledCommands - before.ledCommands);
    }
    this.#counters = counters;
    return commands;
  }
}
