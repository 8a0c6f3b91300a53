/** The command `repair` beside running handlers and earlier formats. The tests of the command line cover the rest. */
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { actorCommandKind, effectsVersion } from '../../src/actors/message.ts';
import { DurableActors } from '../../src/index.ts';
import { ActorEditor } from '../../src/inspection/actor-editor.ts';
import { ActorInspector } from '../../src/inspection/actor-inspector.ts';
import { asOf } from './releases.ts';
import { shelf } from './shelf.ts';
import { oneNode, patient, play, url } from './shelf-apps.ts';
import { storage } from './ways.ts';

async function toolsOf(cluster: Cluster) {
  const group = await cluster.openGroup('shelf', {
    ...patient,
    stateMachine: 'shelf',
    version: effectsVersion,
  });
  const inspector = new ActorInspector('shelf', group, patient);
  const revision = (await inspector.actor('a'))?.revision ?? 0;
  return { group, revision, editor: new ActorEditor(inspector, patient) };
}

test('a handler that has seen the former state runs again', () =>
  play(oneNode, async ({ world, cluster, shelves, run }) => {
    await run(({ state }) => void Object.assign(state, { count: 1 }));
    const { editor, revision } = await toolsOf(cluster);
    const slow = run(({ state }) => {
      world.spend(800);
      state['count'] = Number(state['count']) + 1;
    });
    await world.sleep(200);
    await editor.set('a', revision, { count: 10 });
    await slow;
    expect(await shelves.get('a')).toEqual({ count: 11 });
  }));

test('of two repairs of one revision, only one counts', () =>
  play(oneNode, async ({ cluster, shelves, run }) => {
    await run(({ state }) => void Object.assign(state, { count: 1 }));
    const { editor, revision } = await toolsOf(cluster);
    const both = await Promise.allSettled([2, 3].map((count) => editor.set('a', revision, { count })));
    expect(both).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'ERR_CONFLICT' } }]);
    expect(await shelves.get('a')).toEqual({ count: 2 });
  }));

test('the format of 0.8.0 takes no repair, and the error names the upgrade', async () => {
  const world = new World({ seed: 1 });
  const story = async (): Promise<void> => {
    const app = world.machine('a').spawn({ modules: { [url.href]: asOf('0.8.0', shelf) } });
    const cluster = await app.start({ storage, stateMachines: { shelf: url } });
    const shelves = await DurableActors.open(cluster, 'shelf', shelf, patient);
    const { editor, group } = await toolsOf(cluster);
    for (const change of [
      () => editor.set('a', 0, {}, 0),
      () => editor.remove('a', 1),
      () => editor.reindex(),
    ])
      await expect(change()).rejects.toMatchObject({
        code: 'ERR_UPGRADE_PENDING',
        message: expect.stringContaining('Upgrade all'),
      });
    await expect(
      group.propose([actorCommandKind.repair, 'a', 0, Uint8Array.of(0x80), 0, 7], patient),
    ).rejects.toThrow();
    expect(await shelves.get('a')).toBeUndefined();
  };
  await world.complete('the story', story(), 300_000).finally(() => world.end());
});
