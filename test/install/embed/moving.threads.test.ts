// @module-tag slow
/** An app that 0.6.0 ran from its sources moves to `embed`, and loses none of the work that waits. */
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandLoop, emptyApp, linkQuorate, startServer } from './room-app.ts';

test.each(['stay', 'are renamed and not deployed'])(
  'jobs, a schedule and a timer run if the sources %s',
  async (how) => {
    const app = emptyApp();
    linkQuorate(app);
    cpSync(join(import.meta.dirname, 'recipe'), app.folder, { recursive: true });
    const actors = join(app.folder, 'actors');
    // Only the build can resolve this import.
    const greet = readFileSync(join(actors, 'greet.mjs'), 'utf8').replace('Welcome', `\${word}`);
    app.write('actors/greet.mjs', `import { word } from '../word';\n${greet}`);
    app.write('word.ts', `export const word = 'Hi';`);
    if (how !== 'stay') renameSync(join(actors, 'greet.mjs'), join(actors, 'greet.ts'));
    app.write('main.mjs', `import { buildModules, embed } from 'quorate/embed'; ${commandLoop}`);
    const server = startServer(app, 'main.mjs');
    await server.run('await buildModules();');
    if (how !== 'stay') rmSync(actors, { recursive: true });

    const results = await server.run(`
    const { default: user } = await import('./.quorate/user.js');
    const quorate = embed({ actors: { user }, tasks: { greet: {} }, storage: { directory: 'data-0.6.0' } });
    const { actors, jobs, tasks } = await quorate.open();
    ${how === 'stay' ? '' : `await jobs.schedule('daily', tasks.greet, 'everyone', { everyMs: 86_400_000 });`}
    const results = [await jobs.wait('waiting'), await jobs.wait('delayed')];
    for (const id of ['Cy', 'Di', 'Ed'])
      for await (const { greeting, reminders } of actors.user.watch(id))
        if (greeting !== '' && results.push([greeting, reminders])) break;
    for await (const { id } of jobs.list()) if (id.startsWith('daily@')) results.push(await jobs.wait(id));
    return results;`);
    expect(results).toEqual([
      'Hi, Ann',
      'Hi, Bob',
      ['Hi, Cy', 0],
      ['Hi, Di again', 1],
      ['Hi, Ed', 0],
      'Hi, everyone',
    ]);
  },
);
