/** A cluster whose members are processes of their own, linked by TLS on loopback. The bench's process is only a client. */

import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { invariant } from '@quorate/core';
import { newSecret } from '@quorate/core/internal';
import type { Scene } from '../../conditions/faults/faults.ts';
import type { NodeCounters } from '../../measurement/cost.ts';
import { CalledProcess } from '../../platform/called-process.ts';
import { freePorts } from '../../platform/free-ports.ts';
import type { MemberOptions, MemberRequests } from './member-process.ts';

type Member = CalledProcess<MemberRequests>;

const startMsMax = 60_000;

export class MemberProcesses {
  readonly #running = new Map<string, Member>();
  readonly #options = new Map<string, MemberOptions>();
  readonly #routeTo: (address: string) => Promise<string>;
  #isStopped = false;

  /** @param routeTo gives the address at which the other members reach one. The client uses the member's own. */
  constructor(routeTo = (address: string) => Promise.resolve(address)) {
    this.#routeTo = routeTo;
  }

  /** The faults of threads, disks and links, which each member injects for itself. */
  readonly faults: Scene['faults'] = {
    kill: (node) => this.#member(node).ask('onThread', 'kill', node),
    restart: (node) => this.#member(node).ask('onThread', 'restart', node),
    pause: (node) => this.#member(node).ask('onThread', 'pause', node),
    resume: (node) => this.#member(node).ask('onThread', 'resume', node),
    partition: (groups) => this.#onAll((member) => member.ask('partition', groups)),
    disk: (node, conditions) => this.#member(node).ask('disk', node, conditions),
    heal: () => this.#onAll((member) => member.ask('heal')),
  };

  /** Starts the members, and resolves with a client of them. Call {@link stop} afterwards, even if this fails. */
  async start({ stateMachine, ...options }: ClusterOptions): Promise<Cluster> {
    const { nodes: count, storage } = options;
    invariant(
      typeof count === 'number' && typeof storage === 'object' && 'directory' in storage,
      'the plan was checked',
    );
    const ports = await freePorts(count);
    const nodes = Object.fromEntries(
      ports.map((port, at) => [String.fromCharCode(97 + at), `127.0.0.1:${port}`]),
    );
    const secret = newSecret();
    const routes: Record<string, string> = {};
    for (const [node, address] of Object.entries(nodes)) routes[node] = await this.#routeTo(address);
    for (const [here, address] of Object.entries(nodes)) {
      const own = {
        here,
        nodes: { ...routes, [here]: address },
        storage: { directory: join(storage.directory, here) },
      };
      this.#options.set(here, { ...options, ...own, secret, stateMachine: stateMachine?.href });
    }
    await Promise.all(Object.keys(nodes).map((node) => this.restart(node)));
    await this.#onAll((member) => member.ask('ready'));
    return Cluster.connect({ nodes, secret, timeoutMs: startMsMax });
  }

  async counters(): Promise<NodeCounters[]> {
    const nodes = [...this.#options.keys()];
    return (await Promise.all(nodes.map((node) => this.#member(node).ask('counters', node, nodes)))).flat();
  }

  /** With SIGKILL. */
  async kill(node: string): Promise<void> {
    await this.#member(node).kill();
    this.#running.delete(node);
  }

  async restart(node: string): Promise<void> {
    const options = this.#options.get(node);
    if (options === undefined || this.#isStopped) return;
    const member: Member = new CalledProcess(new URL('./member-process.js', import.meta.url));
    this.#running.set(node, member);
    await member.ask('start', options);
  }

  /** The data is thrown away, so an orderly end would only take longer. */
  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#onAll((member) => member.kill());
  }

  #member(node: string): Member {
    const member = this.#running.get(node);
    invariant(member !== undefined, 'a fault strikes a member that runs');
    return member;
  }

  async #onAll(act: (member: Member) => Promise<void>): Promise<void> {
    await Promise.all([...this.#running.values()].map(act));
  }
}
