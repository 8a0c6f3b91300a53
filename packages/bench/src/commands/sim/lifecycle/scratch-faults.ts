/** What goes wrong with the scratch files of instances on a store. None of it may cost data, or stop a group. */
import type { Random } from '@quorate/core';
import { oneOf } from '@quorate/simulation/internal';
import type { Site } from './site.ts';

/** Each machine gets one fault within the next seconds. */
export async function strikeScratch({ run, servers }: Site, random: Random): Promise<void> {
  const strikes = servers.map(async ({ name, machine: { scratch } }) => {
    const own = random.fork(name);
    const fault = oneOf(own, ['full', 'full', 'forgetful', 'unreadable', 'flipped'] as const);
    const durationMs = oneOf(own, [300, 2_000, 5_000]);
    await run.world.sleep(own.next() * 2_000);
    if (fault === 'flipped') {
      run.tell(`fault: bits flip in the scratch files of ${name}`);
      return scratch.damage(own, oneOf(own, [0.2, 1]));
    }
    run.tell(`fault: the scratch disk of ${name} is ${fault} for ${durationMs} ms`);
    scratch.fault = fault;
    await run.world.sleep(durationMs);
    scratch.fault = undefined;
  });
  await Promise.all(strikes);
}
