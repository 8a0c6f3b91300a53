/** The groups of a cluster, and where their replicas are. Only the groups that are shown are surveyed. */
import type { Observer } from '@quorate/cluster/monitoring/observer';
import { whole } from '../../short-text.ts';
import type { Listing, Table } from '../page/messages.ts';

export type Answers = Awaited<ReturnType<Observer['survey']>>;
type Position = NonNullable<
  Exclude<ReturnType<Answers['get']>, string | undefined>['survey']
>['positions'][number];

export interface KnownGroup {
  readonly number: number;
  readonly name: string;
}

/** A group as its nodes have reported it. */
export interface SurveyedGroup extends KnownGroup {
  readonly leader: string | undefined;
  readonly commitIndex: number;
  readonly replicas: ReadonlyMap<string, Position>;
}

export class GroupList {
  readonly #observer: Observer;
  readonly #numbered: readonly KnownGroup[];
  #all: readonly KnownGroup[];

  constructor(observer: Observer) {
    this.#observer = observer;
    this.#numbered = Array.from({ length: observer.numberedGroups() }, (_, number) => ({
      number,
      name: `${number}`,
    }));
    this.#all = this.#numbered;
  }

  /** Group 0, the named groups, and then the other numbered ones. */
  get all(): readonly KnownGroup[] {
    return this.#all;
  }

  /** Without a quorum, the list stays as it was. */
  async refresh(timeoutMs: number): Promise<void> {
    const named = await this.#observer.namedGroups({ timeoutMs }).catch(() => undefined);
    if (named !== undefined)
      this.#all = [...this.#numbered.slice(0, 1), ...named, ...this.#numbered.slice(1)];
  }

  async page(prefix: string, offset: number, limit: number, timeoutMs: number): Promise<Listing> {
    const matching = this.#all.filter(({ name }) => name.startsWith(prefix));
    const shown = matching.slice(offset, offset + limit);
    const answers = await this.#observer.survey(
      shown.map(({ number }) => number),
      timeoutMs,
    );
    const end = offset + shown.length;
    const range =
      shown.length === 0 ? '' : ` ${whole(offset + 1)} to ${whole(end)} of ${whole(matching.length)}`;
    return {
      tables: [groupTable(`Groups${range}`, surveyed(shown, answers), answers)],
      next: end < matching.length ? `${end}` : undefined,
    };
  }
}

export function surveyed(groups: readonly KnownGroup[], answers: Answers): SurveyedGroup[] {
  return groups.map(({ number, name }) => {
    const replicas = [...answers].flatMap(([node, answer]) => {
      const position =
        typeof answer === 'string'
          ? undefined
          : answer.survey?.positions.find(({ group }) => group === number);
      return position === undefined ? [] : [[node, position] as const];
    });
    // A leader that is cut off may not know yet that it has a successor.
    const [leader] = replicas
      .filter(([, { role }]) => role === 'leader')
      .sort(([, one], [, other]) => other.epoch - one.epoch || other.reign - one.reign);
    const commitIndex = Math.max(0, ...replicas.map(([, position]) => position.commitIndex));
    return { number, name, leader: leader?.[0], commitIndex, replicas: new Map(replicas) };
  });
}

/** The column of a node has the applied index of its replica, and the lag if there is any. */
export function groupTable(title: string, groups: readonly SurveyedGroup[], answers: Answers): Table {
  const cellOf = ({ replicas, commitIndex }: SurveyedGroup, node: string): string => {
    const replica = replicas.get(node);
    if (replica === undefined) return typeof answers.get(node) === 'string' ? 'no answer' : '–';
    const { role, appliedIndex } = replica;
    const notes = [
      ...(role === 'leader' || role === 'follower' ? [] : [role]),
      ...(appliedIndex < commitIndex ? [`lag ${whole(commitIndex - appliedIndex)}`] : []),
    ];
    return [whole(appliedIndex), ...notes].join(' · ');
  };
  const nodes = [...answers.keys()];
  return {
    title,
    columns: [
      { name: 'Group', kind: 'code' },
      { name: 'Leader' },
      ...nodes.map((node) => ({ name: `Applied on ${node}`, kind: 'number' as const })),
    ],
    rows: groups.map((group) => ({
      cells: [group.name, group.leader ?? 'none', ...nodes.map((node) => cellOf(group, node))],
    })),
  };
}
