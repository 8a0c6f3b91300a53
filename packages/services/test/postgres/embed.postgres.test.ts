/** `embed` on PostgreSQL. */
import { expect, test } from 'vitest';
import { expectRenamesToBeStopped, Releases } from '../../../../test/install/embed/releases.ts';
import { commandLoop, roomApp, startServer } from '../../../../test/install/embed/room-app.ts';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';

test('each prefix has one cluster, which reloads and closes without failing a call in flight', async () => {
  await using postgres = await RealPostgres.start();
  const app = roomApp();
  app.write(
    'main.mjs',
    `import { embed } from 'quorate/embed';
     const on = (more) => embed({
       actors: { room: {} },
       tasks: { greet: {} },
       storage: { postgres: { url: '${postgres.url}', actors: 'rows', ...more } },
       reload: true,
     });
     ${commandLoop}`,
  );
  const server = startServer(app, 'main.mjs');
  const first = await server.run(`
    const [app, same, other] = await Promise.all([{}, { prefix: '/app' }, { prefix: '/other' }].map((more) => on(more).open()));
    await on({ prefix: '/other' }).close();
    return [app === same, app === other, await app.actors.room.at('a').bump(1)];`);
  expect(first).toEqual([true, false, 1]);

  app.write('lib/step.ts', 'export const step = 10;');
  const second = await server.run(`
    const { actors, jobs, tasks } = await on().open();
    const greeting = await jobs.run(tasks.greet, 'Ann');
    const calls = [actors.room.at('a').bump(1), actors.room.get('b')];
    await on().close();
    return [greeting, ...(await Promise.all(calls))];`);
  expect(second).toEqual(['Hello, Ann!', 11, null]);
});

test.each(['log', 'rows'])(
  'a renamed kind is rejected, and an unlisted one is named, in the %s',
  async (actors) => {
    await using postgres = await RealPostgres.start();
    await expectRenamesToBeStopped(
      { storage: { postgres: { url: postgres.url, actors } } },
      actors === 'rows',
    );
  },
);

test.each(['log', 'rows'])(
  'the successor of a killed instance can tell the time at once, in the %s',
  async (actors) => {
    await using postgres = await RealPostgres.start();
    const kinds = { workflows: ['order'] };
    const releases = new Releases({ storage: { postgres: { url: postgres.url, actors } } }).deploy(kinds);
    const first = await releases.start(kinds);
    await first.run(`await app.workflows.order.at('before', patient).start();`);
    await first.end('SIGKILL');
    const second = await releases.start(kinds);
    const listed = await second.run(`
    await app.workflows.order.at('after').start();
    return (await app.cluster.instances()).length;`);
    expect(listed).toBe(2);
  },
);
