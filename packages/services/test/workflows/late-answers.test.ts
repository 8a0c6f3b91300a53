// @module-tag slow
/** A worker counts the age of a confirmation from its question, so no step begins on an answer that has been long on its way. */
import { defineWorkflow, Workflows } from '@quorate/services';
import { expect, test } from 'vitest';
import { Hold, intercepted } from '../intercept.ts';
import { patient } from './contract.ts';
import { onOneNode } from './shop.ts';

test.for([
  { late: 'begin', steps: [] },
  { late: 'take', steps: [] },
  { late: 'record', steps: [1] },
  { late: 'get', steps: [1] },
])('no step of a removed run begins after a late answer to $late', ({ late, steps }) =>
  onOneNode(async ({ cluster, open }) => {
    const ran: number[] = [];
    const order = defineWorkflow({
      steps: { work: (_, round: number) => void ran.push(round) },
      run: ({ steps }) => steps.work(1).then(() => steps.work(2)),
    });
    const [lateAnswer, otherReads] = [new Hold(), new Hold()];
    let isArmed = late !== 'get';
    async function delay(call: readonly unknown[]): Promise<void> {
      if (isArmed && call.includes(late)) {
        isArmed = false;
        return lateAnswer.pass();
      }
      if (call[0] === 'get') return otherReads.pass();
      if (late !== 'get' || !call.includes('record')) return;
      // After so slow an answer, the worker reads the run before it begins the next step.
      await cluster.sleep(300);
      isArmed = true;
    }
    const client = {
      ...intercepted(cluster.addClient('worker'), () => undefined, delay),
      spawn: cluster.spawn,
    };
    const worker = await Workflows.open(client, 'order', order, { ...patient, eager: late === 'take' });
    const started = worker.at('a', patient).start();
    await lateAnswer.reached;
    await (await open(order, { work: false })).at('a').remove({ force: true });
    for (const hold of [lateAnswer, otherReads]) {
      await cluster.sleep(1_000);
      hold.release();
    }
    await started;
    await cluster.sleep(1_000);
    expect(ran).toEqual(steps);
  }),
);
