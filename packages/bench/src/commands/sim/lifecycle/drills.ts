/**
 * Situations that random faults would hardly ever produce. Each begins when the faults have ended and the health is `ok`,
 * with at least three members.
 */
import { hasCode } from '@quorate/core';
import { Kv } from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import { surviveCrash } from './crash.ts';
import type { Operator } from './operator.ts';
import { changeMembers, recoverFromLoss, shuffled } from './procedures.ts';
import { journal } from './releases.ts';
import { NotYet } from './run.ts';
import type { MemberSite } from './site.ts';

/** The app writes until it is rejected. It can then still read, and delete. */
export async function fillHeap(operator: Operator): Promise<void> {
  const { run, site } = operator;
  const shard = run.random.below(site.configuration.shards);
  await run.world.routes.liftLimits();
  run.tell(`the app fills shard ${shard}`);
  await operator.anyServer.withApp(async (app) => {
    const { kv } = app.services;
    try {
      await run.ballast.add(kv, shard, 0.6);
      for (; ; await run.world.sleep(200)) await run.ballast.add(kv, shard, 0.02);
    } catch (error) {
      if (!hasCode(error, 'ERR_OVERLOADED')) throw error;
    }
    run.tell('the heap is full, so the app deletes that data');
    await app.audit();
    await run.ballast.remove(kv);
  });
  // The health covers only the heap of its own instance, and the others see the deletion at their next poll.
  if (site.way === 'postgres') for (const server of site.servers) await operator.awaitHealth(server);
}

/** With these settings, each of four members has three shards, and a repair would soon give it the fourth. */
export const crowded = { shards: 4, lostAfterMs: 4_000 };

/** A member crashes, and the others have no room for its shards. Neither a repair nor its removal may fill them. */
export async function crowdShards(operator: Operator<MemberSite>): Promise<void> {
  const { run, site } = operator;
  await run.world.routes.liftLimits();
  await resizeTo(operator, 4);
  await operator.command('rebalance', async (cluster) => (await Kv.open(cluster)).rebalance());
  await operator.settle();
  run.tell('the app fills each heap to 63 %');
  for (let shard = 0; shard < crowded.shards; shard++)
    await operator.anyServer.withApp(({ services }) => run.ballast.add(services.kv, shard, 0.21));
  await operator.awaitHealth();
  const victim = oneOf(run.random, site.members);
  const members = site.members.filter((member) => member !== victim);
  const server = site.serverOf(oneOf(run.random, members));
  const restart = await surviveCrash(operator, victim);
  await run.withoutErrors('while the shards of a lost member fit nowhere', async () => {
    await run.world.sleep(2 * crowded.lostAfterMs);
    await operator.writeEverywhere();
    const shrink = () => server.withCluster((cluster) => cluster.reconfigure({ members }));
    if (await run.tryForbidden(`members ${members}`, shrink))
      throw new Error('a change has overfilled the members');
    await server.withApp((app) => app.writeEachKind());
    await server.withApp(({ services }) => run.ballast.remove(services.kv));
  });
  await restart();
}

/** A burst of data takes a follower longer than a default timeout. Another member crashes at the next `ok`. */
export async function outrunFollower(operator: Operator<MemberSite>): Promise<void> {
  const { run, site } = operator;
  await run.world.routes.liftLimits();
  await resizeTo(operator, 3);
  const [name = '', victim = ''] = shuffled(run.random, site.members);
  const follower = site.serverOf(name);
  // After a restart it leads no group, so it does not slow down the burst.
  await operator.restart(follower, site.configuration.release);
  await operator.settle();
  run.tell(`only the line of ${name} is slow, at 1 Mbit/s, and the app writes 1 MB`);
  run.world.routes.limit(follower.machine.name, 1);
  await site.serverOf('client').withApp(async ({ services: { kv } }) => {
    const put = (at: number) => kv.put(`burst/${at}`, Buffer.alloc(50_000, at), { timeoutMs: 60_000 });
    await Promise.all(Array.from({ length: 20 }, (_, at) => put(at)));
  });
  // If the leader takes two snapshots during each transfer of one, the follower catches up only on a faster line.
  const upgrade = run.world.time.after(20_000, () => run.background(run.world.routes.liftLimits()));
  await operator.awaitHealth();
  upgrade.cancel();
  const restart = await surviveCrash(operator, victim);
  await run.world.routes.liftLimits();
  await restart();
}

/** Once `replace` has succeeded, the new disk has all data, so the other two may be lost at that moment. */
export async function relyOnReplacement(operator: Operator<MemberSite>): Promise<void> {
  const { run, site } = operator;
  await resizeTo(operator, 3);
  const safeMs = run.nowMs;
  const [member = '', ...others] = shuffled(run.random, site.members);
  run.tell(`${member} is destroyed`);
  await site.destroy(member);
  site.provide([member], true);
  await operator.command(`replace ${member}`, (cluster) => cluster.replace(member));
  await recoverFromLoss(operator, [...others, member], safeMs);
  await operator.audit();
}

/** A leader sleeps through the election of its successor, and is asked before it can hear of that. */
export async function askDeposedLeader(operator: Operator<MemberSite>): Promise<void> {
  const { run, site } = operator;
  await site.serverOf(oneOf(run.random, site.members)).withCluster(async (cluster) => {
    const id = 'the command that the former leader lacks';
    const group = await cluster.openGroup('idle', { stateMachine: journal });
    await group.propose('a first command');
    // A busy leader steps down when it misses its quorum. That of a quiesced group has only its lease to stop it.
    await run.world.sleep(3_000);
    const { leader: node = '' } = group.status();
    run.tell(`fault: the leader ${node} is paused and cut off`);
    await cluster.faults.partition([[node], site.members.filter((member) => member !== node)]);
    await cluster.faults.pause(node);
    await run.world.sleep(1_500);
    await group.propose(id);
    const reading = group.query(id, { node });
    await cluster.faults.resume(node);
    await run.world.sleep(100);
    await cluster.faults.heal();
    if ((await reading) === 0) throw new Error(`the former leader ${node} has served a stale read`);
    // The app's options lack this group, so it would block every change of members after a restart.
    await cluster.removeGroup('idle', { timeoutMs: 30_000 });
  });
}

/** Every instance has to notice the loss. After their restart, only the latest writes are gone, and no token repeats. */
export async function loseCommits(operator: Operator): Promise<void> {
  const { run, site } = operator;
  const { postgres } = run.world;
  const [standby, safeMs] = [postgres.data.save(), run.nowMs];
  await operator.requireWrites();
  await operator.useUpTokens();
  run.tell('fault: PostgreSQL fails over to a standby that lacks the latest commits');
  postgres.failOver(standby);
  for (const server of site.servers)
    await run.persist(`the failure of ${server.name}`, async () => {
      const { status, problems } = await server.withCluster((cluster) => cluster.health());
      if (
        status !== 'unavailable' ||
        !problems.some((problem) => problem.includes('Start this process again'))
      )
        throw new NotYet([status, ...problems].join('; '));
    });
  run.tell('all instances restart, as the health suggests');
  await site.stopAll();
  for (const write of run.ledger.since(safeMs)) run.ledger.giveUp(write);
  site.install();
  await operator.finish();
}

export async function resizeTo(operator: Operator<MemberSite>, size: number): Promise<void> {
  const { site } = operator;
  if (site.members.length === size) return;
  await changeMembers(
    operator,
    Array.from({ length: size }, (_, at) => site.members[at] ?? site.newName()),
  );
  await operator.settle();
}
