// @module-tag slow
/** A guest whose links close costs the nodes nothing afterwards, and one that reconnects is served in full. */

import { encodeBackupRequest } from '@quorate/cluster/format/backup-message';
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { encodeReplicaMessage } from '@quorate/consensus/format/message-codec';
import { replicaActorName } from '@quorate/consensus/format/names';
import type { NodeId } from '@quorate/core';
import type { NodeRuntime } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { upTo } from '../../core/test/sequences.ts';
import type { ClientNode } from '../src/cluster/simulated-cluster.ts';
import type { WorkloadRun } from '../src/workload/workload-run.ts';
import { patient, playInside, type Workload } from './placed-workloads.ts';

/** How often the replicas have run a query. */
let queries = 0;

/** A query waits until the counter has reached its number. */
const counter = defineStateMachine<null, number, number>({ version: 1 }, () => {
  let count = 0;
  return {
    apply(_, { notify }) {
      notify('count');
      return ++count;
    },
    query(least) {
      queries += 1;
      return count >= least ? count : new NotYet('count');
    },
    snapshot: () => count,
    restore(saved) {
      count = saved as number;
    },
  };
});

const placedGroup = 4_096;
const play = (workload: Workload) =>
  playInside({ seed: 1, stateMachine: counter, stateMachines: { counter } }, workload);
const runtimesOf = (run: WorkloadRun): NodeRuntime[] =>
  run.cluster.nodes.flatMap(({ runtime }) => runtime ?? []);
/** A message to a guest without a link is a dead letter. */
const deadLettersOf = (run: WorkloadRun): number[] => runtimesOf(run).map((one) => one.inspect().deadLetters);

function join(run: WorkloadRun, name: string | number): ClientNode {
  const guest = run.cluster.addClientNode(`app~${name}` as NodeId);
  // This links the client to the nodes, but not yet as a guest.
  guest.clients.of(0);
  reconnect(run, guest);
  return guest;
}

function leave(run: WorkloadRun, guest: ClientNode): void {
  guest.clock.end();
  for (const runtime of runtimesOf(run)) runtime.detachLink(guest.name, 'closed');
}

function reconnect(run: WorkloadRun, guest: ClientNode): void {
  const { network } = run.cluster;
  for (const runtime of runtimesOf(run)) {
    runtime.attachLink(guest.name, { ...network.connect(runtime.node, guest.name), isGuest: true });
    guest.runtime.attachLink(runtime.node, network.connect(guest.name, runtime.node));
    guest.clients.nodeDown(runtime.node);
    guest.clients.nodeUp(runtime.node);
  }
}

test('after 2,000 guests have watched, waited and left, the nodes send and compute nothing for them', () =>
  play(async (cluster, run) => {
    const placed = await cluster.openGroup('placed', { stateMachine: 'counter', members: ['a', 'b'] });
    const peers = () => runtimesOf(run).map((one) => one.inspect().peers.map(({ peer }) => peer));
    const peersBefore = peers();
    for (const round of upTo(10)) {
      const guests = upTo(200).map((at) => join(run, `${round}.${at}`));
      const clients = guests.map(({ clients }, at) => clients.of(at % 10 === 0 ? placedGroup : 0));
      for (const client of clients) void client.session().query(1, { wait: true });
      queries = 0;
      await run.waitFor(() => (queries >= clients.length ? true : undefined));
      for (const guest of guests) leave(run, guest);
    }
    await cluster.sleep(2_000);
    expect(peers()).toEqual(peersBefore);
    expect(
      run.cluster.nodes.flatMap(({ replicas }) => [...replicas]).every(({ replica }) => replica.isIdle),
    ).toBe(true);

    const deadLetters = deadLettersOf(run);
    queries = 0;
    await Promise.all([cluster.propose(null), placed.propose(null)]);
    await cluster.sleep(1_000);
    expect(queries).toBe(0);
    // Node c has no replica, and reports the removal to those that have asked it where the group is.
    await cluster.removeGroup('placed');
    await cluster.sleep(1_000);
    expect(deadLettersOf(run)).toEqual(deadLetters);
  }));

test('the requests that a guest has in flight are not answered, and its change of members is canceled', () =>
  play(async (cluster, run) => {
    const placed = await cluster.openGroup('placed', { stateMachine: 'counter', members: cluster.nodes });
    const guest = join(run, 1);
    const client = guest.clients.of(placedGroup);
    const session = client.session();
    await session.propose(null, patient);
    const leader = (await cluster.leader('placed')) as NodeId;
    const followers = run.cluster.members.filter((node) => node !== leader);
    const { epoch: fromEpoch = 1, algorithm = '', members = [] } = client.epoch ?? {};
    const joined = [...members, 'd' as NodeId];
    void client.reconfigure(
      { fromEpoch, algorithm, acceptQuorum: undefined, members: joined, renewed: [] },
      patient,
    );
    await cluster.sleep(10);
    const { replica } = run.cluster.node(leader).openedOf(placedGroup) ?? expect.unreachable();
    expect(replica.reconfiguration.isWaiting).toBe(true);
    for (const node of followers) run.cluster.pause(node);
    void session.propose(null, patient);
    void client.session().query(0, patient);
    await cluster.sleep(10);
    void client.transfer(followers[0] as NodeId, patient);
    await cluster.sleep(10);
    // The leader holds this command because of the transfer.
    void session.propose(null, patient);
    await cluster.sleep(10);
    expect(replica.reads.isIdle).toBe(false);

    leave(run, guest);
    await cluster.sleep(1);
    expect([replica.reads.isIdle, replica.reconfiguration.isWaiting]).toEqual([true, false]);
    const deadLetters = deadLettersOf(run);
    for (const node of followers) run.cluster.resume(node);
    await cluster.sleep(2_000);
    expect(await placed.query(0, patient)).toBe(2);
    expect(deadLettersOf(run)).toEqual(deadLetters);
  }));

test('the backup of a guest stops holding commands when the guest leaves', () =>
  play(async (cluster, run) => {
    await cluster.propose(null, patient);
    const guest = join(run, 1);
    const node = guest.runtime.ref(`${await cluster.leader()}/node`);
    await node.ask(encodeBackupRequest('attempt', ['begin']), patient);
    await node.ask(encodeBackupRequest('attempt', ['hold', [0]]), patient);
    const held = cluster.propose(null, { timeoutMs: 500 });
    await cluster.sleep(100);
    expect(await cluster.query(0)).toBe(1);
    leave(run, guest);
    expect(await held).toBe(2);
  }));

test('the numbers of the requests that a guest has sent are forgotten with its link', () =>
  play(async (cluster, run) => {
    await cluster.propose(null, patient);
    const guest = join(run, 1);
    const replica = guest.runtime.ref(`${await cluster.leader()}/${replicaActorName(0)}`);
    // No actor has sent the request, so each answer is a dead letter of the guest.
    const before = guest.runtime.inspect().deadLetters;
    const answersSoFar = async (): Promise<number> => {
      replica.tell(encodeReplicaMessage({ type: 'list-members', request: 1 }));
      await cluster.sleep(100);
      return guest.runtime.inspect().deadLetters - before;
    };
    expect([await answersSoFar(), await answersSoFar()]).toEqual([1, 1]);
    reconnect(run, guest);
    expect(await answersSoFar()).toBe(2);
  }));

test('a guest that reconnects under its name keeps its session, its waiting queries and its status reports', () =>
  play(async (cluster, run) => {
    await cluster.openGroup('placed', { stateMachine: 'counter', members: ['a', 'b'] });
    const guest = join(run, 1);
    for (const group of [0, placedGroup]) {
      const client = guest.clients.of(group);
      const session = client.session();
      const waiting = client.session().query(20, { wait: true, timeoutMs: 5_000 });
      for (const count of upTo(20)) {
        const counted = session.propose(null, patient);
        // The link closes at a different stage of each command.
        await cluster.sleep(count / 4);
        reconnect(run, guest);
        expect(await counted).toBe(count);
      }
      expect(await waiting).toBe(20);
      await session.propose(null, patient);
      await cluster.sleep(500);
      expect(client.statuses.get('a' as NodeId)?.position).toBe(21);
    }
  }));
