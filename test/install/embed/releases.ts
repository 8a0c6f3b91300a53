/** Releases of an app that differ in their kinds, and what must hold between them on every storage. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { commandLoop, emptyApp, linkQuorate, type Server, startServer } from './room-app.ts';

const sources = {
  actors: `import { defineDurableActor } from 'quorate/services';
    export default defineDurableActor({ state: { count: 0 }, methods: { add: ({ state }) => ++state.count } });`,
  workflows: `import { defineWorkflow } from 'quorate/services';
    export default defineWorkflow({ run: ({ waitFor }) => waitFor('end') });`,
  stateMachines: `import { defineStateMachine } from 'quorate';
    export default defineStateMachine({ version: 1 }, () => ({ apply() {}, query() {}, snapshot: () => 0, restore() {} }));`,
};

export type Kinds = Partial<Record<keyof typeof sources, readonly string[]>>;

const main = `
  import { embed } from 'quorate/embed';
  const logged = [];
  const log = { debug() {}, info() {}, error() {}, warn: (_, line) => logged.push(line) };
  const patient = { timeoutMs: 30_000 };
  let quorate, app;
  ${commandLoop}`;

export class Releases {
  readonly #app = emptyApp();
  readonly #storage: object;

  /** @param storage the options of `embed` that choose it */
  constructor(storage: object, name = 'shop') {
    this.#storage = storage;
    this.#app.write('package.json', { name });
    linkQuorate(this.#app);
  }

  /** Replaces the folder. The next start builds it, as under a test runner. */
  deploy(kinds: Kinds, own: Partial<typeof sources> = {}): this {
    rmSync(join(this.#app.folder, 'actors'), { recursive: true, force: true });
    for (const [option, source] of Object.entries({ ...sources, ...own }))
      for (const key of kinds[option as keyof Kinds] ?? []) this.#app.write(`actors/${key}.mjs`, source);
    return this;
  }

  /** The code of the process can use `app`, `quorate`, `logged` and `patient`. */
  async start(kinds: Kinds, program = 'server.mjs'): Promise<Server> {
    const listed = Object.entries(kinds).map(([option, keys]) => [
      option,
      Object.fromEntries(keys.map((key) => [key, {}])),
    ]);
    const options = JSON.stringify({
      ...this.#storage,
      ...Object.fromEntries(listed),
      jobs: { threads: false },
    });
    this.#app.write(program, main);
    const server = startServer(this.#app, program, { NODE_ENV: 'test' });
    try {
      await server.run(`const options = ${options};
        for (const listed of [options.actors, options.stateMachines])
          for (const key in listed) listed[key] = (await import('./actors/' + key.split('.')[0] + '.mjs')).default;
        quorate = embed({ ...options, log });
        app = await quorate.open();`);
    } catch (error) {
      await server.end('SIGKILL');
      throw error;
    }
    return server;
  }

  /** Deploys a release, runs the code in its server, and closes that. */
  run<Result>(kinds: Kinds, code = ''): Promise<Result> {
    return this.deploy(kinds).runProgram('server.mjs', kinds, code);
  }

  async runProgram<Result>(program: string, kinds: Kinds, code = ''): Promise<Result> {
    const server = await this.start(kinds, program);
    const result = await server.run<Result>(code);
    await server.run('await quorate.close()');
    await server.end('SIGKILL');
    return result;
  }
}

export const add = (key: string): string => `return app.actors.${key}.at('a', patient).add();`;

export const renamed = (former: string, next: string): object => ({
  code: 'ERR_FOREIGN_DATA',
  message: expect.stringMatching(`^${next} is new, and ${former} is gone.*keep the key.*removeGroup`),
});

/** The same on every storage. */
export async function expectRenamesToBeStopped(storage: object, isInRows = false): Promise<void> {
  const releases = new Releases(storage);
  const first = { actors: ['ticket', 'unused'], workflows: ['order'], stateMachines: ['tally'] };
  await releases.run(
    first,
    `await app.workflows.order.at('a', patient).start();
     await app.cluster.openGroup('visits', { stateMachine: 'tally', ...patient });
     ${add('ticket')}`,
  );
  await expect(releases.run({ ...first, actors: ['issue'] })).rejects.toMatchObject(
    renamed('actors.ticket', 'actors.issue'),
  );
  await expect(releases.run({ ...first, workflows: ['purchase'] })).rejects.toMatchObject(
    renamed('workflows.order', 'workflows.purchase'),
  );
  await expect(releases.run({ ...first, stateMachines: ['count'] })).rejects.toMatchObject(
    renamed('stateMachines.tally', 'stateMachines.count'),
  );
  // Only in rows do the rejected releases leave anything, which is an empty kind.
  const removal = `return Promise.all(['issue', 'purchase'].map((name) => app.cluster.removeGroup(name, patient)));`;
  expect(await releases.run(first, removal)).toEqual([isInRows, isInRows]);
  // A kind without data may be renamed.
  const last = { ...first, actors: ['ticket', 'spare'] };
  const server = await releases.deploy(last).start(last);
  expect(await server.run(add('ticket'))).toBe(2);
  const unlisted = expect.stringMatching(/no module for the stored group unused,.*removeGroup/);
  const warnings = 'return (await app.cluster.health(patient)).warnings ?? [];';
  expect(await server.run(warnings)).toContainEqual(unlisted);
  await expect
    .poll(() => server.run('return logged'), { timeout: 60_000, interval: 500 })
    .toContainEqual(unlisted);
  expect(
    await server.run(`await app.cluster.removeGroup('unused', patient); ${warnings}`),
  ).not.toContainEqual(expect.stringContaining('no module'));
}
