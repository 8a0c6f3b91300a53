// @module-tag slow
/** The metric of how long the callers of durable actors wait. */
import { expect, test } from 'vitest';
import { oneNode, play } from './shelf-apps.ts';

test('each call counts once, with its wait at a busy actor, also if it fails', () =>
  play(oneNode, async ({ world, cluster, run }) => {
    const name = 'quorate_actor_call_duration_seconds';
    expect(await cluster.prometheus()).not.toContain(name);
    await expect(run(() => expect.unreachable())).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
    const beganMs = cluster.clock.nowMs();
    await Promise.all(Array.from({ length: 20 }, () => run(() => world.spend(100))));
    const seconds = (cluster.clock.nowMs() - beganMs) / 1_000;
    const samples = Object.fromEntries(
      (await cluster.prometheus()).split('\n').map((line) => line.split(' ')),
    );
    const labels = 'definition="shelf",method="run"';
    expect(samples[`${name}_count{${labels}}`]).toBe('21');
    expect(Number(samples[`${name}{${labels},quantile="1"}`])).toBeCloseTo(seconds);
    expect(seconds).toBeGreaterThan(2);
  }));
