/**
 * What the members of a cluster with addresses say that they run. Each gets its state machines and service actors from
 * its own process, so they may differ.
 */

import type { NamedGroup, WantedGroup } from '@quorate/consensus/format/group-catalog';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { ModulesMessage, ModulesReport, ServiceStep } from '@quorate/consensus/format/node-message';
import { unknownProtocolText } from '@quorate/consensus/format/recognized-texts';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { CodedError, type NodeId, optionInvalid } from '@quorate/core';
import type { NodeRuntime } from '@quorate/core/internal';
import type { MemberModules } from '../groups/named-groups.ts';
import type { HostView } from './host.ts';

type Reports = ReadonlyMap<NodeId, ModulesReport>;

/** The link to a member that hangs is closed earlier than this. */
const answerMs = 5_000;

export class MemberReports implements MemberModules {
  readonly #runtime: Pick<NodeRuntime, 'ref'>;
  readonly #host: () => Pick<HostView, 'nodes' | 'identity' | 'isOnlyClient'>;
  readonly #latest = new Map<NodeId, ModulesReport>();

  constructor(
    runtime: Pick<NodeRuntime, 'ref'>,
    host: () => Pick<HostView, 'nodes' | 'identity' | 'isOnlyClient'>,
  ) {
    this.#runtime = runtime;
    this.#host = host;
  }

  /** The last answer of each node that has ever answered, even if it is unreachable now. */
  get latest(): Reports {
    const { nodes } = this.#host().nodes;
    return new Map([...this.#latest].filter(([node]) => nodes.includes(node)));
  }

  /**
   * Never rejects.
   * @param key the state machine whose versions are wanted
   * @returns the answers of the nodes that can be reached
   */
  async ask(
    timeoutMs = answerMs,
    key?: string,
    more?: Pick<ModulesMessage, 'withProtocols'>,
  ): Promise<Reports> {
    const { nodes } = this.#host();
    const answers = new Map<NodeId, ModulesReport>();
    const ask = async (node: NodeId): Promise<void> => {
      const report = await this.#runtime
        .ref<ModulesMessage, ModulesReport>(`${node}/${nodeActorName}`)
        .ask({ type: 'report-modules', key: key ?? null, ...more }, { timeoutMs });
      answers.set(node, report);
      this.#latest.set(node, report);
    };
    await Promise.allSettled(nodes.nodes.filter((node) => nodes.isOpen(node)).map(ask));
    return new Map([...answers].sort(([one], [other]) => (one < other ? -1 : 1)));
  }

  /** For the errors of calls. It uses the node's last answer. */
  lackOf(node: NodeId, key: string | undefined): string | undefined {
    return key !== undefined && lacks(this.#latest.get(node), key) ? lacksModule(key) : undefined;
  }

  get isClient(): boolean {
    return this.#host().isOnlyClient === true;
  }

  async newestVersion(key: string): Promise<number> {
    const reports = [...(await this.ask(answerMs, key)).values()];
    const newest = reports.flatMap(({ versions }) => versions?.at(-1) ?? []);
    if (newest.length > 0) return Math.min(...newest);
    if (reports.length === 0 || reports.some((report) => !lacks(report, key)))
      throw new CodedError('ERR_NO_QUORUM', `no member has loaded the state machine ${key} in time`, { key });
    const keys = [...new Set(reports.flatMap((report) => report.keys ?? []))].join(', ') || 'there is none';
    throw optionInvalid('stateMachine', key, `a key of the members' option stateMachines (${keys})`);
  }

  async firstVersion(
    { name, key, version }: WantedGroup,
    placed: readonly NodeId[] | undefined,
    timeoutMs: number,
  ): Promise<number> {
    const members = placed ?? this.#host().identity.members;
    const reports = await this.ask(Math.min(timeoutMs, answerMs), key);
    // A member supplies a module by opening its group, so the others may follow. A client cannot, and would leave a group
    // behind that never runs, and that blocks backups and changes.
    if (this.isClient) requireMajority({ name, key, members }, reports, 'was not created');
    const told = [...reports].flatMap(([node, { versions }]) =>
      versions !== null && members.includes(node) ? [{ node, versions }] : [],
    );
    const candidates = (told[0]?.versions ?? [version]).filter((one) => one <= version);
    const common = candidates.findLast((one) => told.every(({ versions }) => versions.includes(one)));
    if (common !== undefined) return common;
    const found = told.map(({ node, versions }) => `${node} has ${versions.join(' and ')}`).join(', ');
    const line = `group ${name} was not created, because its members have no version of the state machine ${key} in common that is at most ${version}: ${found}`;
    throw new CodedError('ERR_MODULE_INVALID', line, { name, key, nodes: told.map(({ node }) => node) });
  }

  async requireMajorities(groups: readonly NamedGroup[]): Promise<void> {
    const reports = await this.ask();
    for (const { name, key, placement } of groups) {
      const members = placement?.members ?? this.#host().identity.members;
      requireMajority({ name, key, members }, reports, 'cannot run');
    }
  }

  async requireProtocol(algorithm: string, members: readonly NodeId[]): Promise<void> {
    const reports = await this.ask(answerMs, undefined, { withProtocols: true });
    const nodes = members.filter((node) => reports.get(node)?.protocols?.includes(algorithm) === false);
    if (members.length - nodes.length >= majoritySize(members.length)) return;
    const line = `the algorithm ${JSON.stringify(algorithm)} ${unknownProtocolText} on ${nodes.join(', ')}, so it would have no majority. Nothing was changed`;
    throw new CodedError('ERR_MODULE_INVALID', line, { algorithm, nodes });
  }

  /**
   * The service actors whose data needs this step of their library, each with a node that runs it.
   * @throws CodedError ERR_NO_QUORUM if no node answers
   */
  async actorsWith(step: ServiceStep): Promise<ReadonlyMap<string, NodeId>> {
    if ((await this.ask()).size === 0)
      throw new CodedError('ERR_NO_QUORUM', 'no member has said which service actors it runs', {});
    return new Map(
      [...this.latest].flatMap(([node, { actors }]) =>
        actors.flatMap(([name, steps]) => (steps.includes(step) ? [[name, node] as const] : [])),
      ),
    );
  }
}

/** A sentence for each module that a node needs for one of these groups and does not have. */
export function missingModules(reports: Reports, groups: readonly NamedGroup[]): readonly string[] {
  return [...reports].flatMap(([node, report]) => {
    const keys = groups
      .filter(({ key, placement }) => lacks(report, key) && placement?.members.includes(node) !== false)
      .map(({ key }) => key);
    return [...new Set(keys)].map((key) => `node ${node} ${lacksModule(key)}`);
  });
}

function requireMajority(
  {
    name,
    key,
    members,
  }: { readonly name: string; readonly key: string; readonly members: readonly NodeId[] },
  reports: Reports,
  consequence: string,
): void {
  const nodes = members.filter((node) => lacks(reports.get(node), key));
  if (members.length - nodes.length >= majoritySize(members.length)) return;
  const line = `group ${name} ${consequence}: ${nodes.map((node) => `${node} ${lacksModule(key)}`).join(', ')}`;
  throw new CodedError('ERR_MODULE_INVALID', line, { name, key, nodes });
}

function lacks(report: ModulesReport | undefined, key: string): boolean {
  return report?.keys?.includes(key) === false;
}

function lacksModule(key: string): string {
  return `lacks the module of the state machine ${key}`;
}
