/** The procedures of the manual. Each begins when the health is `ok`. */

import { CodedError, type Random } from '@quorate/core';
import { Files, Kv } from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import { App } from './app.ts';
import type { MachinesSite } from './machines-site.ts';
import type { Operator, Remedy } from './operator.ts';
import { isStore } from './plan.ts';
import { describeError, NotYet } from './run.ts';
import type { MemberSite } from './site.ts';

export async function deploy(operator: Operator): Promise<void> {
  const { run, site, faults } = operator;
  const release = site.configuration.release + 1;
  faults.strike();
  site.configuration = { ...site.configuration, release };
  for (const server of shuffled(run.random, site.servers)) {
    await operator.restart(server, release);
    await run.world.sleep(run.random.below(1_000));
  }
  if (operator.mistakes.chance(0.15)) await startOldRelease(operator);
}

/** After the upgrade it is too late for that. The old release may be rejected, but it must do no harm. */
async function startOldRelease(operator: Operator): Promise<void> {
  const { run, site, mistakes } = operator;
  const { release } = site.configuration;
  const server = oneOf(mistakes, site.servers);
  await operator.startWith(server, release - 1);
  await run.world.sleep(mistakes.below(3_000));
  await operator.restart(server, release);
}

/** While an old process runs, a new release changes nothing that the old one could not start on. */
export async function rollBack(operator: Operator): Promise<void> {
  const { run, site, faults } = operator;
  const { release } = site.configuration;
  const [old, canary] = shuffled(run.random, site.servers).filter(({ name }) => name !== 'client');
  if (old === undefined || canary === undefined) return deploy(operator);
  // Only a member counts while it is down. Elsewhere, a canary that outlives the old processes rightly upgrades.
  if (site.way === 'machines') faults.strike();
  else await faults.calm().then(() => Promise.all(site.servers.map((one) => operator.awaitHealth(one))));
  await operator.restart(canary, release + 1);
  // This can make the canary the leader, or the owner of the directory.
  await operator.restart(old, release);
  await run.world.sleep(run.random.below(4_000));
  await operator.restart(canary, release);
}

export async function restoreBackup(operator: Operator): Promise<void> {
  const { run, site, faults } = operator;
  faults.strike();
  run.tell('quorate backup');
  const { folder, beganMs } = await run.persist('backup', async () => {
    const attempt = { folder: `/backup-${Math.floor(run.nowMs)}`, beganMs: run.nowMs };
    await site.backUp(attempt.folder);
    return attempt;
  });
  await site.inspect(folder);
  await faults.calm();
  await operator.useUpTokens();
  await site.stopAll();
  run.tell(`quorate restore ${folder}`);
  for (const write of run.ledger.since(beganMs)) run.ledger.giveUp(write);
  await site.restore(folder);
  site.install();
}

/** Processes that live for one round of calls, as those of cron do. On a store, they are sometimes the only ones. */
export async function runScripts({ run, site, faults }: Operator): Promise<void> {
  const isAlone = isStore(site.way) && run.random.chance(0.6);
  if (isAlone) {
    await faults.calm();
    run.tell('all instances stop');
    await site.stopAll();
    if (run.random.chance(0.5))
      site.configuration = { ...site.configuration, release: site.configuration.release + 1 };
  } else faults.strike();
  for (let count = 0; count < 2; count++) {
    run.tell(`a script runs release ${site.configuration.release}`);
    await run.persist('the script', () =>
      site.inProcess(async (process) => {
        const cluster = await site.interruptible(process, site.join(process, site.configuration));
        const work = App.open({ run, process, cluster }, site.configuration).then((app) =>
          app.writeEachKind(),
        );
        await site.interruptible(process, work).finally(() => cluster.stop());
      }),
    );
  }
  if (isAlone) site.install();
}

export async function resize(operator: Operator<MemberSite>): Promise<void> {
  const { run, site, faults } = operator;
  const size = oneOf(run.random, site.members.length < 3 ? [3, 3, 4] : [1, 2, 3, 3, 4, 5]);
  const kept = shuffled(run.random, site.members).slice(0, size === site.members.length ? size - 1 : size);
  const members = Array.from({ length: size }, (_, at) => kept[at] ?? site.newName()).sort();
  if (Math.min(size, site.members.length) >= 3 && operator.mistakes.chance(0.4))
    return abandonChange(operator, members, oneOf(operator.mistakes, kept));
  faults.strike();
  if (size < 3) faults.correctClock();
  await changeMembers(operator, members);
  if (run.random.chance(0.3))
    await operator.command('rebalance', async (cluster) => (await Kv.open(cluster)).rebalance());
}

/** An interrupted change is repeated only if the health asks for that. Otherwise the cluster has to finish it. */
async function abandonChange(
  operator: Operator<MemberSite>,
  members: readonly string[],
  victim: string,
): Promise<void> {
  const { run, site, faults, mistakes } = operator;
  const observers = site.servers.filter(({ name }) => members.includes(name) || !site.members.includes(name));
  const added = members.filter((one) => !site.members.includes(one));
  const lifeMs = mistakes.next() * oneOf(mistakes, [100, 400]);
  await faults.calm();
  site.provide(added, false);
  site.members = [...site.members, ...added];
  await run.world.sleep(500);
  run.tell(`quorate members ${members}, which is killed`);
  await site
    .administer((cluster, process) => {
      process.clock.after(lifeMs, () => process.kill());
      return cluster.reconfigure({ members });
    })
    .catch((error: unknown) => {
      if (!(error instanceof CodedError || error instanceof NotYet)) throw error;
    });
  await operator.awaitHealth(oneOf(mistakes, observers), {
    what: `members ${members}`,
    isNamedIn: (problem) => problem.includes('repeat the change of members'),
    work: (cluster) => cluster.reconfigure({ members }).then(() => keepOnly(site, members)),
  });
  run.tell(`${victim} is destroyed`);
  await site.destroy(victim);
  await changeMembers(
    operator,
    members.filter((one) => one !== victim),
  );
}

/** Any member may be lost while the health is `ok`, and the next one as soon as `replace` has succeeded. */
export async function loseMembers(operator: Operator<MemberSite>): Promise<void> {
  const { run, site, faults } = operator;
  if (site.members.length < 3) return resize(operator);
  const wasCalm = faults.isCalm;
  faults.strike();
  const isCalm = wasCalm && faults.isCalm;
  for (const member of shuffled(run.random, site.members).slice(0, oneOf(run.random, [1, 1, 3]))) {
    run.tell(`${member} is destroyed`);
    await site.destroy(member);
    if (run.random.chance(0.3)) await operator.audit();
    if (run.random.chance(0.15)) {
      faults.correctClock();
      return changeMembers(
        operator,
        site.members.filter((other) => other !== member),
      );
    }
    site.provide([member], isCalm);
    if (run.random.chance(0.3)) await operator.awaitHealth(operator.anyServer, replacing(member));
    else await operator.command(`replace ${member}`, (cluster) => cluster.replace(member));
  }
}

function replacing(member: string): Remedy {
  return {
    what: `replace ${member}`,
    // A thread that the operator has killed is not restarted, so the cluster cannot know that its folder is gone.
    isNamedIn: (problem) =>
      problem.includes(`, replace ${member}.`) || problem === `node ${member} is down (killed)`,
    work: (cluster) => cluster.replace(member),
  };
}

/** The runbook forbids this. The other members have seen the disk get further, so they have to reject it. */
export async function restoreDiskImage(operator: Operator<MachinesSite>): Promise<void> {
  const { run, site, faults } = operator;
  const [target, ...witnesses] = shuffled(run.random, site.servers).filter(({ name }) => name !== 'client');
  if (target === undefined || witnesses.length < 2) return resize(operator);
  const { name, machine } = target;
  await faults.calm();
  await operator.awaitHealth();
  const image = await machine.disk.copy();
  await operator.requireWrites();
  await run.world.sleep(1_500);
  run.tell(`${name} is put back to an image of its disk`);
  await site.destroy(name);
  machine.insertDisk(image);
  if (run.random.chance(0.5))
    for (const one of witnesses) await operator.restart(one, one.configuration.release);
  await site.inProcess(async (process) => {
    const starting = site.startMember(name, process, site.configuration);
    await run.persist(`the rejection of ${name}`, async () => {
      const found = await starting.then(
        async (cluster) => `${(await cluster.health()).problems}`,
        describeError,
      );
      if (!found.includes('ERR_LOG_CORRUPT')) throw new NotYet(found || 'the health is ok');
    });
  }, machine);
  machine.wipe();
  site.provide([name], false);
  await operator.command(`replace ${name}`, (cluster) => cluster.replace(name));
}

/** The groups on which a write depends, if those are not the groups of the services. */
const groupsByKind: Record<string, RegExp> = {
  file: /files/,
  order: /orders|services/,
  transfer: /checking|savings/,
  sqlTransfer: /bank/,
  keyedCall: /carts|services/,
  auction: /auctions/,
  product: /catalog/,
  command: /^(?!quorate-|auctions|bank|carts|catalog|orders|checking|savings)/,
};

/** Two lost disks are the majority of a cluster of three, or of a shard. */
export async function loseMajority(operator: Operator<MemberSite>): Promise<void> {
  const { run, site, faults } = operator;
  const { members } = site;
  if (members.length < 3) return resize(operator);
  await faults.calm();
  // These writes have reached all their replicas by the time of the loss, so no recovery may drop them.
  const safeMs = run.nowMs;
  await operator.awaitHealth();
  await run.world.sleep(2_000);
  const inOrder = shuffled(run.random, members);
  if (site.way === 'machines') await uploadPast(operator, inOrder.slice(2));
  await recoverFromLoss(operator, inOrder, safeMs);
}

/** These members learn of some files, but do not get their blocks. */
async function uploadPast({ run, site }: Operator, members: readonly string[]): Promise<void> {
  const durationMs = 3_000;
  const client = site.serverOf('client');
  run.tell(`fault: nothing gets from client to ${members} for ${durationMs} ms`);
  for (const member of members)
    run.world.routes.cut(client.machine.name, site.serverOf(member).machine.name, durationMs);
  const uploads = [1, 2].map(() => client.withApp((app) => app.write('file')));
  await Promise.race([Promise.allSettled(uploads), run.world.sleep(durationMs)]);
}

/** Destroys the first two of all members. The writes that were acknowledged before `safeMs` have to survive. */
export async function recoverFromLoss(
  operator: Operator<MemberSite>,
  inOrder: readonly string[],
  safeMs: number,
): Promise<void> {
  const { run, site, faults } = operator;
  const { members } = site;
  const survivors = inOrder.slice(2);
  for (const member of inOrder.slice(0, 2)) {
    run.tell(`${member} is destroyed`);
    await site.destroy(member);
  }
  await run.world.sleep(run.random.below(1_000));
  await site.stopAll();
  run.tell(`quorate recover, from ${survivors}`);
  // An interrupted recovery announces its losses again, when the ledger has already forgotten them.
  const recent = run.ledger.since(safeMs).map(({ id }) => `/${id}`);
  let announced: readonly string[] = [];
  await site.recover(survivors, ({ groups, lostGroups, lostFiles }) => {
    announced = lostFiles;
    if (lostGroups.length > 0) throw new Error(`recover finds no replica of ${lostGroups}`);
    const old = lostFiles.filter((path) => !recent.includes(path));
    if (old.length > 0) throw new Error(`recover finds no copy of ${old}`);
    const incomplete = groups.filter(({ isComplete }) => !isComplete);
    for (const write of run.ledger.since(safeMs)) {
      const mayBeLost = incomplete.some(({ name }) => (groupsByKind[write.kind] ?? /services/).test(name));
      // The runbook says that a transaction across shards, or a message between definitions, may be incomplete.
      const spansGroups =
        write.kind === 'transfer' || (write.kind === 'transaction' && site.configuration.shards > 1);
      const mayBeTorn = mayBeLost && spansGroups;
      if (mayBeTorn || lostFiles.includes(`/${write.id}`)) run.ledger.forget(write);
      else if (mayBeLost) run.ledger.giveUp(write);
    }
  });
  faults.strike();
  await changeMembers(operator, members);
  if (announced.length > 0) await operator.awaitHealth(operator.anyServer, removing(announced));
}

function removing(paths: readonly string[]): Remedy {
  return {
    what: `files rm ${paths}`,
    isNamedIn: (problem) => paths.some((path) => problem.includes(`"${path}"`)) && /remove/.test(problem),
    async work(cluster) {
      const files = await Files.open(cluster);
      for (const path of paths) await files.rm(path, { force: true });
    },
  };
}

export async function swapAlgorithm(operator: Operator<MemberSite>): Promise<void> {
  const { site, faults } = operator;
  const algorithm = site.algorithm === 'raft' ? 'multi-paxos' : 'raft';
  faults.strike();
  await operator.command(`swap ${algorithm}`, async (cluster) => {
    await cluster.reconfigure({ algorithm });
    if (cluster.status().algorithm !== algorithm) throw new Error('the swap has succeeded without an effect');
  });
  site.algorithm = algorithm;
}

export async function changeMembers(
  operator: Operator<MemberSite>,
  members: readonly string[],
): Promise<void> {
  const { site } = operator;
  const former = site.members;
  site.provide(
    members.filter((one) => !former.includes(one)),
    false,
  );
  await operator.command(`members ${members}`, (cluster) => cluster.reconfigure({ members }));
  keepOnly(site, members);
}

function keepOnly(site: MemberSite, members: readonly string[]): void {
  const former = site.members;
  site.members = members;
  site.discard(former.filter((one) => !members.includes(one)));
}

export function shuffled<Item>(random: Random, items: readonly Item[]): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.below(left.length), 1));
}
