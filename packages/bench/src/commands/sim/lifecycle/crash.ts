/** Checks what `ok` promises: any one member may crash, and every kind of write succeeds within its default timeout. */
import { oneOf } from '@quorate/simulation/internal';
import type { Operator } from './operator.ts';
import { MemberSite } from './site.ts';

/** Call it as soon as the health is `ok`. @returns the function that starts the victim again */
export async function surviveCrash(operator: Operator, victim: string): Promise<() => unknown> {
  const { run, site } = operator;
  run.tell(`${victim} crashes`);
  const restart = await site.crash(victim);
  if (site instanceof MemberSite) run.crashedAtMs = run.nowMs;
  await run.withoutErrors('after the health was ok and one member crashed', () => operator.writeEverywhere());
  return () => {
    run.tell(`${victim} starts again`);
    return restart();
  };
}

export async function crashAnyMember(operator: Operator): Promise<void> {
  const { run, site } = operator;
  const victim = oneOf(run.noise, site.expendable);
  const restart = await surviveCrash(operator, victim);
  if (site instanceof MemberSite && site.members.includes(victim)) await riskQuorum(operator, site, victim);
  await restart();
}

/** The operator overlooks that a member is down. Whatever the commands answer, the cluster has to keep serving. */
async function riskQuorum(operator: Operator, site: MemberSite, down: string): Promise<void> {
  const { run, mistakes } = operator;
  const other = oneOf(
    mistakes,
    site.members.filter((member) => member !== down),
  );
  const members = [down, other].sort();
  const options = { force: mistakes.chance(0.5), timeoutMs: 3_000 };
  const server = site.serverOf(other);
  if (site.members.length === 3 && mistakes.chance(0.3))
    await run.tryForbidden(`replace ${other}`, () =>
      server.withCluster((cluster) => cluster.replace(other, options)),
    );
  else
    await run.tryForbidden(`members ${members}${options.force ? ' --force' : ''}`, () =>
      server.withCluster((cluster) => cluster.reconfigure({ members }, options)),
    );
  await run.withoutErrors('after a change that would leave no quorum', () =>
    server.withApp((app) => app.writeEachKind()),
  );
}
