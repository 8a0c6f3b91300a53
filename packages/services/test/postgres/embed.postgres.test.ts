/** `embed` on PostgreSQL, with the actors in rows. */
import { expect, test } from 'vitest';
import { commandLoop, roomApp, startServer } from '../../../../install/embed/room-app.ts';
import { RealPostgres } from '../../../consensus/test/platform/stores/postgres/real-postgres.ts';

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
