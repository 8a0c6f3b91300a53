/** Gathers the metrics and the health of a cluster when the app asks for them. */

import type { Client } from '@quorate/consensus/client/client';
import { type CallOptions, checkOptionNames } from '@quorate/consensus/client/waiting-call';
import type { NodeMetrics, OperationMetrics } from '@quorate/consensus/format/node-message';
import { CodedError, messageOf, type NodeId } from '@quorate/core';
import { abortedBy, inTime, mapSettled, onAbort, withCaller } from '@quorate/core/internal';
import { type DiskSpace, knownSpace } from '@quorate/storage/internal';
import type { App } from '../app/app.ts';
import type { Host, HostView } from '../app/host.ts';
import { missingModules } from '../app/member-reports.ts';
import type { RowCatalog } from '../groups/environment.ts';
import { platformOf } from '../platform/platform.ts';
import { type ClusterHealth, type HealthFindings, judgeHealth } from './cluster-health.ts';
import { LateReads } from './late-reads.ts';
import { answersIn, NodeQuestions, slowNodesOf } from './node-questions.ts';
import type { Observer } from './observer.ts';
import { type ReadyOptions, reasonsNotReady } from './readiness.ts';
import { catchUpMsMax, LagWatch, type TimedRoles } from './replica-lag.ts';
import { ServiceHealth } from './service-health.ts';
import { UnlistedGroups } from './unlisted-groups.ts';
import { wrongClocks } from './wrong-clocks.ts';

/** The result of `Cluster.metrics`. Everything outside `nodes` is counted by this process, across all groups. */
export interface ClusterMetrics {
  /**
   * Commands that were answered. The latency is from the sending of a batch to its answer, retries included. A call that
   * a busy durable actor postpones is sent as a new command, so its whole duration is only in `Cluster.prometheus`.
   */
  readonly commands: OperationMetrics;
  /** Queries that were answered, without those that `wait`. */
  readonly reads: OperationMetrics;
  /** Commands that were proposed and not sent yet. */
  readonly commandsQueued: number;
  /** Commands that were sent and not answered yet. */
  readonly commandsInFlight: number;
  /** The number of `leader` events so far. */
  readonly elections: number;
  /** How often the thread of a node was started after the start of the cluster. */
  readonly nodeStarts: number;
  /**
   * For each node 1 if it has answered, and 0 if it is down, hangs or has not opened its disk. The process of a member
   * with an address lists only its own nodes, here and in `nodes`.
   */
  readonly up: Readonly<Record<string, number>>;
  /** The metrics of each node that has answered. */
  readonly nodes: Readonly<Record<string, NodeMetrics>>;
}

export interface Verdicts {
  readonly health: ClusterHealth;
  readonly isReady: boolean;
  readonly disk: DiskSpace | undefined;
}

export interface ClusterMonitorParts {
  readonly app: App;
  readonly host: () => HostView & Pick<Host, 'problems'>;
  /** Of the group's state machine, as the app has it. */
  readonly versionOf: (group: number) => number | undefined;
  readonly rowCatalog: () => RowCatalog | undefined;
  /** Undefined in memory, on a store and in a client. */
  readonly directory?: string | undefined;
}

interface Look extends HealthFindings {
  readonly nodes: ReadonlyMap<NodeId, TimedRoles | string>;
}

const timeoutMsDefault = 1_000;
/** An answer that takes longer is of no use to a monitor. */
const waitMsMax = 60_000;
/** Between two looks at a cluster that is unavailable. */
const pauseMs = 50;
/** Before a follower that lacks entries is asked again. It doubles each time. */
const followMsMin = 10;
/** As the nodes judge their own disks. */
const hungTimeouts = 4;
const groupsAtOnce = 64;

export class ClusterMonitor {
  readonly unlisted: UnlistedGroups;
  readonly #parts: ClusterMonitorParts;
  readonly #services: ServiceHealth;
  readonly #nodes: NodeQuestions;
  #nodeStarts = 0;
  /** Scrapes share it, so that a disk that hangs takes only one thread of Node's pool. */
  #space: Promise<DiskSpace | undefined> | undefined;

  constructor(parts: ClusterMonitorParts) {
    this.#parts = parts;
    this.unlisted = new UnlistedGroups(parts);
    this.#services = new ServiceHealth(parts.app, parts.host);
    this.#nodes = new NodeQuestions(parts.app, parts.host);
  }

  nodeStarted(): void {
    this.#nodeStarts += 1;
  }

  /** See `Cluster.metrics`. */
  async metrics(options: CallOptions): Promise<ClusterMetrics> {
    const { clients, traffic, clock, network } = this.#parts.app;
    const withinMs = withinMsOf(options);
    // Each member's process is scraped, so the metrics of a node would otherwise be counted several times.
    const own = network?.ownMembers ?? [];
    const ask = () =>
      this.#nodes.askAll({ type: 'report-metrics' }, withinMs, own.length > 0 ? own : undefined);
    const answers = [...(await this.#unlessEnded(options, ask))];
    const { commands, reads, commandsInFlight, elections } = traffic;
    return {
      commands: commands.read(clock.nowMs()),
      reads: reads.read(clock.nowMs()),
      commandsQueued: clients.commandsQueued(),
      commandsInFlight,
      elections,
      nodeStarts: this.#nodeStarts,
      up: Object.fromEntries(answers.map(([node, answer]) => [node, typeof answer === 'string' ? 0 : 1])),
      nodes: Object.fromEntries(
        answers.flatMap(([node, answer]) => (typeof answer === 'string' ? [] : [[node, answer] as const])),
      ),
    };
  }

  /** For `Cluster.prometheus`. */
  async verdicts(options: CallOptions): Promise<Verdicts> {
    const { app, directory } = this.#parts;
    const timeoutMs = withinMsOf(options);
    if (directory !== undefined)
      this.#space ??= knownSpace(platformOf(app.clock).fileSystem, directory).finally(() => {
        this.#space = undefined;
      });
    const [health, isReady, disk] = await Promise.all([
      this.health(options),
      this.ready({ timeoutMs, ...(options.signal && { signal: options.signal }) }).then(
        () => true,
        () => false,
      ),
      this.#space && inTime(app.clock, timeoutMs, this.#space, () => undefined),
    ]);
    return { health, isReady, disk };
  }

  /** See `Observer.survey`. */
  survey(groups: readonly number[], timeoutMs: number): ReturnType<Observer['survey']> {
    return this.#unlessEnded({}, () => this.#nodes.askAll({ type: 'report-metrics', groups }, timeoutMs));
  }

  /** See `Observer.surveySyncs`. */
  surveySyncs(timeoutMs: number): ReturnType<Observer['survey']> {
    return this.#unlessEnded({}, () =>
      this.#nodes.askAll({ type: 'report-metrics', withSlowSyncs: true }, timeoutMs),
    );
  }

  /** See `Cluster.health`. */
  async health(options: CallOptions): Promise<ClusterHealth> {
    const health = await this.#judge(options);
    // How many failures etcd tolerates depends on its own members, which an instance does not see.
    const { failuresTolerated: _, ...onEtcd } = health;
    return this.#parts.app.isOnStore ? onEtcd : health;
  }

  /** It looks again while there is time, as a call would wait for an election. */
  async #judge(options: CallOptions): Promise<ClusterHealth> {
    const { clock, stopped } = this.#parts.app;
    const withinMs = withinMsOf(options);
    const deadlineMs = clock.nowMs() + withinMs;
    const slowNodes = new Set<string>();
    const reads = new LateReads(clock);
    let earlier: Look['nodes'] = new Map();
    try {
      for (;;) {
        const lookMs = Math.max(1, Math.min(withinMs / 2, deadlineMs - clock.nowMs()));
        const findings = await this.#unlessEnded(options, () => this.#look(lookMs, { reads, deadlineMs }));
        const health = judgeHealth(findings);
        for (const node of slowNodesOf(findings.nodes)) slowNodes.add(node);
        // With less time left, nodes that work would be taken for hung.
        const isLast = deadlineMs - clock.nowMs() < pauseMs + withinMs / 4;
        if (health.status !== 'unavailable' && (findings.services !== null || isLast)) {
          const untilMs = Math.min(deadlineMs - withinMs / 10, clock.nowMs() + catchUpMsMax);
          return judgeHealth({
            ...findings,
            ...(await this.#lagAndClocks({ latest: findings.nodes, earlier }, untilMs, options)),
          });
        }
        if (isLast) return judgeHealth({ ...findings, lastLook: { slowNodes } });
        earlier = findings.nodes;
        await this.#pause(options, pauseMs);
      }
    } catch (error) {
      if (!stopped.aborted) throw error;
      return { status: 'unavailable', problems: [messageOf(stopped.reason)], failuresTolerated: 0 };
    }
  }

  /** See `Cluster.ready`. */
  async ready(options: ReadyOptions): Promise<void> {
    const { app, host } = this.#parts;
    const { clock, clients } = app;
    checkOptionNames(options);
    const deadlineMs = clock.nowMs() + (options.timeoutMs ?? Number.POSITIVE_INFINITY);
    let targets: Map<Client, number> | undefined;
    let reasons: Record<string, string> = {};
    do {
      const timeoutMs = Math.max(1, Math.min(timeoutMsDefault, deadlineMs - clock.nowMs()));
      const [nodes, index, ofServices] = await this.#unlessEnded(options, () =>
        Promise.all([
          this.#nodes.askAll({ type: 'report-roles' }, timeoutMs),
          clients
            .of(0)
            .barrier({ timeoutMs })
            .catch(() => undefined),
          app.network?.reasonsNotReady(timeoutMs),
        ]),
      );
      // The targets are fixed once, or nodes that follow a busy leader would never count as caught up.
      if (index !== undefined)
        targets ??= (await this.#unlessEnded(options, () => this.#targets(deadlineMs))).set(
          clients.of(0),
          index,
        );
      const { identity, here } = host();
      const findings = { nodes, members: identity.members, here, isConfirmed: index !== undefined };
      let found = { ...ofServices, ...reasonsNotReady({ ...findings, targets: targets ?? new Map() }) };
      const fill = app.network?.fill;
      if (fill !== undefined && Object.keys(found).length === 0) {
        const voters = here.filter((node) => identity.members.includes(node));
        const leftMs = Math.max(1, Math.min(timeoutMs, deadlineMs - clock.nowMs()));
        found = await this.#unlessEnded(options, () => fill.reasonsNotReady(voters, leftMs));
      }
      if (Object.keys(found).length === 0) return;
      // A last look that had hardly any time says less than the one before.
      if (timeoutMs >= pauseMs || Object.keys(reasons).length === 0) reasons = found;
      await this.#pause(options, pauseMs);
    } while (clock.nowMs() < deadlineMs);
    const causes = Object.values(reasons).concat(host().isolationNote ?? []);
    const line = `the cluster was not ready within ${options.timeoutMs} ms: ${causes.join('; ')}`;
    throw new CodedError('ERR_NO_QUORUM', line, { reasons });
  }

  /**
   * For each group, an index that the own nodes have to reach. A member with an address may have missed much while the
   * others went on, also in groups that this process has not opened, so there the leader of every group is asked.
   */
  async #targets(deadlineMs: number): Promise<Map<Client, number>> {
    const { app, host } = this.#parts;
    const { clients, clock } = app;
    const { here, tuning, identity } = host();
    if (app.network === undefined || here.length === 0) return committedIn(clients.started.values());
    const withinMs = (): number =>
      Math.max(1, Math.min(hungTimeouts * tuning.electionTimeoutMs[1], deadlineMs - clock.nowMs()));
    const named = await inTime(clock, withinMs(), app.namedClients(), () => []);
    const all = [...Array.from({ length: identity.groups }, (_, group) => clients.of(group)), ...named];
    const confirmed = new Map<Client, number>();
    // A group without a leader has no index to reach, and `health()` reports it.
    await mapSettled(all, groupsAtOnce, async (client) =>
      confirmed.set(client, await client.barrier({ timeoutMs: withinMs() })),
    );
    // The controller watches every group, also one whose module the app supplies only when this process is ready.
    const keys = [undefined, ...app.modules.keys()];
    const used = [...clients.started].filter(([group]) => keys.includes(app.connection.named.keyOf(group)));
    return new Map([...committedIn(used.map(([, client]) => client)), ...confirmed]);
  }

  async #look(
    timeoutMs: number,
    { reads, deadlineMs }: { reads: LateReads; deadlineMs: number },
  ): Promise<Look> {
    const { app, host, versionOf, rowCatalog } = this.#parts;
    const { clients, connection, network } = app;
    const first = clients.of(0);
    const readMs = Math.max(timeoutMs, deadlineMs - app.clock.nowMs());
    const [nodes, isConfirmed, members, services, reports, catalog, troubledRuns, own] = await Promise.all([
      this.#nodes.rolesOfAll(timeoutMs),
      reads.isInTime(first.barrier({ timeoutMs: readMs }), timeoutMs),
      first.listMembers({ timeoutMs }).catch(() => []),
      this.#services.findings(timeoutMs),
      network?.reports.ask(timeoutMs),
      // With addresses, a group may be missing from every node's answer, and other processes may depend on it.
      network === undefined ? [] : connection.named.refresh({ timeoutMs }).catch(() => undefined),
      // The node reports an outage of the database.
      rowCatalog()
        ?.troubledRuns({ timeoutMs })
        .catch(() => undefined),
      // The nodes report why a group does not answer.
      Promise.all(Array.from(app.healthChecks, (check) => check({ timeoutMs }).catch(() => []))),
      network === undefined && this.unlisted.refresh(timeoutMs),
    ]);
    return {
      nodes,
      isConfirmed: isConfirmed && catalog !== undefined,
      hasProgressed: reads.review(nodes),
      members,
      memberCount: host().identity.members.length,
      missingModules: missingModules(reports ?? new Map(), catalog ?? []),
      // With addresses, the line above names them for each member.
      unlistedGroups: network === undefined ? this.unlisted.warning : undefined,
      isolationNote: host().isolationNote,
      shortage: platformOf(app.clock).shortage?.(),
      ownProblems: [...new Set(own.flat())],
      services,
      troubledRuns,
      usedGroups: [...clients.groups(), ...(catalog ?? []).map(({ number }) => number)],
      failureOf: (node) => clients.failureOf(node as NodeId) ?? reports?.get(node as NodeId)?.failure,
      nameOf: (group) => connection.named.nameOf(group),
      versionOf,
      hungAfterMs: hungTimeouts * host().tuning.electionTimeoutMs[1],
    };
  }

  /** Returns as soon as every follower has caught up, which takes about a heartbeat after a write. */
  async #lagAndClocks(
    looks: Record<'latest' | 'earlier', Look['nodes']>,
    untilMs: number,
    options: CallOptions,
  ): Promise<Pick<HealthFindings, 'lag' | 'wrongClocks'>> {
    const { clock } = this.#parts.app;
    const nodes = answersIn(looks.latest);
    const leftMs = (): number => Math.max(0, untilMs - clock.nowMs());
    const pause = (ms: number): Promise<void> => this.#pause(options, ms);
    // Without time to ask again, the entries that are on their way from a slow leader would count as lag.
    const watch =
      leftMs() > followMsMin ? new LagWatch(nodes) : LagWatch.between(answersIn(looks.earlier), nodes);
    const follow = async (node: NodeId): Promise<void> => {
      for (let waitMs = followMsMin; watch.isWaitingFor(node) && leftMs() > followMsMin; waitMs *= 2) {
        await pause(Math.min(waitMs, leftMs() / 2));
        const roles = await this.#nodes.rolesOf(node, Math.max(1, leftMs()));
        if (typeof roles !== 'string') watch.update(node, roles);
      }
    };
    await this.#unlessEnded(options, () => Promise.all([...nodes.keys()].map(follow)));
    return {
      lag: watch.lag(clock.nowMs(), this.#parts.host().tuning.heartbeatMs),
      wrongClocks: wrongClocks(nodes, clock.wallMs() - clock.nowMs()),
    };
  }

  #pause(options: CallOptions, ms: number): Promise<void> {
    return this.#unlessEnded(options, (ended) => inTime(this.#parts.app.clock, ms, ended, () => undefined));
  }

  /** Runs `step`, unless the caller aborts or the cluster stops. @param step gets a promise that rejects then */
  async #unlessEnded<T>({ signal }: CallOptions, step: (ended: Promise<never>) => Promise<T>): Promise<T> {
    const { stopped } = this.#parts.app;
    const aborted = () => abortedBy(signal);
    if (stopped.aborted) throw withCaller(stopped.reason);
    if (signal?.aborted === true) throw aborted();
    const unwatch: (() => void)[] = [];
    const ended = new Promise<never>((_, reject) => {
      unwatch.push(onAbort(stopped, () => reject(stopped.reason)));
      if (signal !== undefined) unwatch.push(onAbort(signal, () => reject(aborted())));
    });
    try {
      return await Promise.race([ended, step(ended)]);
    } catch (error) {
      throw withCaller(error);
    } finally {
      for (const stopWatching of unwatch) stopWatching();
    }
  }
}

/** @throws CodedError ERR_OPTION_INVALID */
function withinMsOf(options: CallOptions): number {
  checkOptionNames(options);
  return Math.min(options.timeoutMs ?? timeoutMsDefault, waitMsMax);
}

function committedIn(clients: Iterable<Client>): Map<Client, number> {
  const highest = (client: Client): number =>
    Math.max(0, ...Array.from(client.statuses.values(), (status) => status.commitIndex));
  return new Map(Array.from(clients, (client) => [client, highest(client)]));
}
