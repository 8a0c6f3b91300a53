/** The command and the console on actors in rows, without the app's code. */
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import { expect, test, vi } from 'vitest';
import { patient as limits, RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Folder, patient } from '../command.ts';
import { RunningConsole } from '../console/running-console.ts';
import order from './order.mjs';
import till from './till.mjs';

/** Leaves a timer, entries, two stuck messages and an awaited job. */
async function runApp(server: RealPostgres, postgres: { url: string; actors: 'rows' }) {
  const stateMachines = {
    till: new URL('./till.mjs', import.meta.url),
    order: new URL('./order.mjs', import.meta.url),
  };
  await using cluster = await Cluster.start({
    storage: { postgres },
    stateMachines,
    startTimeoutMs: limits.timeoutMs,
  });
  cluster.on('warning', () => undefined);
  const jobs = await Jobs.open(cluster, { ...limits, work: [] });
  const tills = await DurableActors.open(cluster, 'till', till, limits);
  const orders = await DurableActors.open(cluster, 'order', order, { ...limits, jobs });
  await tills.at('ada', limits).closeAt(Date.UTC(2100, 0));
  for (const id of ['bob', 'eve']) await tills.at('ada', limits).pay(id, -1);
  await orders.at('o1', limits).place('tea');
  const job = (await orders.pending('o1', limits)).jobs[0]?.id ?? '';
  return await vi.waitFor(async () => {
    const { messages } = await tills.pending('ada', limits);
    expect(messages.filter(({ error }) => error !== null)).toHaveLength(2);
    expect(await jobs.get(job, limits)).toBeDefined();
    // A later commit records that the job has reached its queue. Until then it counts as unsent.
    expect(await server.sql("SELECT stage FROM quorate.actor_jobs WHERE id = 'o1'")).toBe('2');
    return { job, numbers: messages.map(({ number }) => number) };
  }, patient);
}

test('they show definitions, actors, entries, messages, jobs and damage, and drop messages', async () => {
  await using server = await RealPostgres.start('fsync=off');
  const postgres = { url: server.url, actors: 'rows' } as const;
  const { job, numbers } = await runApp(server, postgres);
  await server.sql(
    `INSERT INTO quorate.actor_states SELECT version, tag, revision, kind, migrations, ('p' || n)::bytea, timers, state
      FROM quorate.actor_states, generate_series(1, 1999) n WHERE id = 'o1'`,
    'ANALYZE quorate.actor_states',
    // The routines now pass for those of an earlier release, which no command may replace.
    `DO $do$ BEGIN
      EXECUTE regexp_replace(pg_get_functiondef('quorate.actor_exchange_1'::regproc), '-- Revision [0-9]+', '');
      EXECUTE replace(pg_get_functiondef('quorate.actor_check_1'::regproc), '''revision''', '''other''');
    END $do$`,
  );
  const folder = new Folder();
  folder.write('quorate.json', { storage: { postgres } });
  const shown = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await folder.call(line);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    return stdout;
  };
  expect(await shown('status')).toMatch(/Rollback +unknown/);
  const starting = RunningConsole.start(folder, '--write');

  expect(await shown('inspect --config quorate.json')).toMatch(
    /Actors +in rows.*The rows of actors were not read/s,
  );
  expect(await shown('actors')).toMatch(/order +~2000 +0 +0 +0 +0\n +till +1 +1 +2 +2 +0/);
  expect(await shown('actors till ada')).toMatch(
    /paid: 2 entries.*close at 2100.*stuck.*till "bob".*negative.*till "eve"/s,
  );
  expect(await shown(`actors till --drop ${numbers[0]}`)).toContain(
    `Message ${numbers[0]} of till is dropped.`,
  );

  const view = await starting;
  const page = async (name: string, parameters = {}) =>
    (await view.list(name, parameters)).tables.map(({ rows }) => rows.map(({ cells }) => cells));
  expect((await page('groups'))[1]).toEqual([['order'], ['till']]);
  const [definitions, messages, actors, entries] = await page('actors');
  expect(definitions?.map((cells) => cells.join(' '))).toEqual(['till 1 1 1 1 0', 'order ~2,000 0 0 0 0']);
  expect([messages, actors, entries].map((rows) => rows?.map(([first]) => first))).toEqual([
    [`${numbers[1]}`],
    ['ada'],
    ['["eve",-1]', '["bob",-1]'],
  ]);
  expect(
    (await view.pages('actors', { definition: 'order', prefix: 'p19' })).map(({ length }) => length),
  ).toEqual([50, 50, 11]);
  expect((await page('actors', { definition: 'order', id: 'o1' })).flat(2)).toContain(job);
  expect((await page('jobs', { id: job })).flat()).toContainEqual(['Actor', 'order "o1"']);
  expect(await view.perform({ name: 'drop', target: 'till', value: `${numbers[1]}` })).toMatch(/^200 /);
  expect((await page('actors'))[0]).toContainEqual(['till', '1', '1', '0', '0', '0']);
  expect(await view.run.end('SIGTERM')).toMatchObject({ code: 0 });
  expect(await shown('status')).toMatch(/Warning +the routines .* are those of an earlier\s+release/);

  for (const [damage, line, problem] of [
    ['TRUNCATE quorate.actor_keys', 'status', /Problem +the rows of actor_keys are missing/],
    ['DROP TABLE quorate.actor_kinds', 'inspect', /Problem +the schema "quorate" lacks actor_kinds/],
    ['DROP FUNCTION quorate.actor_store_1', 'status --json', /"problems": ?\[\s*".*actor_store_1/],
  ] as const) {
    await server.sql(damage);
    expect(await folder.call(`${line} --config quorate.json`)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(problem),
    });
  }
});
