// @module-tag slow
/** Releases of an SQL state machine, and its failing wake, in each of the four ways to run. */
import { defineSqlMachine } from '@quorate/sql';
import { expect, test } from 'vitest';
import { World } from '../../src/world/world.ts';
import { ways } from '../ways.ts';

const patient = { timeoutMs: 60_000 };
const opening = { stateMachine: 'seats', ...patient };
const seats = new URL('simulated:seats');

const releaseOf = (schema: string, options: Parameters<typeof defineSqlMachine>[0]) =>
  defineSqlMachine({ ...options, schema: (sql) => sql.run(schema) }, (sql) => ({
    apply: (text: string) => sql.run(text).rows,
    query: () => null,
    wakeAtMs: () => sql.get<{ due: number }>('select due from seats where due')?.due,
    wake: () => void sql.run('update seats set due = null, price = 1'),
  }));
const first = releaseOf('create table seats (due)', { version: 1 });
const second = releaseOf('alter table seats add price', { version: 2, previous: first });
const alone = releaseOf('alter table seats add price', { version: 2 });

test.each(Object.entries(ways))(
  '%s: a release fixes a failing wake, and the next drops the old version',
  async (_, processes) => {
    const world = new World({ seed: 1 });
    const script = async () => {
      for (const release of [first, second, alone]) {
        const modules = { [seats.href]: release };
        const clusters = await Promise.all(
          processes.map(([name, options]) =>
            world
              .machine(name)
              .spawn({ modules })
              .start({ ...options, stateMachines: { seats } }),
          ),
        );
        const cluster = clusters[0] ?? expect.fail();
        const hall = await cluster.openGroup<typeof first>('hall', opening);
        await hall.propose(release === first ? 'insert into seats values (1)' : 'select 1', patient);
        await world.sleep(5_000);
        const { problems } = await cluster.health();
        if (release === first) expect(problems.join()).toContain('wake() fails (no such column: price)');
        else
          expect([problems, await hall.propose('select * from seats', patient)]).toEqual([[], [[null, 1]]]);
        await expect(hall.propose('select last_insert_rowid()', patient), 'level 4').rejects.toThrow(
          /lastId/,
        );
        if (release === alone) {
          const used = cluster
            .openGroup<typeof first>('new', opening)
            .then((group) => group.propose('select 1', patient));
          await expect(used).rejects.toThrow(/no such table.*must begin with an empty database/);
          await cluster.removeGroup('new', patient);
          expect(await hall.propose('select 1', patient)).toEqual([[1]]);
        }
        await Promise.all(clusters.map((one) => one.stop()));
      }
    };
    await world.complete('the script', script(), 400_000).finally(() => world.end());
  },
);
