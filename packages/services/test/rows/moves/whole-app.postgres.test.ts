/** An app with every kind of waiting work moves between disks, rows and the log, and is copied by `pg_dump`. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { afterAll, expect, test } from 'vitest';
import { eventually, onRows, patient, RealPostgres, Site, until, urlOf } from '../site.ts';
import { expectEachOnce, openBank, Payments, start, stateMachines } from './bank.ts';

const server = await RealPostgres.start('fsync=off');
afterAll(() => server.stop());
const path = (name: string): string => join(server.folder, name);
/** The messages to `right` have to wait. */
const withoutReceiver = { stateMachines: { left: stateMachines.left } };

test.concurrent('an app moves under load from disks to rows, the log, rows and disks, and each change counts once', async () => {
  const [inFolder, outFolder, directory] = [path('in'), path('out'), path('restored')];
  const url = urlOf(await server.startPooler());
  const payments = new Payments();
  await using former = await start({ ...withoutReceiver, nodes: 1, storage: { directory: path('first') } });
  {
    await using jobs = await Jobs.open(former, { ...patient, work: [] });
    await using bank = await openBank(former, jobs);
    await payments.make(bank);
    const group = await former.openGroup('left', { ...patient, stateMachine: 'left' });
    const counts = () => group.query(['counts'], patient);
    await eventually(async () => expect(await counts()).toMatchObject({ waitingJobs: 0 }));
    await bank.at('many', patient).file(2_500, 'x');
    await bank.at('large', patient).file(1, 'x'.repeat(600_000));
  }
  await payments.make(await openBank(former));

  await former.backup(inFolder);
  await former.stop();
  const postgres = { url, prefix: '/shop', actors: 'rows' } as const;
  const { inRows, inLog } = await Cluster.restore(inFolder, { postgres });
  expect({ inRows, inLog }).toEqual({ inRows: ['left'], inLog: [] });

  const [log, again] = [
    { url, prefix: '/log' },
    { ...postgres, schema: 'again' },
  ];
  for (const [from, to] of [
    [postgres, log],
    [log, again],
  ] as const) {
    await using cluster = await start({ storage: { postgres: from } });
    if (from === postgres) await expectEachOnce(cluster, payments.acknowledged);
    const bank = await openBank(cluster);
    await payments.make(bank);
    await payments.during(bank, cluster.backup(path(from.prefix), { close: true }));
    await Cluster.restore(path(from.prefix), { postgres: to });
  }
  {
    await using cluster = await start({ ...withoutReceiver, storage: { postgres: again } });
    // A read would run the timers too, and so hide a missing wake.
    await until(server, "count(*) = 0 FROM again.actor_states WHERE timers <> ''");
    const bank = await openBank(cluster);
    {
      await using jobs = await Jobs.open(cluster, { ...patient, work: [] });
      await using relaying = await openBank(cluster, jobs);
      await payments.make(relaying);
      await payments.make(relaying);
      await until(server, 'count(*) >= 6 FROM again.actor_jobs WHERE stage = 2 AND reply IS NOT NULL');
    }
    await bank.at('shredded', patient).file(10, 'x');
    await bank.at('shredded', patient).shred();
    await payments.during(bank, cluster.backup(outFolder, { close: true }));
    await expect(payments.make(bank)).rejects.toThrow(/closed|stopped/);
  }
  await Cluster.restore(outFolder, { directory });
  await using cluster = await start({ storage: { directory } });
  await expectEachOnce(cluster, payments.acknowledged);
  const bank = await openBank(cluster);
  const sizes = ['many', 'large', 'shredded'].map((id) => bank.at(id, patient).papers());
  expect(await Promise.all(sizes)).toEqual([2_500, 1, 0]);
  await payments.make(bank);
  await expectEachOnce(cluster, payments.acknowledged);
}, 300_000);

test.concurrent('pg_dump under load gives a consistent copy', async () => {
  const payments = new Payments();
  await using source = await start({ storage: { postgres: onRows(server, { schema: 'dumped' }) } });
  const bank = await openBank(source, await Jobs.open(source, { ...patient, work: [] }));
  await payments.make(bank);
  const before = new Map(payments.acknowledged);
  // The dump takes its snapshot, and then waits for this table while further payments are made.
  await server.sql('CREATE TABLE dumped.gate ()');
  await using site = new Site();
  const gate = await site.session(server);
  await server.sql('ALTER TABLE dumped.gate OWNER TO shop');
  await gate.query('BEGIN; LOCK dumped.gate');
  const dump = async (): Promise<void> => {
    const dumping = server.tool(
      'pg_dump',
      '--format=custom',
      '--schema=dumped',
      `--file=${path('dump')}`,
      'shop',
    );
    await until(server, "bool_or(NOT granted) FROM pg_locks WHERE relation = 'dumped.gate'::regclass");
    const paid = payments.acknowledged.get('ada') as number;
    await eventually(() => expect(payments.acknowledged.get('ada')).toBeGreaterThan(paid + 1));
    await gate.query('COMMIT');
    await dumping;
  };
  await payments.during(bank, dump());
  await source.stop();
  await server.sql('CREATE DATABASE copy OWNER shop');
  await server.tool('pg_restore', '--dbname=copy', '--single-transaction', path('dump'));
  const postgres = onRows(server, { url: urlOf(server, { database: 'copy' }), schema: 'dumped' });
  await using copy = await start({ storage: { postgres } });
  // The sequences of the dump are ahead of its tables, and new messages and jobs have to follow the waiting ones.
  const restored = await openBank(copy);
  const paid = (await restored.get('ada', patient))?.paid as number;
  expect(paid).toBeLessThan(payments.acknowledged.get('ada') as number);
  await restored.at('ada', { ...patient, idempotencyKey: `key ${paid + 1}` }).pay();
  await expectEachOnce(copy, before);
}, 300_000);
