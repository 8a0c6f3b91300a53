import { expect, test } from 'vitest';
import { patient, Site } from './sql/site.ts';

test('a rolled-back member that is stopped at once does not start again, even with a slow disk', () =>
  new Site(1).play(async (site) => {
    const machine = site.world.machine('c');
    await site.write('a', 1);
    const old = await machine.disk.copy();
    await site.write('a', 5);
    await site.at('c').query('select 1', { ...patient, node: 'c' });
    // The other members learn from its pings how much it has stored.
    await site.world.sleep(3_000);

    machine.insertDisk(old);
    old.plugInto(({ kind, path }) =>
      site.world.sleep(kind === 'datasync' && path.includes('rolled-back.json') ? 1_000 : 0.1),
    );
    await site.start(['c']);
    await site.until(() => site.at('c').status().nodes['c']?.role === 'failed');
    await site.stop();

    await expect(site.start(['c'])).rejects.toThrow(/It must not vote/);
  }));
