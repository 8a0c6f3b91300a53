/** The last step of some seeds: the disk of one member stays bad until the health has named it. */
import { type Machine, oneOf } from '@quorate/simulation/internal';
import type { Operator } from './operator.ts';
import type { DiskFault } from './plan.ts';
import type { MemberSite } from './site.ts';

interface Target {
  readonly operator: Operator<MemberSite>;
  readonly member: string;
  readonly machine: Machine;
  readonly folder: string;
}

interface BadDisk {
  readonly what: string;
  /** What the health has to say of the member. */
  readonly symptom: RegExp;
  readonly repair: () => unknown;
}

/** Too slow for an election, and too fast to count as hung. */
const syncMs = 3_000;
const checks = 5;

const faults: Record<DiskFault, (target: Target) => BadDisk | Promise<BadDisk>> = {
  slowDisk({ member, machine: { drive }, folder }) {
    drive.slowSyncs = { folder, ms: syncMs };
    return {
      what: `each sync of ${member} takes ${syncMs} ms`,
      symptom: /has a slow disk/,
      repair: () => Object.assign(drive, { slowSyncs: undefined }),
    };
  },
  fullDisk({ member, machine: { disk }, folder }) {
    disk.fullFolder = folder;
    return {
      what: `the disk of ${member} is full`,
      symptom: /is low on disk space/,
      repair: () => Object.assign(disk, { fullFolder: undefined }),
    };
  },
  async deletedDisk({ operator, member, machine, folder }) {
    await machine.disk.empty(folder);
    return {
      what: `the data of ${member} is deleted under its process`,
      symptom: /has failed/,
      async repair() {
        await operator.site.destroy(member);
        operator.site.provide([member], true);
        await operator.command(`replace ${member}`, (cluster) => cluster.replace(member));
      },
    };
  },
};

/** The others keep serving, the health does not count the member, and it is `ok` again after the repair. */
export async function endureDiskFault(operator: Operator<MemberSite>, kind: DiskFault): Promise<void> {
  const { run, site } = operator;
  const random = run.world.random.fork('disk fault');
  const member = oneOf(random, site.members);
  const observer = oneOf(
    random,
    site.servers.filter(({ name }) => name !== member),
  );
  const askHealth = () =>
    run.persist(`the health at ${observer.name}`, () => observer.withCluster((cluster) => cluster.health()));
  const { machine } = site.serverOf(member);
  const { what, symptom, repair } = await faults[kind]({
    operator,
    member,
    machine,
    folder: site.folderOf(member),
  });
  run.tell(`fault: ${what} from now on`);
  // SQL writes stop as soon as one member has no room for them.
  if (kind !== 'fullDisk' || !(run.has('sqlMachine') || run.has('sqlBank')))
    await operator.requireWrites(observer);
  // If the member has synced only once since, the first question makes it try again.
  for (let round = 0; kind === 'slowDisk' && round < 2; round++)
    await run.world.sleep(syncMs).then(askHealth);

  const toleratedMax = Math.floor((site.members.length - 1) / 2) - 1;
  let isNamed = false;
  for (let check = 0; check < checks; check++, await run.world.sleep(500)) {
    const { status, problems, failuresTolerated = 0 } = await askHealth();
    if (check === 0) run.tell(`the health at ${observer.name} is ${[status, ...problems].join('; ')}`);
    if (status === 'ok') throw new Error(`the health is ok although ${what}`);
    if (failuresTolerated > toleratedMax) throw new Error(`the health counts ${member} although ${what}`);
    if (problems.some((problem) => problem.includes('quorate recover')))
      throw new Error(`the health advises a recovery only because ${what}`);
    isNamed ||= problems.some((problem) => problem.startsWith(`node ${member} `) && symptom.test(problem));
  }
  if (!isNamed) throw new Error(`the health names no bad disk although ${what}`);

  run.tell(`the disk of ${member} is repaired`);
  await repair();
  await operator.settle();
  await operator.requireWrites();
  await operator.audit();
}
