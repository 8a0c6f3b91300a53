/** The state machine of the services, which also counts on each replica how often it evaluates the query of a lease's waiters. */
import type { GroupSource } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { serviceStateMachines, servicesGroupName } from '@quorate/services';

const countingOf = (services: StateMachineDefinition): StateMachineDefinition => ({
  ...services,
  ...(services.previous && { previous: countingOf(services.previous) }),
  create() {
    const machine = services.create();
    let evaluations = 0;
    const leases = new Set<unknown>();
    return {
      ...machine,
      query(query) {
        if (query === 'counts') return { evaluations, leases: leases.size };
        if (Array.isArray(query) && query[0] === 'grants') {
          evaluations += 1;
          leases.add(query[1]);
        }
        return machine.query(query);
      },
    };
  },
});

export default countingOf(serviceStateMachines[servicesGroupName] as StateMachineDefinition);

interface Counts {
  readonly evaluations: number;
  /** How many different ones have asked. */
  readonly leases: number;
}

export function openServicesGroup(source: GroupSource) {
  return source.openGroup(servicesGroupName, { stateMachine: servicesGroupName, timeoutMs: 120_000 });
}

/** The counts of the leader since its start, by a linearizable read. */
export async function countsOfLeader(source: GroupSource): Promise<Counts> {
  const group = await openServicesGroup(source);
  return (await group.query('counts', { timeoutMs: 120_000 })) as Counts;
}
