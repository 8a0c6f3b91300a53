// @module-tag slow
/** The controller of a process that only watches the cluster. The service that it registers must not reach other files. */
import { expect, test, vi } from 'vitest';
import { Controller, registerService } from '../../src/app/controller.ts';
import type { ActorSource } from '../../src/groups/service-actor.ts';

test('a retired controller stops its services permanently, but still lends their hand-over steps', async () => {
  const signals: AbortSignal[] = [];
  registerService('retiring', async (_, signal) => {
    signals.push(signal);
    return {};
  });
  const cluster = { stopped: new AbortController().signal } as ActorSource;
  const controller = new Controller(cluster, {
    numberOf: (name) => (name === 'retiring' ? 4_096 : undefined),
  });
  controller.update();
  await vi.waitFor(() => expect(signals.map(({ aborted }) => aborted)).toEqual([false]));
  controller.retire();
  controller.update();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  expect([...controller.handOvers().keys()]).toEqual(['retiring']);
});
