/** Backlogs on the real routines. Triggers count what the polls and commits claim. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DurableActors } from '@quorate/services';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { installForRole, onRows, open, patient, type RealPostgres, Site, times, until } from './site.ts';

type Mills = DurableActors<
  { ground: number },
  {
    order(actor: unknown, name: string, count: number, ms: number): void;
    supply(actor: unknown, to: string, count: number, ms: number, file?: string): void;
    grind(actor: unknown, ms: number): void;
  }
>;

const millModule = new URL('./modules/mill.mjs', import.meta.url);
const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('fsync=off');
});
afterAll(() => shared[Symbol.asyncDispose]());

/** The table `claims` gets a row whenever a lane is created or written. */
async function startMills(site: Site, schema: string) {
  await installForRole(server, schema);
  const { actors } = await site.app<Mills>(onRows(server, { schema }), millModule);
  await server.sql(
    `CREATE TABLE public.${schema}_claims (id text, claimer text, is_claimed boolean, statement xid8)`,
    `CREATE FUNCTION public.${schema}_note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
      INSERT INTO public.${schema}_claims VALUES (encode(new.id, 'escape'), new.claimer,
        new.due > extract(epoch FROM now()) * 1000 + 1000, pg_current_xact_id());
      RETURN NULL; END $$`,
    `CREATE TRIGGER note AFTER INSERT OR UPDATE ON ${schema}.actor_lanes FOR EACH ROW WHEN (new.count > 0)
      EXECUTE FUNCTION public.${schema}_note()`,
  );
  return {
    actors,
    workedOff: () => until(server, `count(*) = 0 FROM ${schema}.actor_lanes WHERE count > 0`),
    /** The most lanes that one statement has claimed. */
    mostClaimed: async (where: string) =>
      Number(
        await server.sql(`SELECT max(count) FROM (SELECT count(*) FROM public.${schema}_claims
          WHERE is_claimed AND ${where} GROUP BY statement) counts`),
      ),
  };
}

test('neither a commit nor a poll claims more messages than the instance reaches within a claim', async () => {
  await using site = new Site();
  const { actors, workedOff, mostClaimed } = await startMills(site, 'paced');
  await actors.at('boss', patient).order('first', 30, 20);
  await workedOff();
  await actors.at('boss', patient).order('next', 150, 20);
  await workedOff();
  expect(await mostClaimed("id LIKE 'next%'")).toBeLessThanOrEqual(100);
});

test('after one slow turn, a backlog is no longer recalled in the portions of a slow handler', async () => {
  await using site = new Site();
  const { actors, workedOff, mostClaimed } = await startMills(site, 'recovered');
  await actors.at('slow', patient).grind(120);
  await actors.at('boss', patient).order('mill', 1_500, 0);
  await workedOff();
  const marked = "id IN (SELECT id FROM public.recovered_claims WHERE claimer LIKE 'shed%')";
  expect(await mostClaimed(marked)).toBeGreaterThan(32);
});

test('a slow message runs once, although the backlog of another sender has moved ahead of its lane', async () => {
  await using site = new Site();
  const folder = mkdtempSync(join(tmpdir(), 'quorate-runs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, postgres] = [join(folder, 'runs'), onRows(server, { schema: 'overtaken' })];
  const { cluster } = await site.start(postgres, millModule, { stateMachines: { other: millModule } });
  const senders = await open<Mills>(cluster, millModule, patient, 'other');
  // After a handler of 6 ms, the thread hands over its steps. A slow turn that follows unsent ones would run again anyway.
  for (const [sender, count, ms, runs] of [
    ['ada', 1, 6, ''],
    ['bob', 300, 0, ''],
    ['bob', 1, 6, ''],
    ['ada', 1, 120, file],
    ['ada', 300, 0, ''],
  ] as const)
    await senders.at(sender, patient).supply('hub', count, ms, runs);
  const { actors } = await site.app<Mills>(postgres, millModule);
  await until(server, 'count(*) = 0 FROM overtaken.actor_lanes WHERE count > 0');
  expect(await actors.get('hub', patient)).toEqual({ ground: 603 });
  expect(readFileSync(file, 'utf8')).toBe('x');
});

test('a call that is aborted while it waits for a thread does not run', async () => {
  await using site = new Site();
  const { actors } = await startMills(site, 'aborted');
  await actors.at('slow', patient).grind(120);
  const controller = new AbortController();
  const ahead = times(9, (at) => actors.at(`${at}`, patient).grind(150));
  const aborted = actors.at('aborted', { ...patient, signal: controller.signal }).grind(0);
  // Its answer shows that the calls before it have reached the node.
  await actors.at('boss', patient).order('none', 0, 0);
  controller.abort();
  await expect(aborted).rejects.toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN' });
  await Promise.all([ahead, actors.at('behind', patient).grind(0)]);
  expect(await actors.get('aborted', patient)).toBeUndefined();
});
