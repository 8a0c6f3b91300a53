/** The last step of a seed. The earlier faults end so soon that a cluster could pass by waiting for that. */
import { oneOf } from '@quorate/simulation/internal';
import { surviveCrash } from './crash.ts';
import { type Fault, noticeMs, strikes } from './faults.ts';
import type { Operator } from './operator.ts';

/** Longer than any seed. */
const durationMs = 3_600_000;

/**
 * One member gets a fault that nobody repairs, and the others have to serve. Either the health reports the fault, or one of
 * them may crash as well.
 */
export async function endureLastingFault(operator: Operator, kind: keyof typeof strikes): Promise<void> {
  const { run, site } = operator;
  const random = run.world.random.fork('lasting fault');
  const target = site.serverOf(oneOf(random, site.expendable));
  const fault: Fault | undefined = strikes[kind]({ run, random, site, target, durationMs });
  if (fault === undefined) return;
  run.tell(`fault: ${fault.what} from now on`);
  await run.world.sleep(noticeMs);
  const others = site.servers.filter((server) => server !== target);
  const observer = oneOf(random, others);
  const { status, problems } = await run.persist(`the health at ${observer.name}`, () =>
    observer.withCluster((cluster) => cluster.health()),
  );
  run.tell(`the health at ${observer.name} is ${[status, ...problems].join('; ')}`);
  if (status === 'ok' && fault.weakens?.()) throw new Error(`the health is ok although ${fault.what}`);
  // The health does not cover the link of another client, so that client may fail although it is `ok`.
  if (status === 'ok' && fault.hinders === undefined) {
    const unaffected = site.expendable.filter((name) => name !== target.name);
    await surviveCrash(operator, oneOf(random, unaffected));
  } else if (!fault.hinders?.includes(observer)) await operator.requireWrites(observer);
}
