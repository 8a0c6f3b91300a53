/** The time and the memory that a start needs on a large database. */
import { strictEqual } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../child.ts';
import { cpuMsBelow } from '../cpu-time.ts';
import { onRows, patient, type Site, times } from '../site.ts';
import { cartModule, noteBytes } from './copies.ts';
import { report, verdict } from './figures.ts';
import { largeDatabase, smallSchema } from './large-database.ts';

const [instances, waveSize, instanceMbMax, idleMs] = [20, 5, 200, 5_000];

export async function start(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder);
  const sample = (storage: object) => ({ storage, ms: [] as number[], mb: [] as number[] });
  const [large, empty] = [
    sample(onRows(database)),
    sample(onRows(database, { schema: smallSchema, prefix: '/empty' })),
  ];
  // The first round creates the empty prefix, and does not count.
  for (let round = 0; round <= 5; round++)
    for (const { storage, ms, mb } of [large, empty]) {
      await database.evict();
      const beganAtMs = performance.now();
      await using child = new Child(storage, cartModule);
      await child.ready;
      strictEqual(
        await child.ask('call', database.anyId(), patient, 'add'),
        storage === large.storage ? noteBytes : 0,
      );
      if (round > 0) ms.push(performance.now() - beganAtMs);
      if (round > 0) mb.push((await child.ask<number>('memory')) / 1e6);
      await child.ask('stop');
    }
  report('milliseconds to the first call, large over empty', large.ms, empty.ms, { max: 1.5 });
  report('resident MB at the first call, large over empty', large.mb, empty.mb, { max: 1.5 });
}

/** They start in waves, and each serves more calls once all are running. */
export async function twenty(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder);
  const call = async (child: Child): Promise<void> =>
    strictEqual(await child.ask('call', database.anyId(), patient, 'add'), noteBytes);
  await database.evict();
  const children: Child[] = [];
  while (children.length < instances) {
    const beganAtMs = performance.now();
    await times(waveSize, async () => {
      const child = site.own(new Child(onRows(database), cartModule));
      children.push(child);
      await child.ready;
      await call(child);
    });
    console.log(
      `${children.length} serve; the last ${waveSize} took ${(performance.now() - beganAtMs).toFixed()} ms.`,
    );
  }
  await Promise.all(children.map((child) => times(64, () => call(child))));
  const idling = (pid: number): Promise<string> => {
    const beforeMs = cpuMsBelow(pid);
    return sleep(idleMs).then(() => ((cpuMsBelow(pid) - beforeMs) / idleMs).toFixed(2));
  };
  const [inAll, ofServer] = await Promise.all([process.pid, database.pid].map(idling));
  console.log(`While they idle, they take ${inAll} cores, of which the database has ${ofServer}.`);
  const peaks = await Promise.all(
    children.map(async (child) => Math.ceil((await child.ask<number>('peakMemory')) / 1e6)),
  );
  await Promise.all(children.map((child) => child.ask('stop')));
  verdict(
    Math.max(...peaks) <= instanceMbMax,
    `peak resident MB: ${peaks.join(', ')}; the goal is at most ${instanceMbMax}`,
  );
}
