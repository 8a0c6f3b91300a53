/** The last step on several machines. The earlier faults end so soon that a cluster could pass by waiting for that. */
import { oneOf } from '@quorate/simulation/internal';
import { type Fault, noticeMs, strikes } from './faults.ts';
import type { Operator } from './operator.ts';

const kinds = ['memory', 'oneWay', 'oneWay', 'isolation', 'blockedPort'] as const;
/** Longer than any seed. */
const durationMs = 3_600_000;

/** One member gets a fault that nobody repairs. The health has to report it, and the others have to serve. */
export async function endureLastingFault(operator: Operator, members: readonly string[]): Promise<void> {
  if (members.length < 3) return;
  const { run, site } = operator;
  const random = run.world.random.fork('lasting fault');
  const strike = strikes[oneOf(random, kinds)];
  const candidates = site.servers.filter(({ name }) => members.includes(name));
  const target = oneOf(random, candidates);
  const fault: Fault | undefined = strike({ run, random, site, target, durationMs });
  if (fault === undefined) return;
  run.tell(`fault: ${fault.what} from now on`);
  await run.world.sleep(noticeMs);
  const others = site.servers.filter((server) => server !== target);
  const observer = oneOf(random, others);
  const { status } = await run.persist(`the health at ${observer.name}`, () =>
    observer.withCluster((cluster) => cluster.health()),
  );
  if (status === 'ok' && fault.weakens?.()) throw new Error(`the health is ok although ${fault.what}`);
  if (!fault.hinders?.includes(observer)) await operator.requireWrites(observer);
}
