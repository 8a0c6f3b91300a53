// @module-tag slow
/** A second `Jobs.open` beside the worker of `embed` fails only if one of them would bypass a replacement or a mock. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { commandLoop, emptyApp, linkQuorate, quorateCommand, startServer } from './room-app.ts';

const main = `
  import { embed } from 'quorate/embed';
  import { defineTask, Jobs } from 'quorate/services';
  import mail from './actors/mail.mjs';
  const quorate = embed({ nodes: 1, storage: 'memory', tasks: { mail }, jobs: { threads: false } });
  async function openBeside(task) {
    const { cluster, tasks } = await quorate.open();
    const modules = task && { [tasks.mail.href]: task };
    await (await Jobs.open(cluster, { threads: false, modules })).close();
  }
  ${commandLoop}`;

test.each([
  ['production', 'opened'],
  ['test', 'ERR_OPTION_INVALID'],
])('in %s, a second Jobs without modules gets: %s', async (NODE_ENV, outcome) => {
  const app = emptyApp();
  app.write('package.json', {});
  app.write(
    'actors/mail.mjs',
    `import { defineTask } from 'quorate/services'; export default defineTask(() => 'sent');`,
  );
  app.write('server.mjs', main);
  linkQuorate(app);
  execFileSync(process.execPath, [quorateCommand, 'build'], { cwd: app.folder });
  const server = startServer(app, 'server.mjs', { NODE_ENV });
  const open = (task: string) =>
    server.run(`return openBeside(${task}).then(() => 'opened', (error) => error.code);`);
  expect(await open('undefined')).toBe(outcome);
  expect(await open('mail')).toBe('opened');
  expect(await open(`defineTask(() => 'mocked')`)).toBe('ERR_OPTION_INVALID');
});
