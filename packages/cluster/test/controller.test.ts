// @module-tag slow
/** The controller of a process that only watches the cluster. */
import { expect, test, vi } from 'vitest';
import { Controller } from '../src/app/controller.ts';
import type { ActorSource } from '../src/groups/service-actor.ts';
import { ServiceRegistry } from '../src/groups/service-registry.ts';

test('a retired controller stops its services permanently, but still lends their hand-over steps', async () => {
  const signals: AbortSignal[] = [];
  const start = async (_: ActorSource, signal: AbortSignal) => {
    signals.push(signal);
    return {};
  };
  const registry = new ServiceRegistry([{ name: 'retiring', start }]);
  const cluster = { stopped: new AbortController().signal } as ActorSource;
  const controller = new Controller(cluster, { numberOf: () => 4_096 }, undefined, registry);
  controller.update();
  await vi.waitFor(() => expect(signals.map(({ aborted }) => aborted)).toEqual([false]), 60_000);
  controller.retire();
  controller.update();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  expect([...controller.handOvers().keys()]).toEqual(['retiring']);
});
