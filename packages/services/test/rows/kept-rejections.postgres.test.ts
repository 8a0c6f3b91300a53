/** The option `keepsRejection` on rows: beside the previous release, and in moves to and from the log. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Cluster, type PostgresOptions } from '@quorate/consensus';
import { afterAll, expect, test } from 'vitest';
import {
  buildRelease,
  lastWithoutKeptRejections,
  withoutHistory,
} from '../../../cli/test/network/previous-release.ts';
import {
  debtsModule,
  errorOf,
  expectKeptRejections,
  expectStoredRejections,
  keeping,
  openDebts,
  overpaid,
} from '../contract/kept-rejections.ts';
import { onRows, patient, RealPostgres, Site, urlOf } from './site.ts';

const server = await RealPostgres.start('fsync=off');
afterAll(() => server.stop());

async function start(site: Site, postgres: PostgresOptions): Promise<Cluster> {
  return (await site.start(postgres, debtsModule, { stateMachines: { debts: debtsModule } })).cluster;
}

test('all attempts with one key get the same rejection, which changes no actor', async () => {
  await using site = new Site();
  const postgres = onRows(server, { prefix: '/contract' });
  await expectKeptRejections(await start(site, postgres), await start(site, postgres));
});

test('stored rejections move into rows, and from there into the log', async () => {
  await using site = new Site();
  const [rows, log] = [onRows(server, { prefix: '/rows' }), { url: urlOf(server), prefix: '/log' }];
  await Cluster.restore(join(import.meta.dirname, '../actors/stored-data/backup-rejections'), {
    postgres: rows,
  });
  const first = await start(site, rows);
  await expectStoredRejections(first);
  const pay = async (cluster: Cluster) =>
    errorOf((await openDebts(cluster)).at('bob', keeping('rows')).pay(5));
  const rejection = await pay(first);
  await first.backup(join(server.folder, 'backup'), patient);
  await Cluster.restore(join(server.folder, 'backup'), { postgres: log });
  const second = await start(site, log);
  await expectStoredRejections(second);
  expect(await pay(second)).toEqual(rejection);
});

test('a call waits for the last instance of 0.7.0, and one that comes back never reports a success', {
  timeout: 900_000,
}, async ({ skip }) => {
  const release = await buildRelease(lastWithoutKeptRejections);
  if (release === undefined) return skip(withoutHistory);
  await using site = new Site();
  const startEarlier = async (key: string) => {
    const script = join(import.meta.dirname, 'modules/earlier-debts.mjs');
    const child = spawn(process.execPath, [script, release, urlOf(server), server.folder, key]);
    site.own({ [Symbol.asyncDispose]: async () => void child.kill('SIGKILL') });
    const [line] = await once(child.stdout, 'data');
    return { outcome: `${line}`.trim(), stop: () => once(child.stdin.end() && child, 'exit') };
  };

  const earlier = await startEarlier('earlier');
  expect(earlier.outcome).toBe('ERR_COMMAND_FAILED');
  const debts = await openDebts(await start(site, onRows(server)));
  await expect(debts.at('ada', { ...keeping('k'), timeoutMs: 3_000 }).pay(5)).rejects.toMatchObject({
    code: 'ERR_UPGRADE_PENDING',
  });
  const waiting = errorOf(debts.at('ada', keeping('k')).pay(5));
  expect(await debts.at('ada', { ...patient, idempotencyKey: 'plain' }).charge(1)).toBe(1);
  await earlier.stop();
  expect(await waiting).toMatchObject(overpaid(4n));

  await debts.at('ada', patient).charge(9);
  expect((await startEarlier('k')).outcome).toBe('ERR_CONFLICT');
  expect(await debts.get('ada', patient)).toEqual({ owed: 10 });
});
