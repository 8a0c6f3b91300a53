// @module-tag slow
/** `embed` stops a release that has renamed a kind, and no other. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandKind } from '../../../packages/services/src/format/message.ts';
import { add, expectRenamesToBeStopped, type Kinds, Releases, renamed } from './releases.ts';
import { emptyApp } from './room-app.ts';

const directory = () => ({
  nodes: 1,
  storage: { directory: join(emptyApp().folder, 'data') },
});

test('a renamed actor, workflow or state machine is rejected, and an unlisted one is named', () =>
  expectRenamesToBeStopped(directory()));

test('a rollback, a later addition and another app all start', async () => {
  const storage = directory();
  const releases = new Releases(storage);
  await releases.run({ actors: ['cart', 'coupon'] }, add('coupon'));
  await releases.run({ actors: ['cart'] }, add('cart'));
  await releases.run(
    { actors: ['cart', 'review'] },
    `await app.cluster.removeGroup('coupon', patient); ${add('review')}`,
  );
  expect(await releases.run({ actors: ['cart', 'coupon'] }, add('coupon'))).toBe(1);
  expect(await new Releases(storage, 'admin').run({ actors: ['audit'] }, add('audit'))).toBe(1);
});

test('a script may list only some kinds, and does not hide a rename after a kill', async () => {
  const releases = new Releases(directory()).deploy({ actors: ['ticket', 'seed'] });
  const server = await releases.start({ actors: ['ticket'] });
  await server.run(add('ticket'));
  await server.end('SIGKILL');
  expect(await releases.runProgram('seed.mjs', { actors: ['seed'] }, add('seed'))).toBe(1);
  await expect(releases.run({ actors: ['issue', 'seed'] })).rejects.toMatchObject(
    renamed('actors.ticket', 'actors.issue'),
  );
});

test('partitioning a kind is a rename in both directions, and another suffix is none', async () => {
  const releases = new Releases(directory()).deploy({ actors: ['cart', 'ticket'] });
  const run = (kinds: Kinds, code = '') => releases.runProgram('server.mjs', kinds, code);
  const tickets = ['ticket.0', 'ticket.1'];
  await run(
    { actors: ['cart', ...tickets] },
    `await app.actors['ticket.1'].at('a', patient).add(); ${add('cart')}`,
  );
  await expect(run({ actors: tickets, stateMachines: ['cart.0', 'cart.1'] })).rejects.toMatchObject(
    renamed('actors.cart', 'stateMachines.cart.0'),
  );
  await expect(run({ actors: ['cart', 'ticket'] })).rejects.toMatchObject(
    renamed('actors.ticket.1', 'actors.ticket'),
  );
  await run({ actors: ['cart.acme', ...tickets, 'ticket.2'] });
});

test('data in memory does not stop a rename in development', async () => {
  const releases = new Releases({ nodes: 1, storage: 'memory', reload: true });
  const server = await releases.deploy({ actors: ['ticket'] }).start({ actors: ['ticket'] });
  await server.run(add('ticket'));
  releases.deploy({ actors: ['issue'] });
  const reload = `app = await embed({ nodes: 1, storage: 'memory', reload: true, actors: { issue: {} } }).open();`;
  expect(await server.run(`${reload} ${add('issue')}`)).toBe(1);
  await server.run('await quorate.close()');
});

test('the stored record of the starts is read', async () => {
  const storage = directory();
  const starts = readFileSync(new URL('./starts.json', import.meta.url), 'utf8');
  const writer = await new Releases(storage, 'writer')
    .deploy({ actors: ['ticket', 'unused'] })
    .start({ actors: ['ticket', 'unused'] });
  await writer.run(`
    const group = await app.cluster.openGroup('quorate-embed', { stateMachine: 'quorate-services' });
    await app.actors.ticket.at('a', patient).add();
    for (const [key, text] of Object.entries(${starts})) await group.propose([${JSON.stringify(commandKind.put)}, key, text], patient);`);
  await writer.end('SIGKILL');
  const releases = new Releases(storage);
  await expect(releases.run({ actors: ['issue'] })).rejects.toMatchObject(
    renamed('actors.ticket', 'actors.issue'),
  );
  expect(await releases.run({ actors: ['ticket', 'spare'] }, add('ticket'))).toBe(2);
});
