// @module-tag slow
/** When a worker ends its threads. `own-process.threads.test.ts` shows that a real pool keeps one until then. */
import { expect, test } from 'vitest';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { defineTask, Jobs, servicesGroupName } from '../../src/index.ts';
import { simulatedWorkerModules } from '../../src/internal.ts';
import { EventLoopRunner } from '../../src/jobs/event-loop/event-loop-runner.ts';
import { defineWorkerActor } from '../../src/jobs/worker-actor.ts';
import { inWorld, taskUrl } from './jobs-in-a-world.ts';

test('the runner outlasts the lease by ten minutes, unless Jobs is closed', () => {
  let closes = 0;
  class CountingRunner extends EventLoopRunner {
    override async close(): Promise<void> {
      closes += 1;
    }
  }
  const [workerUrl = ''] = Object.keys(simulatedWorkerModules([]));
  const worker = defineWorkerActor((actor) => new CountingRunner(actor, () => defineTask(() => null)));
  return inWorld(
    async ({ world, cluster }) => {
      const jobs = await Jobs.open(cluster);
      const root = await ServiceGroup.open(cluster, servicesGroupName, {});
      const applied = () => root.status().nodes['a']?.appliedIndex ?? expect.unreachable();
      const runAndRest = async (restMs: number): Promise<void> => {
        await jobs.wait(await jobs.enqueue(taskUrl, null));
        await world.sleep(restMs);
      };
      await runAndRest(10_000);
      const before = applied();
      await world.sleep(50_000);
      expect(applied() - before, 'a lease is still renewed').toBeLessThan(5);
      await runAndRest(590_000);
      expect(closes).toBe(0);
      await world.sleep(20_000);
      expect(closes).toBe(1);
      await runAndRest(10_000);
      await jobs.close();
      expect(closes).toBe(2);
    },
    { [workerUrl]: worker },
  );
});
