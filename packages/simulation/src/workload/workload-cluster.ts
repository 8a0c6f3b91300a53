/** A simulated cluster as a workload sees it. */
import type { ChangeOptions, EpochOrder, StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/internal';
import type { Random } from '@quorate/core';
import { appName } from '../cluster/simulated-app.ts';
import { checkAmong, checkRelease, withAlgorithmSource } from './options.ts';
import type { Release } from './releases.ts';
import { ScriptedFaults } from './scripted-faults.ts';
import { WorkloadClient } from './workload-client.ts';
import type { WorkloadRun } from './workload-run.ts';

/** What `simulateCluster` hands to a workload. It is itself the client `app`, whose clock does not drift. */
export class WorkloadCluster<D extends AnyDefinition = StateMachineDefinition> extends WorkloadClient<D> {
  readonly faults: ScriptedFaults;
  /** For the choices of the workload: drawn from the seed. */
  readonly random: Random;
  readonly #run: WorkloadRun;

  constructor(run: WorkloadRun) {
    super(run, appName);
    this.faults = new ScriptedFaults(run);
    this.random = run.random.fork('workload');
    this.#run = run;
  }

  /** The names of the nodes, up or down. */
  get nodes(): readonly string[] {
    return this.#run.cluster.members;
  }

  /**
   * Starts another client. One that had this name is killed.
   * @throws CodedError ERR_OPTION_INVALID
   */
  addClient<C extends AnyDefinition = D>(name: string): WorkloadClient<C> {
    return new WorkloadClient(this.#run, name);
  }

  /**
   * Installs another release of the app. A node has it from its next start on, and a client if it is added afterwards.
   * @param processes names of nodes and clients; by default all, also future ones
   * @throws CodedError ERR_OPTION_INVALID
   */
  deploy(release: Release, processes?: readonly string[]): void {
    checkAmong('release', Object.keys(release), ['stateMachine', 'stateMachines']);
    checkRelease(release);
    this.#run.releases.deploy(release, processes);
  }

  /**
   * Waits until a node leads. One that is paused or cut off counts until it steps down or another is elected.
   * @param group the name of an opened group; by default the group of `stateMachine`
   */
  async leader(group?: string): Promise<string> {
    const { cluster, namedGroups } = this.#run;
    if (group !== undefined) checkAmong('group', [group], [...namedGroups.keys()]);
    return this.#run.waitFor(() => cluster.leader(group === undefined ? 0 : namedGroups.get(group)));
  }

  /** As `Cluster.reconfigure`; the algorithm may also be a path. */
  async reconfigure(order: EpochOrder, options: ChangeOptions = {}): Promise<number> {
    return this.#run.app.orders.reconfigure(withAlgorithmSource(order), options);
  }

  /** As `Cluster.replace`. */
  replace(node: string, options: ChangeOptions = {}): Promise<number> {
    return this.#run.app.orders.replace(node, options);
  }
}
