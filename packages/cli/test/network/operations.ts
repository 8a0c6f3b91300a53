/** What an operator does during a run: changes of members, and the steps of the rolling upgrades. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isMember, type Machine } from './deployment.ts';
import { cuts, type Fault, outages, pick, type Stage, shuffled } from './faults.ts';
import { until } from './until.ts';

/** Runs a command until it succeeds. Its first attempt may meet a fault, or be killed half way. */
async function change(stage: Stage, ...given: string[]): Promise<void> {
  const { deployment, random, note } = stage;
  const hindrances = [...Object.values(cuts), outages['kill of a member'], outages['pause of a member']];
  const [draw, delayMs, hindrance] = [random.next(), random.below(400), pick(random, hindrances)];
  note(`quorate ${given.join(' ')}`);
  const first = deployment.command(...given);
  if (draw < 0.6) {
    await until(
      'the first progress of the command',
      () => !first.hasEnded && first.tail === '' && 'none',
      10,
    );
    await sleep(delayMs);
    if (draw < 0.2) {
      note('kill the command');
      await first.end('SIGKILL');
    } else await hindrance(stage);
  }
  let attempts = 0;
  await until(
    `quorate ${given.join(' ')}`,
    async () => {
      const attempt = attempts++ === 0 ? first : deployment.command(...given);
      const code = await Promise.race([attempt.ended, sleep(180_000, 'none', { ref: false })]);
      if (code === 0) return undefined;
      const failure = `exit code ${code}: ${attempt.tail.replaceAll('\n', ' ').slice(-600)}`;
      note(failure);
      return failure;
    },
    1_000,
  );
}

/** Starts a member on a blank disk, and waits until it has found the cluster. */
function startLearner({ deployment }: Stage, member: Machine): Promise<void> {
  deployment.start(member);
  return until(
    `${member.name} to join`,
    () => !member.child?.events.has('leader') && `its log: ${member.child?.tail}`,
  );
}

const replace: Fault = async (stage) => {
  const { deployment, random, note } = stage;
  const member = pick(random, deployment.members);
  // Losing a disk is within the guarantees only while the others have all the data.
  await deployment.healthy();
  note(`wipe ${member.name}`);
  await member.child?.end('SIGKILL');
  deployment.wipe(member);
  await startLearner(stage, member);
  await change(stage, 'replace', member.name);
  return true;
};

let lastNumber = 0;

/** A new machine takes the place of a member, in one change or in two. */
const addAndRemove: Fault = async (stage) => {
  const { deployment, router, random, note } = stage;
  const leaver = pick(random, deployment.members);
  await deployment.healthy();
  const { role, quorate, app } = leaver;
  const name = `m${++lastNumber}`;
  const joiner: Machine = { name, role, quorate, app, ...router.addMachine(name) };
  note(`start ${name} to succeed ${leaver.name}`);
  deployment.machines.push(joiner);
  await startLearner(stage, joiner);
  const all = deployment.members.map((member) => member.name);
  if (random.chance(0.5)) await change(stage, 'members', all.join(','));
  await change(stage, 'members', all.filter((member) => member !== leaver.name).join(','));
  note(`shut down ${leaver.name}`);
  await leaver.child?.end('SIGKILL');
  deployment.machines.splice(deployment.machines.indexOf(leaver), 1);
  deployment.wipe(leaver);
  return true;
};

export const changesOfMembers = {
  'replacement of a disk': replace,
  'addition and removal': addAndRemove,
} satisfies Record<string, Fault>;

export interface UpgradeStep {
  readonly kind: string;
  readonly run: Fault;
}

/** Restarts one of the machines that `isDue`, with the new release. */
function upgrade(kind: string, isDue: (machine: Machine) => boolean, release: Partial<Machine>): UpgradeStep {
  const run: Fault = async ({ deployment, random, note }) => {
    const machine = pick(random, deployment.machines.filter(isDue));
    note(`${kind} on ${machine.name}`);
    await deployment.stop(machine);
    deployment.start(Object.assign(machine, release));
    return true;
  };
  return { kind, run };
}

/** The upgrades of Quorate and of the app are interleaved. One client keeps the previous release of both. */
export function upgradeSteps({ deployment, random }: Stage): UpgradeStep[] {
  const stepsFor = (kind: string, isDue: (machine: Machine) => boolean, release: Partial<Machine>) =>
    deployment.machines.filter(isDue).map(() => upgrade(kind, isDue, release));
  return [
    ...shuffled(random, [
      ...stepsFor('upgrade of Quorate', (one) => isMember(one) && one.quorate === 'previous', {
        quorate: 'current',
      }),
      ...stepsFor('upgrade of the app', (one) => isMember(one) && one.app === 0, { app: 1 }),
    ]),
    upgrade('use of the new commands', ({ name }) => name === 'new-client', { app: 2 }),
  ];
}
