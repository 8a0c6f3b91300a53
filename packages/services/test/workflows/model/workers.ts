/** Two workers, and what happens to them: deploys and rollbacks, kills, freezes, cut links and outages. */
import { pause } from '@quorate/core/internal';
import { Workflows } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect } from 'vitest';
import { patient } from '../contract.ts';
import { type Attempt, type Code, definitionOf } from './code.ts';
import type { Outside } from './outside.ts';
import type { Plan } from './plan.ts';

export const faultyMs = 16_000;
const ttlMs = 1_000;
const names = ['left', 'right'];

export class Workers {
  readonly #cluster: WorkloadCluster;
  readonly #outside: Outside;
  readonly #opened = new Map<string, { readonly version: number; readonly runs: Workflows<Plan, string> }>();
  readonly #struck = new Set<string>();
  /** Those that are struck during their next attempt, which is likely to be part of a direct turn. */
  readonly #marked = new Set<string>();
  #isFaulty = true;

  constructor(cluster: WorkloadCluster, outside: Outside) {
    this.#cluster = cluster;
    this.#outside = outside;
    for (const name of names) this.#start(name, { ...this.#drawCode(), release: 'usual' });
  }

  deploy(code: Code): void {
    for (const name of names) this.#start(name, code);
  }

  /** The runs as one of the workers has opened them, unless it has another version. It may soon be struck. */
  draw(version?: number): Workflows<Plan, string> | undefined {
    const { random } = this.#cluster;
    const name = random.chance(0.5) ? 'left' : 'right';
    const opened = this.#opened.get(name);
    // A worker that survives its strike tries the fencing.
    if (random.chance(0.15)) void this.#strike(name, random.next() * 8, 0.2);
    else if (random.chance(0.1)) this.#marked.add(name);
    return version === undefined || opened?.version === version ? opened?.runs : undefined;
  }

  /** Causes faults until they and `load` have ended, and then heals them. */
  async sufferDuring(load: Promise<unknown>): Promise<void> {
    const { random, faults } = this.#cluster;
    const strikes = [...names, ...names].map((name) => this.#strike(name, random.below(faultyMs)));
    await Promise.all([load, ...strikes, random.chance(0.5) && this.#outage(random.below(faultyMs / 2))]);
    this.#isFaulty = false;
    await faults.heal();
  }

  #drawCode(): Code {
    const { random } = this.#cluster;
    return { version: random.chance(0.65) ? 2 : 1, release: random.chance(0.2) ? 'other' : 'usual' };
  }

  /** Kills the worker of this name, if there is one. */
  #start(name: string, code: Code): void {
    const { random } = this.#cluster;
    const client = this.#cluster.addClient(name);
    const worker = { clock: client.clock, kill: () => this.#start(name, code) };
    const attempt: Attempt = (...given) => {
      if (this.#marked.delete(name)) void this.#strike(name, 0, 0);
      return this.#outside.attempt(worker, ...given).finally(() => {
        // The next milliseconds have the commits, which a fault at a random time would rarely meet.
        if (random.chance(0.04)) void this.#strike(name, random.next() * 8);
      });
    };
    const options = { ...patient, ttlMs, eager: random.chance(0.8) };
    this.#opened.delete(name);
    Workflows.open(client, 'order', definitionOf(code, attempt), options).then(
      (runs) => this.#opened.set(name, { version: code.version, runs }),
      (error: unknown) => expect(error).toMatchObject({ code: 'ERR_STOPPED' }),
    );
  }

  async #strike(name: string, afterMs: number, killChance = 0.5): Promise<void> {
    const { random, faults, clock, nodes } = this.#cluster;
    await pause(clock, afterMs);
    if (!this.#isFaulty || this.#struck.has(name)) return;
    if (random.chance(killChance)) return this.#start(name, this.#drawCode());
    this.#struck.add(name);
    await (random.chance(0.5) ? faults.pause(name) : faults.isolate(name, 'out'));
    await pause(clock, random.below(4 * ttlMs));
    await faults.resume(name);
    for (const to of nodes) await faults.link({ from: name, to, partitioned: false });
    this.#struck.delete(name);
  }

  /** Either all workers or all nodes are down. */
  async #outage(afterMs: number): Promise<void> {
    const { random, faults, clock, nodes } = this.#cluster;
    await pause(clock, afterMs);
    const isOfNodes = random.chance(0.5);
    for (const name of isOfNodes ? nodes : names) await faults.kill(name);
    await pause(clock, random.below(6_000));
    if (isOfNodes) await Promise.all(nodes.map((node) => faults.restart(node)));
    else this.deploy(this.#drawCode());
  }
}
