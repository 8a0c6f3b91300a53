import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { World } from '../src/world/world.ts';
import { patient } from './on-etcd/ledger.ts';
import { ways } from './ways.ts';

const queue = defineStateMachine<string, null, number, string | undefined>({ version: 1 }, () => {
  let items: string[] = [];
  return {
    apply: (item) => items.push(item),
    query: () => items.shift(),
    snapshot: () => items,
    restore(saved) {
      items = saved as string[];
    },
  };
});
const stateMachine = new URL('simulated:queue');
const modules = { [stateMachine.href]: queue };

test.for(Object.entries(ways))(
  '%s: a query that changes the state causes a warning',
  async ([, processes]) => {
    const world = new World({ seed: 1 });
    const warnings: string[] = [];
    const script = async () => {
      const clusters = await Promise.all(
        processes.map(([name, options]) =>
          world
            .machine(name)
            .spawn({ modules })
            .start<typeof queue>({ ...options, stateMachine }),
        ),
      );
      for (const cluster of clusters) cluster.on('warning', ({ message }) => warnings.push(message));
      await clusters[0]?.propose('one', patient);
      expect(await clusters[0]?.query(null, patient)).toBe('one');
      await world.sleep(1_000);
    };
    await world.complete('the script', script()).finally(() => world.end());
    expect(warnings).toContainEqual(
      expect.stringContaining('query() of the state machine changed the state'),
    );
  },
);
