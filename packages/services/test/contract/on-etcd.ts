/** Runs a test of the contract on instances that share a simulated etcd. The test's nodes stand for etcd's members. */
import { servicesGroupName } from '@quorate/services';
import { noEtcdFaults, usualEtcdFaults } from '@quorate/simulation/internal';
import {
  type InstancesRun,
  simulateInstances,
} from '../../../simulation/test/instances/simulate-instances.ts';
import { commandKind } from '../../src/format/message.ts';
import counting, { openServicesGroup } from './counting-machine.ts';
import { type ContractTest, patient, type TestClient, type TestCluster } from './test-cluster.ts';

const nodes = ['a', 'b', 'c'];
const electionMs = 200;

export function runOnEtcd(test: ContractTest, seed: number): Promise<void> {
  const { faults = [], calm = [] } = test.simulation ?? {};
  const options = {
    seed,
    stateMachines: { [servicesGroupName]: counting },
    tuning: { snapshotEveryBytes: test.isLarge ? 2 ** 20 : 2 ** 14 },
    faults: faults === false || (faults !== true && faults.length === 0) ? noEtcdFaults : usualEtcdFaults,
    drifts: !calm.includes('clocks'),
  };
  return simulateInstances(options, (run) => test.run(testClusterOf(run)));
}

/** The twin is one store, which is down while these members have no leader. */
class EtcdMembers {
  readonly #run: InstancesRun;
  readonly #down = new Set<string>();
  readonly #cut = new Set<string>();
  #leader: string | undefined = 'a';

  constructor(run: InstancesRun) {
    this.#run = run;
  }

  async leader(): Promise<string> {
    await this.#run.until(() => this.#leader !== undefined);
    return this.#leader ?? this.leader();
  }

  async setDown(node: string, isDown: boolean): Promise<void> {
    this.#down[isDown ? 'add' : 'delete'](node);
    this.#review();
  }

  async setCut(link: string, isCut: boolean): Promise<void> {
    this.#cut[isCut ? 'add' : 'delete'](link);
    this.#review();
  }

  /** A member that is up and reaches another one. */
  #mayLead(node: string): boolean {
    const reaches = (other: string): boolean =>
      other !== node && !this.#down.has(other) && !this.#cut.has(`${node}>${other}`);
    return !this.#down.has(node) && nodes.some(reaches);
  }

  #review(): void {
    const { etcd, time } = this.#run;
    if (this.#leader !== undefined && this.#mayLead(this.#leader)) return;
    this.#leader = undefined;
    // Clients notice a member without a leader at once, because their requests ask for one.
    etcd.isLeaderless = true;
    time.after(electionMs, () => {
      this.#leader ??= nodes.find((node) => this.#mayLead(node));
      etcd.isLeaderless = this.#leader === undefined;
    });
  }
}

function testClusterOf(run: InstancesRun): TestCluster {
  const members = new EtcdMembers(run);
  return {
    isSimulated: true,
    nodes,
    faults: {
      kill: (node) => members.setDown(node, true),
      restart: (node) => members.setDown(node, false),
      link: ({ from, to, partitioned = false }) => members.setCut(`${from}>${to}`, partitioned),
      disk: (node, { hang }) => void members.setDown(node, hang !== undefined),
    },
    clock: run.clock,
    random: run.random.fork('workload'),
    addClient: () => addClient(run),
    leader: () => members.leader(),
    setMembers: () => Promise.reject(new Error('the members of etcd are not up to the app')),
    // The nearest thing to a change of everything below the state machine.
    async swapAlgorithm() {
      run.etcd.data.compact();
      await Promise.all(run.running.map((instance) => instance.restartThread()));
    },
    async leapWallClocks() {
      const ahead = await run.start({ wallSkewMs: 2 * 3_600_000 });
      // Idle sessions expire when a new one is opened, which its first command does.
      await (await openServicesGroup(ahead)).session().propose([commandKind.revoke, 0], patient);
      await ahead.stop();
    },
  };
}

function addClient(run: InstancesRun): TestClient {
  const instance = run.add();
  const { clock, stopped, isOnStore, leaseSlackMs } = instance;
  const setStore = async (conditions: object): Promise<void> => {
    if (instance.process.store === undefined) await instance.started;
    Object.assign(instance.store, conditions);
  };
  return {
    clock,
    stopped,
    isOnStore,
    leaseSlackMs,
    members: (options) => instance.members(options),
    openGroup: (name, options) => instance.openGroup(name, options),
    pause: async () => instance.pause(),
    kill: async () => instance.kill(),
    mute: () => setStore({ isCutOff: true }),
    deafen: () => setStore({ isDeaf: true }),
    recover() {
      instance.resume();
      return setStore({ isCutOff: false, isDeaf: false });
    },
  };
}
