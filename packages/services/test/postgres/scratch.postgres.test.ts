import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';
import {
  eventually,
  patient,
  RealPostgres,
  urlOf,
} from '../../../storage/test/stores/postgres/real-postgres.ts';
import { startInstance } from './instances.ts';

/** Linux shows where each descriptor of this process was opened, also if the file has no name. */
function filesOpenIn(directory: string): number {
  const isIn = (descriptor: string): boolean => {
    try {
      return readlinkSync(`/proc/self/fd/${descriptor}`).startsWith(directory);
    } catch {
      return false;
    }
  };
  return readdirSync('/proc/self/fd').filter(isIn).length;
}

test.runIf(process.platform === 'linux')(
  'a database moves into a scratch file, which has no name and ends with its thread',
  async () => {
    // Unlike /tmp, this one is always on a disk.
    const scratchDirectory = mkdtempSync('/var/tmp/quorate-test-');
    onTestFinished(() => rmSync(scratchDirectory, { recursive: true }));
    await using server = await RealPostgres.start();
    const instance = await startInstance(
      { url: urlOf(server), scratchDirectory },
      { snapshotEveryBytes: 2 ** 30 },
    );
    const db = await Database.open(instance, 'shop', patient);
    await db.run('create table t (v)', [], patient);
    expect(filesOpenIn(scratchDirectory)).toBe(0);
    for (let row = 0; row < 20; row++) await db.run('insert into t values (zeroblob(1000000))', [], patient);
    const expectAllInOneFile = async (): Promise<void> => {
      await eventually(async () => expect(filesOpenIn(scratchDirectory)).toBe(1));
      const sum = await db.query('select sum(length(v)) bytes from t', [], patient);
      expect([sum, readdirSync(scratchDirectory)]).toEqual([[{ bytes: 20_000_000 }], []]);
    };
    await expectAllInOneFile();

    const restarted = new Promise((resolve) => instance.once('node-up', resolve));
    await instance.query('exit', patient);
    await restarted;
    await expectAllInOneFile();
    await instance.stop();
    expect([filesOpenIn(scratchDirectory), readdirSync(scratchDirectory)]).toEqual([0, []]);
    expect(instance.warnings.join()).not.toContain('scratch');
  },
);
