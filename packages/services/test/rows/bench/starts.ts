/** The time and the memory that a start needs on a large database. */
import { strictEqual } from 'node:assert';
import { Child } from '../child.ts';
import { onRows, patient, type Site, times } from '../site.ts';
import { cartModule, noteBytes } from './copies.ts';
import { report, verdict } from './figures.ts';
import { largeDatabase, smallSchema } from './large-database.ts';

const [instances, instanceMbMax] = [20, 200];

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

/** They start one after another, and each serves more calls once all are running. */
export async function twenty(site: Site, folder: string): Promise<void> {
  const database = await largeDatabase(site, folder);
  const call = async (child: Child): Promise<void> =>
    strictEqual(await child.ask('call', database.anyId(), patient, 'add'), noteBytes);
  await database.evict();
  const [children, seconds]: [Child[], string[]] = [[], []];
  while (children.length < instances) {
    const beganAtMs = performance.now();
    const child = site.own(new Child(onRows(database), cartModule));
    await child.ready;
    await call(child);
    children.push(child);
    seconds.push(((performance.now() - beganAtMs) / 1_000).toFixed(1));
  }
  for (const child of children) await times(64, () => call(child));
  const peaks = await Promise.all(
    children.map(async (child) => Math.ceil((await child.ask<number>('peakMemory')) / 1e6)),
  );
  await Promise.all(children.map((child) => child.ask('stop')));
  console.log(`Seconds to the first call: ${seconds.join(', ')}`);
  verdict(
    Math.max(...peaks) <= instanceMbMax,
    `peak resident MB: ${peaks.join(', ')}; the goal is at most ${instanceMbMax}`,
  );
}
