// @module-tag slow
/** Changes of members whose caller dies or stalls at some step, and the planted bugs that these have to find. */
import { afterEach, expect, test, vi } from 'vitest';
import type { MachinesRun as Run } from '../../src/machines/machines-run.ts';
import { method } from '../guards/removal.ts';
import { prepare, putAllBack, takeOut } from '../guards/take-out.ts';

const follower = 'cluster/src/membership/group-follower.ts#GroupFollower';
const neverFinishes = method(
  'cluster/src/membership/change-finisher.ts#ChangeFinisher#reported',
  () => () => undefined,
);
const fencesNothing = method(`${follower}#fence`, () => async () => true);
prepare([neverFinishes, fencesNothing]);
const { MachinesRun } = await import('../../src/machines/machines-run.ts');
const { beginChange, changeAndWipe, prepareChanges } = await import('../../src/machines/member-changes.ts');

const { Client } = await import('@quorate/consensus/client/client');
const send = Client.prototype.reconfigure;

afterEach(putAllBack);

function play(algorithm: string, script: (run: Run) => Promise<void>): Promise<void> {
  return new MachinesRun({ algorithm, seed: 1, groups: 2 }).play(async (run) => {
    await prepareChanges(run);
    await script(run);
    await run.finish();
  });
}

const membersOf = (run: Run, group: number): string | undefined =>
  run.members[0]?.node.openedOf(group)?.replica.run.epoch.members.join('');

/** The client dies when group 0 has changed, and before group 1 has. */
async function killAfterDecision(run: Run): Promise<void> {
  beginChange(run, run.client, ['a', 'd', 'e']);
  await run.runUntil(() => run.watch.members.join('') === 'ade', 'group 0 did not change');
  run.client.end('kill');
  expect(membersOf(run, 1)).toBe('abc');
  await run.runFor(15_000);
  if (membersOf(run, 1) !== 'ade') throw new Error('group 1 does not follow group 0');
}

test('the controller finishes the change of a caller that has died', async () => {
  await play('raft', killAfterDecision);
  await takeOut([neverFinishes]);
  await expect(play('raft', killAfterDecision)).rejects.toThrow('does not follow group 0');
});

test('the controller takes a placed group back from a node that has not become a member', async () => {
  await play('multi-paxos', async (run) => {
    beginChange(run, run.client, ['a', 'b', 'd']);
    await run.runUntil(() => run.watch.votersInAnyGroup().some((node) => node === 'd'), 'no group moved');
    run.client.end('kill');
    await run.heal();
    expect([...run.watch.votersInAnyGroup()].sort()).toEqual(['a', 'b', 'c']);
  });
});

test('of two rival changes one fails, and no group keeps its members', async () => {
  await play('multi-paxos', async (run) => {
    const calls = [
      beginChange(run, run.client, ['a', 'b', 'd']),
      beginChange(run, run.members[1] ?? run.client, ['a', 'c', 'e']),
    ];
    await run.runUntil(() => calls.every((call) => call.isOver()), 'the changes did not end');
    const outcomes = calls.map(({ outcome }) => (outcome === 'resolved' ? outcome : outcome?.code));
    expect(outcomes.sort()).toEqual(['ERR_EPOCH_CHANGED', 'resolved']);
    expect([...run.watch.votersInAnyGroup()].sort()).toEqual(run.watch.members);
  });
});

/** A request for group 1 is held back until another change has reversed the one that it belongs to. */
async function delayRequest(run: Run): Promise<void> {
  const caller = run.members[2] ?? run.client;
  let release: (() => void) | undefined;
  const held = vi.spyOn(Client.prototype, 'reconfigure').mockImplementation(async function (
    this: InstanceType<typeof Client>,
    ...given
  ) {
    // The placed group changes before group 0, so only group 1 is left.
    if (this.epoch?.members.join('') === 'abc' && run.watch.members.join('') === 'abd') {
      held.mockRestore();
      await new Promise<void>((resolve) => (release = resolve));
    }
    return send.apply(this, given);
  });
  const late = beginChange(run, caller, ['a', 'b', 'd']);
  await run.runUntil(() => release !== undefined, 'group 1 was not asked');
  await changeAndWipe(run, ['a', 'b', 'c']);
  for (const machine of run.members) machine.start();
  release?.();
  await run.runUntil(late.isOver, 'the late change did not end');
  expect(late.outcome).not.toBe('resolved');
}

test('a request that was planned before a change has resolved does not take effect afterwards', async () => {
  await play('raft', delayRequest);
  await takeOut([fencesNothing]);
  await expect(play('raft', delayRequest)).rejects.toThrow('after a change to other members had resolved');
});
