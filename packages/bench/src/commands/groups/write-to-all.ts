/** A closed loop of writes that only counts them. */
import type { Cluster } from '@quorate/cluster';
import { systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { distinctTexts } from '../../measurement/load/register-command.ts';
import type registers from '../../measurement/load/register-machine.ts';
import type { GroupsLoad } from './result.ts';

/** With thousands of groups on few cores, a first write may wait this long for the election of its group. */
export const writeMsMax = 120_000;

/** Each client keeps to one group, and writes again when it is answered. It is measured after a warm-up as long. */
export async function writeToAll(
  cluster: Cluster<typeof registers>,
  { groups, clients, durationMs }: Readonly<Record<'groups' | 'clients' | 'durationMs', number>>,
): Promise<GroupsLoad> {
  const write = distinctTexts(16)(0, 0);
  const options = { timeoutMs: writeMsMax };
  let writes = 0;
  let isOver = false;
  const keepWriting = async (client: number): Promise<void> => {
    for (const group = cluster.group(client % groups); !isOver; writes++) await group.propose(write, options);
  };
  const measure = async (): Promise<number> => {
    await pause(systemClock, durationMs);
    const before = { writes, ms: systemClock.nowMs() };
    await pause(systemClock, durationMs);
    isOver = true;
    return (1_000 * (writes - before.writes)) / (systemClock.nowMs() - before.ms);
  };
  const [writesPerSecond] = await Promise.all([
    measure(),
    ...Array.from({ length: clients }, (_, client) => keepWriting(client)),
  ]);
  return { clients, writesPerSecond };
}
