// @module-tag slow
/** `embed` stops a release whose handlers rely on a nested default that older actors lack. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandKind } from '../../../packages/services/src/format/message.ts';
import { type Kinds, Releases } from './releases.ts';
import { emptyApp } from './room-app.ts';

const directory = () => ({ nodes: 1, storage: { directory: join(emptyApp().folder, 'data') } });
const read = "return app.actors.account.at('a', patient).read();";
const refusal = {
  code: 'ERR_FOREIGN_DATA',
  message: expect.stringMatching(/"account" has the new default state\.limits\.daily.*migration.* \?\? /),
};

function run(
  releases: Releases,
  state: string,
  value: string,
  code = read,
  kinds: Kinds = { actors: ['account'] },
) {
  const actors = `import { defineDurableActor } from 'quorate/services';
    export default defineDurableActor({ state: ${state}, methods: { read: ({ state }) => ${value} } });`;
  return releases.deploy({ actors: ['account'] }, { actors }).runProgram('server.mjs', kinds, code);
}

test('a path stays unrecorded while older actors lack it, and a migration cures that', async () => {
  const releases = new Releases(directory());
  await run(releases, '{ limits: {} }', '0', '');
  // No actor exists yet.
  expect(await run(releases, '{ limits: { single: 9 } }', 'state.limits.single')).toBe(9);
  const next = '{ limits: { single: 9, daily: 5 }, fees: { late: 1 } }';
  expect(await run(releases, next, 'state.limits.single + state.fees.late + (state.limits.daily ?? 5)')).toBe(
    15,
  );
  await expect(run(releases, next, 'state.limits.daily')).rejects.toMatchObject(refusal);
  const migrated = `${next}, migrations: [(state) => void (state.limits.daily = 4)]`;
  expect(await run(releases, migrated, 'state.limits.daily')).toBe(4);
});

test('the stored record is read, also for actors in stateMachines, and a rollback starts', async () => {
  const storage = directory();
  const stored = readFileSync(new URL('./defaults.json', import.meta.url), 'utf8');
  const former = '{ limits: { single: 9 } }';
  const write = `const group = await app.cluster.openGroup('quorate-embed', { stateMachine: 'quorate-services' });
    for (const [key, text] of Object.entries(${stored})) await group.propose([${JSON.stringify(commandKind.put)}, key, text], patient);`;
  await run(new Releases(storage, 'writer'), former, '0', `${write} ${read}`);
  const releases = new Releases(storage);
  await expect(
    run(releases, '{ limits: { daily: 5 } }', 'state.limits.daily', '', { stateMachines: ['account'] }),
  ).rejects.toMatchObject(refusal);
  expect(await run(releases, former, 'state.limits.single')).toBe(9);
});
