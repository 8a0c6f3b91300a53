// @module-tag slow
/** Neither scattered writes, timers nor messages fill a disk or the memory. */
import { expect, test } from 'vitest';
import { limitDisk } from '../../../../simulation/test/sql/site.ts';
import { collection, DurableActors, defineDurableActor } from '../../../src/index.ts';
import { patient, Site } from './site.ts';

const recorder = defineDurableActor({
  state: { last: 0 },
  collections: { rows: collection<number, string>() },
  timers: {
    record({ state, collections, nowMs, setTimer }) {
      collections.rows.set(++state.last, 'x'.repeat(30_000));
      setTimer('record', nowMs + 50);
    },
    idle: () => undefined,
  },
  methods: {
    byTimer: ({ nowMs, setTimer }) => setTimer('record', nowMs),
    byMessage({ id, state, collections, send }) {
      collections.rows.set(++state.last, 'x'.repeat(30_000));
      send('tally', id)['byMessage']?.();
    },
    twoTimers({ id, nowMs, setTimer, send }) {
      setTimer('record', nowMs);
      setTimer('idle', nowMs + 20_000);
      send('tally', id)['byMessage']?.();
    },
    set({ collections }, keys: number[], bytes: number) {
      for (const key of keys) collections.rows.set(key, 'x'.repeat(bytes));
    },
    read: ({ state }) => state.last,
    remove: ({ remove }) => remove(),
  },
});

function siteWith(options?: ConstructorParameters<typeof Site>[2]): Site {
  return Object.assign(new Site(1, ['a'], options), { definition: recorder });
}

const open = (site: Site) => DurableActors.open(site.cluster(), 'tally', recorder, patient);
const hasWarned = (site: Site, line: RegExp) => () => site.events.some((event) => line.test(event));

test.each(['byTimer', 'byMessage'] as const)('growth %s stops before the disk is full', (method) => {
  const site = siteWith();
  const usage = limitDisk(site.world, 'a', 3);
  return site.play(async () => {
    const actors = await open(site);
    const actor = actors.at('a', patient);
    await actor[method]();
    await site.until(hasWarned(site, /is retried.*keeps the rest of its disk|cannot save/));
    expect(usage.peakBytes).toBeLessThan(0.9 * usage.totalBytes);
    const last = (await actors.get('a', patient))?.last ?? 0;
    if (method === 'byTimer') await expect(actor.read()).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
    usage.totalBytes *= 2;
    await site.until(async () => ((await actors.get('a', patient))?.last ?? 0) > last);
    await site.world.sleep(5_000);
    await actor.remove();
    expect(usage.peakBytes).toBeLessThan(usage.totalBytes);
  });
});

test('a second timer and a message wait with a timer that lacks room', () => {
  const site = siteWith();
  limitDisk(site.world, 'a', 3);
  return site.play(async () => {
    const actors = await open(site);
    await actors.at('a', patient).twoTimers();
    await site.world.sleep(25_000);
    const { drive } = site.world.machine('a');
    const [before, changes] = [await actors.get('a'), drive.diskChanges];
    await site.world.sleep(60_000);
    expect(await actors.get('a')).toEqual(before);
    expect(drive.diskChanges - changes).toBeLessThan(200);
  });
});

test('a timer that adds data waits while the memory is full', () =>
  siteWith({ storage: 'memory' }).play(async (site) => {
    const actors = await open(site);
    await actors.at('a', patient).byTimer();
    Object.assign(site.process()?.memory ?? {}, { leakedShare: 0.8 });
    await site.until(hasWarned(site, /the timer "record" .* is retried.*memory/));
    await actors.at('a', patient).remove();
  }));

test('a small write is rejected if the pages that it changes do not fit on the disk', () => {
  const site = siteWith();
  const usage = limitDisk(site.world, 'a', 100);
  const keys = (from: number, step: number) => Array.from({ length: 300 }, (_, at) => from + at * step);
  return site.play(async () => {
    const actor = (await open(site)).at('a', patient);
    for (let from = 0; from < 1_200; from += 300) await actor.set(keys(from, 1), 990);
    await site.stop();
    const { content } = site.world.machine('a').disk;
    const usedBytes = content.paths().reduce((sum, path) => sum + content.image(path).length, 0);
    usage.totalBytes = usedBytes + 2 * 2 ** 20;
    await site.start();
    const restarted = (await open(site)).at('a', patient);
    await site.world.sleep(2_000);
    await restarted.set([0.5], 10);
    await expect(restarted.set(keys(0.5, 4), 10)).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
  });
});
