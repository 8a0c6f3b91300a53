/** Asks the nodes for their reports. */

import { nodeActorName } from '@quorate/consensus/format/names';
import type { NodeReports, NodeRoles, ReportMessage } from '@quorate/consensus/format/node-message';
import type { NodeId } from '@quorate/core';
import type { App } from '../app/app.ts';
import { stoppingCommandAdvice } from '../app/apply-marks.ts';
import type { HostView } from '../app/host.ts';
import type { TimedRoles } from './replica-lag.ts';

type Question<Type> = ReportMessage & { readonly type: Type };

const lateAnswer = 'has not answered within';

/** Whether a node has missed the deadline of a question, but is not known to be down or unreachable. */
export function isLate(answer: NodeRoles | string | undefined): boolean {
  return typeof answer === 'string' && answer.startsWith(lateAnswer);
}

/** Leaves out the nodes that have not answered. */
export function answersIn(nodes: ReadonlyMap<NodeId, TimedRoles | string>): ReadonlyMap<NodeId, TimedRoles> {
  return new Map([...nodes].flatMap(([node, roles]) => (typeof roles === 'string' ? [] : [[node, roles]])));
}

/** The late nodes that all others still hear, if those others are a majority. */
export function slowNodesOf(nodes: ReadonlyMap<string, NodeRoles | string>): readonly string[] {
  const answers = [...nodes.values()].filter((answer) => typeof answer !== 'string');
  if (answers.length <= nodes.size / 2) return [];
  const isHeard = (node: string): boolean =>
    answers.every(({ unheard }) => unheard?.includes(node) === false);
  return [...nodes.keys()].filter((node) => isLate(nodes.get(node)) && isHeard(node));
}

export class NodeQuestions {
  readonly #app: Pick<App, 'clock' | 'runtime' | 'applyMarks'>;
  readonly #host: () => Pick<HostView, 'nodes'>;

  constructor(app: Pick<App, 'clock' | 'runtime' | 'applyMarks'>, host: () => Pick<HostView, 'nodes'>) {
    this.#app = app;
    this.#host = host;
  }

  /** For each node its answer, or why there is none. */
  askAll<Type extends keyof NodeReports>(
    question: Question<Type>,
    timeoutMs: number,
    nodes = this.#host().nodes.nodes,
  ): Promise<ReadonlyMap<NodeId, NodeReports[Type] | string>> {
    return byNode(nodes, (node) => this.#ask(node, question, timeoutMs));
  }

  rolesOfAll(timeoutMs: number): Promise<ReadonlyMap<NodeId, TimedRoles | string>> {
    return byNode(this.#host().nodes.nodes, (node) => this.rolesOf(node, timeoutMs));
  }

  async rolesOf(node: NodeId, timeoutMs: number): Promise<TimedRoles | string> {
    const { clock } = this.#app;
    const askedAtMs = clock.nowMs();
    const roles = await this.#ask(node, { type: 'report-roles' }, timeoutMs);
    if (typeof roles === 'string') return roles;
    return { progress: [], ...roles, askedAtMs, answeredAtMs: clock.nowMs() };
  }

  async #ask<Type extends keyof NodeReports>(
    node: NodeId,
    question: Question<Type>,
    timeoutMs: number,
  ): Promise<NodeReports[Type] | string> {
    const lifecycle = this.#host().nodes;
    const { applyMarks } = this.#app;
    const withPlace = (why: string): string => {
      const place = applyMarks.placeOf(node);
      return place === undefined
        ? why
        : `${why}, and is ${place}. If it stays there, ${stoppingCommandAdvice}`;
    };
    if (!lifecycle.isOpen(node)) return withPlace(lifecycle.outageOf(node) ?? 'is starting');
    return this.#app.runtime
      .ref<ReportMessage, NodeReports[Type]>(`${node}/${nodeActorName}`)
      .ask(question, { timeoutMs })
      .catch(() => withPlace(lifecycle.outageOf(node) ?? `${lateAnswer} ${Math.round(timeoutMs)} ms`));
  }
}

async function byNode<T>(
  nodes: readonly NodeId[],
  ask: (node: NodeId) => Promise<T>,
): Promise<Map<NodeId, T>> {
  return new Map(await Promise.all(nodes.map(async (node) => [node, await ask(node)] as const)));
}
