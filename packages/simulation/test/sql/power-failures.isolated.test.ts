// @module-tag slow
/** Power fails while pages are saved, merged and unpacked. `SQL_SEEDS=1-500` runs other seeds. */
import { afterEach, expect, test, vi } from 'vitest';
import { PagedKeeper } from '../../../consensus/src/replica/pages/paged-keeper.ts';
import { Pages } from '../../../consensus/src/state/pages/pages.ts';
import { names, Site } from './site.ts';

const [first = 1, last = first] = (process.env['SQL_SEEDS'] ?? '1-4').split('-').map(Number);

afterEach(() => void vi.restoreAllMocks());

/** Half of the seeds have one member, whose losses no peer can repair. */
const siteOf = (seed: number): Site => new Site(seed, seed % 4 < 2 ? names : ['a']);

async function strikeRepeatedly(site: Site): Promise<void> {
  const { world } = site;
  const random = world.random.fork('strikes');
  const machines = site.members.map((name) => world.machine(name));
  let strike: { operationsLeft: number; readonly paths: RegExp } | undefined;
  const blackOut = (): void => {
    // After a mere kill, what was not synced can still be lost in the next round.
    for (const machine of machines) random.chance(0.8) ? machine.losePower() : machine.killAll();
  };
  for (const { disk, drive } of machines)
    disk.plugInto((operation) => {
      if (strike?.paths.test(operation.path) && --strike.operationsLeft === 0) world.time.after(0, blackOut);
      const { kind, path } = operation;
      if (kind !== 'datasync' || !path.endsWith('.db') || !random.chance(0.02))
        return drive.settle(operation);
      disk.content.loseUnsynced(path);
      return Promise.reject(new Error('EIO'));
    });
  for (let round = 0; round < 3; round++) {
    const lags = machines.length > 1 && random.chance(0.3);
    if (lags) {
      world.machine('c').losePower();
      for (let step = 0; step < 6; step++) {
        await site.write('a', 4, { ballastBytes: 20_000 });
        await world.sleep(50);
      }
      await site.start();
    }
    const paths = lags ? /\/c\/(state|snapshots)/ : /\/(state|snapshots)/;
    strike = { operationsLeft: 1 + random.below(lags ? 60 : 200), paths };
    while (world.machine('a').processes.length > 0) {
      await site.write('a', 8);
      await world.sleep(random.below(lags ? 100 : 10));
    }
    await site.start();
  }
  await site.audit();
}

test.each(Array.from({ length: last - first + 1 }, (_, at) => first + at))(
  'seed %i loses nothing in three power failures',
  (seed) => siteOf(seed).play(strikeRepeatedly),
);

const { name } = PagedKeeper.prototype;
const plants = {
  'a merge before the log names the snapshot'(site: Site) {
    vi.spyOn(PagedKeeper.prototype, 'name').mockImplementation(async function (this: PagedKeeper, place) {
      // The record is as late as it would be behind a slow write of the log.
      site.world.time.after(20, () => void name.call(this, place).catch(() => undefined));
    });
  },
  'a merge without syncs': () => vi.spyOn(Pages.prototype, 'sync').mockResolvedValue(),
};

test.each(Object.entries(plants))('the seeds find %s', async (_, plant) => {
  let seed = 1;
  const search = async (): Promise<void> => {
    for (; seed <= 60; seed++) {
      const site = siteOf(seed);
      plant(site);
      await site.play(strikeRepeatedly);
    }
  };
  await expect(search()).rejects.toThrow(/is damaged|does not belong|is missing|malformed/);
  vi.restoreAllMocks();
  await siteOf(seed).play(strikeRepeatedly);
});
