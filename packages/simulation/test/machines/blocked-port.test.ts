// @module-tag slow
/** A member keeps its links to the others, but nobody can open a new connection to it. */
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { restart } from '../../src/machines/machine-strikes.ts';
import { MachinesRun } from '../../src/machines/machines-run.ts';
import type { MemberMachine } from '../../src/machines/simulated-machine.ts';
import { clusterOf } from '../../src/processes/checked-calls.ts';
import { addressOf } from '../../src/world/simulated-routes.ts';
import { both } from '../guards/removal.ts';

function blockPort(run: MachinesRun, { name }: MemberMachine, diallers = run.machines): void {
  for (const { name: from } of diallers)
    run.routes.divert({ from, address: addressOf(name), to: 'firewall' });
}

const statusesOf = ({ node }: MemberMachine) => [...node.replicas].map(({ replica }) => replica.status());
const leadsOf = (member: MemberMachine) => statusesOf(member).filter(({ role }) => role === 'leader').length;

async function giveAllLeads(run: MachinesRun, member: MemberMachine): Promise<void> {
  const cluster = clusterOf(member.process);
  const placed = await run.complete('the opening', cluster.openGroup('placed', { stateMachine: 'ids' }));
  const transfers = [cluster.group(0), cluster.group(1), placed].map((group) =>
    group.transferLeadership(member.name, { timeoutMs: 30_000 }),
  );
  await run.complete('the transfers', Promise.all(transfers));
}

describe.each(oneInCi(both, 1))('%s', (algorithm) => {
  /** The script begins when `a` leads two numbered groups and a placed one. */
  const play = (script: (run: MachinesRun, ...members: [MemberMachine, MemberMachine]) => Promise<void>) =>
    new MachinesRun({ algorithm, seed: 1, groups: 2 }).play(async (run) => {
      const [a, b] = run.members as [MemberMachine, MemberMachine];
      await run.heal();
      await run.addPlacedGroup();
      await run.serve(run.machines);
      await giveAllLeads(run, a);
      await script(run, a, b);
    });

  test.each(['rejects', 'drops'])('a member does not stay leader while its firewall %s connections', (how) =>
    play(async (run, a) => {
      blockPort(run, a);
      if (how === 'drops') for (const { name } of run.machines) run.routes.cut(name, 'firewall', 20_000);
      restart(run.client);
      await run.runFor(10_000);
      expect(leadsOf(a)).toBe(0);
      await run.serve(run.machines);

      await giveAllLeads(run, a);
      await run.runFor(3_000);
      expect(leadsOf(a)).toBe(0);

      run.routes.endDetoursTo('firewall');
      await run.runFor(7_000);
      await giveAllLeads(run, a);
      await run.runFor(3_000);
      expect(leadsOf(a)).toBe(3);
      await run.finish();
    }),
  );

  test('the leads find the member that has a vote', () =>
    play(async (run, a, b) => {
      blockPort(run, a);
      run.wipe(b);
      b.start();
      await run.runFor(12_000);
      expect(run.members.map(leadsOf)).toEqual([0, 0, 3]);
    }));

  test('the leader stays if only one member cannot dial it, or if no member can be dialled', () =>
    play(async (run, a, b) => {
      const reigns = () => statusesOf(a).map(({ role, reign }) => [role, reign]);
      const before = reigns();
      blockPort(run, a, [b]);
      await run.runFor(10_000);
      expect(reigns()).toEqual(before);
      for (const member of run.members.toReversed()) {
        blockPort(run, member);
        await run.runFor(8_000);
      }
      expect(reigns()).toEqual(before);
    }));
});
