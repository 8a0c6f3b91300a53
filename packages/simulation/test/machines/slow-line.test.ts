// @module-tag slow
// @module-tag rotating
/** One machine has a line of 5 Mbit/s. What it needs crosses that line once, and the leader stays. */
import { invariant, type NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { MachinesRun } from '../../src/machines/machines-run.ts';
import { beginChange } from '../../src/machines/member-changes.ts';
import { clusterOf } from '../../src/processes/checked-calls.ts';

const commandBytes = 1_000_000;
const commands = 3;
const needed = commands * commandBytes;

function groupOf({ client }: MachinesRun) {
  return clusterOf(client.process).group(0);
}

function write(run: MachinesRun): Promise<unknown> {
  const propose = () => groupOf(run).propose(new Uint8Array(commandBytes), { timeoutMs: 30_000 });
  return Promise.all(Array.from({ length: commands }, propose));
}

function expectOnce({ bytes }: { bytes: number }, copies = 1): void {
  expect(bytes / (copies * needed)).toBeGreaterThan(1);
  expect(bytes / (copies * needed)).toBeLessThan(1.2);
}

describe.each(oneInCi(['raft', 'multi-paxos']))('%s', (algorithm) => {
  function play(script: (run: MachinesRun) => Promise<void>, snapshotEveryBytes = 2 ** 30): Promise<void> {
    const tuning = { snapshotEveryBytes, segmentBytes: 2 ** 20 };
    return new MachinesRun({ algorithm, seed: 1, tuning }).play(async (run) => {
      await run.heal();
      const leader = run.leader?.name;
      await script(run);
      expect(run.leader?.name).toBe(leader);
    });
  }

  test('a client writes and reads, while another of its sessions is answered at once', () =>
    play(async (run) => {
      const session = groupOf(run).session();
      await run.complete('the calls', session.propose(-1));
      const { up, down } = run.routes.limit('client', 5);
      for (const transfer of [() => write(run), () => groupOf(run).query(null, { timeoutMs: 30_000 })]) {
        const transferred = transfer();
        await run.runFor(1_000);
        await run.complete('the calls', session.propose(-2, { timeoutMs: 250 }));
        await run.complete('the calls', transferred);
      }
      expectOnce(up);
      expectOnce(down);
    }));

  test('a leader replicates large entries without an election', () =>
    play(async (run) => {
      const reigns = () => run.members.map(({ node }) => node.opened?.replica.status().reign);
      const before = reigns();
      const { up } = run.routes.limit(run.leader?.name ?? '', 5);
      await run.complete('the calls', write(run));
      await run.runFor(5_000);
      expectOnce(up, 2);
      expect(reigns()).toEqual(before);
    }));

  test('a small command does not wait for the backlog of a leader, and each session keeps its order', () =>
    play(async (run) => {
      const renewals = groupOf(run).session();
      await run.complete('the calls', renewals.propose(-1));
      for (const machine of run.members) if (machine !== run.leader) run.routes.limit(machine.name, 5);
      const writers = Array.from({ length: 8 }, () => groupOf(run).session());
      const patient = { timeoutMs: 30_000 };
      const written = new Set<unknown>();
      const large = writers.map((one) =>
        one.propose(new Uint8Array(250_000), patient).then(() => written.add(one)),
      );
      await run.runFor(500);
      const small = writers.map((one, at) =>
        one.propose(-10 - at, patient).then(() => expect(written.has(one)).toBe(true)),
      );
      await run.complete('the calls', renewals.propose(-2, { timeoutMs: 1_500 }));
      await run.complete('the calls', Promise.all([...large, ...small]));
    }));

  describe.each([
    ['the log', undefined],
    ['a snapshot', 100_000],
  ])('from %s', (_, snapshotEveryBytes) => {
    test('a follower catches up', () =>
      play(async (run) => {
        const follower = run.members.find((machine) => machine !== run.leader);
        invariant(follower !== undefined, 'there are followers');
        follower.end('kill');
        await run.complete('the calls', write(run));
        await run.runFor(1_000);
        const { down } = run.routes.limit(follower.name, 5);
        follower.start();
        await run.runFor(7_000);
        await run.runUntil(() => run.watch.haveAllApplied(), 'the follower did not catch up');
        expectOnce(down);
      }, snapshotEveryBytes));

    test('a member joins', () =>
      play(async (run) => {
        await run.complete('the calls', write(run));
        await run.runFor(1_000);
        const { down } = run.routes.limit('d', 5);
        run.addSpare('d' as NodeId);
        await run.runFor(1_000);
        const change = beginChange(run, run.client, ['a', 'b', 'c', 'd']);
        await run.runUntil(change.isOver, 'the change did not end');
        expect(change.outcome).toBe('resolved');
        expectOnce(down);
      }, snapshotEveryBytes));
  });
});
