/**
 * Keeps a member with an address from being ready until it has its share of the services' data. This is checked once
 * after each start, in the background, because it can take longer than a readiness probe waits.
 */

import { hasForeignName } from '@quorate/consensus/format/names';
import { messageOf, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { ServiceDefinition, ServiceRegistry } from '../groups/service-registry.ts';

const catalogTimeoutMs = 10_000;

export class MemberFill {
  readonly #cluster: ActorSource;
  readonly #named: Pick<NamedGroups, 'refresh'>;
  readonly #checks: ReadonlyMap<string, ServiceDefinition['checkFill']>;
  /** A run that has failed is removed, so that the next question starts another. */
  readonly #runs = new Map<NodeId, Promise<void>>();
  readonly #reasons = new Map<NodeId, string>();

  constructor(cluster: ActorSource, named: Pick<NamedGroups, 'refresh'>, registry: ServiceRegistry) {
    this.#checks = registry.all('checkFill');
    this.#cluster = cluster;
    this.#named = named;
  }

  /**
   * @param voters own members that have their vote, because nothing is copied to the others
   * @returns a sentence for each of them that is not filled
   */
  async reasonsNotReady(voters: readonly NodeId[], timeoutMs: number): Promise<Record<string, string>> {
    if (this.#checks.size === 0) return {};
    for (const node of voters) if (!this.#runs.has(node)) this.#runs.set(node, this.#run(node));
    await inTime(this.#cluster.clock, timeoutMs, Promise.all(this.#runs.values()), () => []);
    return Object.fromEntries(
      Array.from(this.#reasons, ([node, reason]) => [node, `node ${node} ${reason}`]),
    );
  }

  async #run(node: NodeId): Promise<void> {
    if (!this.#reasons.has(node)) this.#reasons.set(node, 'is checking whether it has its share of the data');
    try {
      const groups = await this.#named.refresh({ timeoutMs: catalogTimeoutMs });
      for (const { name } of groups.filter((group) => !hasForeignName(group)))
        for await (const reason of this.#checks.get(name)?.(this.#cluster, node) ?? [])
          this.#reasons.set(node, reason);
      this.#reasons.delete(node);
    } catch (error) {
      this.#reasons.set(node, `cannot check whether it has its share of the data (${messageOf(error)})`);
      this.#runs.delete(node);
    }
  }
}
