// @module-tag slow
/** An app without the option `inbox`, and one with it in a simulation. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { emptyApp, linkQuorate } from '../../../../../test/install/embed/room-app.ts';

/** @returns the message with which `afterCommit` has failed, and whether the process has code of the inbox */
async function run(body: string): Promise<string[]> {
  const app = emptyApp();
  app.write('package.json', { type: 'module' });
  linkQuorate(app);
  app.write(
    'actors/counter.mjs',
    `import { defineDurableActor } from 'quorate/services';
    export default defineDurableActor({ state: { count: 0 }, methods: { add: ({ state }) => ++state.count } });`,
  );
  app.write(
    'main.mjs',
    `import { Session } from 'node:inspector';
    import { embed } from 'quorate/embed';
    import counter from './actors/counter.mjs';
    process.env.NODE_ENV = 'test';
    async function use(quorate) {
      const { actors, afterCommit } = await quorate.open();
      await actors.counter.at('a', { timeoutMs: 60_000 }).add();
      console.log(await afterCommit(() => undefined).catch(({ code, message }) => code + ': ' + message));
    }
    ${body}
    const session = new Session();
    session.connect();
    let hasInbox = false;
    session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => {
      if (url.includes('/packages/'))
        session.post('Debugger.searchInContent', { scriptId, query: 'entries_queued|inbox_oldest|inbox:\\\\$', isRegex: true },
          (_, { result }) => { hasInbox ||= result.length > 0; });
    });
    session.post('Debugger.enable');
    console.log(hasInbox);`,
  );
  return (await app.run('node', 'main.mjs')).stdout.trim().split('\n');
}

test('an app without the option loads no code of the inbox', async () => {
  const output = await run(`
    const quorate = embed({ actors: { counter }, storage: 'memory', nodes: 1, startTimeoutMs: 60_000 });
    await use(quorate);
    await quorate.close();`);
  expect(output).toEqual(['ERR_OPTION_INVALID: afterCommit needs the option inbox of embed', 'false']);
});

test('a simulation opens an app with an inbox, and leaves its database alone', async () => {
  let connections = 0;
  await using server = createServer((socket) => void socket.destroy()).on('connection', () => connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `postgres://shop@127.0.0.1:${(server.address() as AddressInfo).port}/shop`;
  const output = await run(`
    const { simulateCluster } = await import('quorate/simulation');
    const app = embed({ actors: { counter }, storage: { postgres: '${url}' }, inbox: true });
    await simulateCluster({ seed: 1, app, faults: false, nodes: 1 }, () => use(app));
    // This shows that the search finds the inbox once it is loaded.
    await import('./node_modules/quorate/packages/web/dist/embed/inbox/inbox.js');`);
  expect(output).toEqual([expect.stringContaining('afterCommit needs a real PostgreSQL'), 'true']);
  expect(connections).toBe(0);
});
