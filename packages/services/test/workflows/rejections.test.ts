// @module-tag slow
/** A rejection fails a step at once, unless the step has to succeed or asks for another attempt. */
import { defineRejection } from '@quorate/core';
import { defineWorkflow, type StepContext } from '@quorate/services';
import { expect, test } from 'vitest';
import { onOneNode } from './shop.ts';

const Declined = defineRejection<{ retryAfterMs?: number }>('DECLINED');

test('only an undo, a step that has to succeed and a rejection with retryAfterMs are retried', () =>
  onOneNode(async (shop) => {
    const tries: string[] = [];
    const declinesOnce =
      (name: string, details = {}) =>
      ({ attempt }: StepContext) => {
        tries.push(name);
        if (attempt === 1) throw new Declined(name, details);
      };
    const order = defineWorkflow({
      steps: {
        reserve: { run: () => undefined, undo: declinesOnce('release') },
        ship: { run: declinesOnce('ship'), exhausted: 'stuck' },
        poll: declinesOnce('poll', { retryAfterMs: 20_000 }),
        charge: declinesOnce('charge'),
      },
      async run({ steps }) {
        await steps.reserve();
        await steps.ship();
        await steps.poll();
        await steps.charge();
      },
    });
    const runs = await shop.open(order);
    await runs.at('a').start();
    await shop.sleep(15_000);
    expect(tries).toEqual(['ship', 'ship', 'poll']);
    await shop.until(() => runs.get('a'), { status: 'failed', undoErrors: undefined });
    expect(tries.slice(3)).toEqual(['poll', 'charge', 'release', 'release']);
  }));
