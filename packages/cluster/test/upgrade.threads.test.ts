// @module-tag slow
/** Upgrades on real threads and disks: of stored data, with a migration that fails, and back to the old app. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import {
  algorithms,
  eventually,
  ledgerUrl,
  machineUrl,
  startLedger,
  temporaryDirectory,
} from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };
const upgraded = machineUrl('ledger-upgraded');
const failing = (when: string): URL => new URL(`${upgraded.href}?fails=${when}`);

function copyOf(...name: string[]): { readonly directory: string } {
  const directory = join(temporaryDirectory(), 'data');
  cpSync(join(import.meta.dirname, 'stored-data', ...name), directory, { recursive: true });
  return { directory };
}

function failure(code: string, message: RegExp): object {
  return { code, message: expect.stringMatching(message) };
}

test.each(oneInCi(algorithms, 1))(
  'data of 8056aac, %s: each replica applies its log under version 1, and upgrades',
  async (algorithm) => {
    const cluster = await startLedger({
      algorithm,
      stateMachine: upgraded,
      storage: copyOf('8056aac', algorithm),
    });
    const everyCommandOnce = Array.from({ length: 90 }, (_, at) => [`command ${at}`, 10]);
    const asked = ['a', 'b', 'c'].map((node) =>
      cluster.query('all', { node, consistency: 'eventual', ...patient }),
    );
    expect(await Promise.all(asked)).toEqual([everyCommandOnce, everyCommandOnce, everyCommandOnce]);
    expect(await cluster.propose('next', patient)).toMatchObject({ id: 'next' });
    expect(cluster.status().epoch).toBe(3);
  },
);

test.each(['restart', 'takeover'])(
  'a %s does not upgrade to files that no process was started with',
  async (event) => {
    const stateMachine = pathToFileURL(join(temporaryDirectory(), 'machine.mjs'));
    const deploy = ({ href }: URL): void =>
      writeFileSync(stateMachine, `export { default } from ${JSON.stringify(href)};`);
    const storage = { directory: temporaryDirectory(), shared: event === 'takeover' };
    deploy(ledgerUrl);
    const owner = await startLedger({ nodes: 1, stateMachine, storage });
    const survivor = storage.shared ? await startLedger({ nodes: 1, stateMachine, storage }) : owner;
    await survivor.propose('before', patient);
    deploy(upgraded);
    await (storage.shared ? owner.stop() : owner.faults.restart('a'));
    for (let count = 0; count < 20; count++) await survivor.propose(`after ${count}`, patient);
    await survivor.stop();
    const rolledBack = await startLedger({ nodes: 1, storage });
    expect(await rolledBack.query('all', patient)).toHaveLength(21);
  },
);

test('a restored backup of version 1 is upgraded, and outlasts a crash', async () => {
  const [backup, storage] = [temporaryDirectory(), { directory: temporaryDirectory() }];
  const source = await startLedger({ nodes: 1, groups: 2 });
  await source.propose('saved', patient);
  await source.backup(backup);
  await Cluster.restore(backup, storage);
  const options = { nodes: 1, groups: 2, stateMachine: upgraded, storage };
  const restored = await startLedger(options);
  for (const group of [0, 1]) {
    const { position } = await restored.group(group).propose('next', patient);
    expect(position).toBeGreaterThan(10 ** 14);
  }
  await restored.faults.kill('a');
  await restored.stop();
  const again = await startLedger(options);
  expect(await again.query('all', patient)).toEqual([
    ['saved', 10],
    ['next', 10],
  ]);
  expect(await again.group(1).query('all', patient)).toEqual([['next', 10]]);
});

test('data of record-3 opens under version 2, and tells the old app what is possible', async () => {
  const storage = copyOf('record-3');
  await expect(startLedger({ nodes: 1, storage })).rejects.toMatchObject(
    failure(
      'ERR_FOREIGN_DATA',
      /written by version 2 .* this is version 1, and an upgrade cannot be rolled back\. Start/,
    ),
  );
  const cluster = await startLedger({ nodes: 1, stateMachine: upgraded, storage });
  const placed = await cluster.openGroup('placed', { stateMachine: upgraded, ...patient });
  for (const group of [cluster.group(0), placed]) {
    expect(await group.query('all', patient)).toEqual([
      ['ledger', 10],
      ['ledger-upgraded', 10],
    ]);
    expect(group.status().epoch).toBe(2);
  }
});

test('numbered groups outlast a missing previous, a failed trial and a migration that fails at the STOP', async () => {
  const options = { nodes: 1, groups: 2, storage: { directory: temporaryDirectory() } };
  const start = (stateMachine: URL) => startLedger({ ...options, stateMachine });
  const first = await start(ledgerUrl);
  await first.propose('one', patient);
  await first.group(1).propose('other', patient);
  await first.stop();
  await expect(start(machineUrl('ledger-version-2'))).rejects.toMatchObject(
    failure('ERR_FOREIGN_DATA', /Give it to version 2: add \{ previous, migrate \}/),
  );

  const tried = await start(failing('always'));
  const warnings: string[] = [];
  tried.on('warning', ({ message }) => warnings.push(message));
  await expect(tried.propose('never', patient)).rejects.toMatchObject(
    failure(
      'ERR_MODULE_INVALID',
      /migrate\(\): not thought of \(.*ledger-upgraded\.mjs.*Nothing was changed/,
    ),
  );
  await eventually('a warning', () =>
    warnings.some((line) => line.includes('the default group was not upgraded')),
  );
  await expect
    .poll(() => tried.health(), { timeout: patient.timeoutMs })
    .toMatchObject({
      status: 'unavailable',
      problems: [
        'version 1 of the state machine is in force in the default group and group 1, and this app has version 2',
      ],
    });
  await tried.stop();
  const again = await start(ledgerUrl);
  await again.propose('two', patient);
  await again.stop();

  const stopped = await start(failing('at-the-stop'));
  await eventually('a failure at the STOP', () =>
    [0, 1].some((group) =>
      stopped
        .group(group)
        .status()
        .nodes['a']?.failure?.message.includes('start a release with a fixed version 2'),
    ),
  );
  await stopped.stop();

  const mended = await start(upgraded);
  expect(await mended.query('all', patient)).toEqual([
    ['one', 10],
    ['two', 10],
  ]);
  expect(await mended.group(1).query('all', patient)).toEqual([['other', 10]]);
  expect(await mended.health(patient)).toMatchObject({ status: 'ok', problems: [] });
});

test('a caller of the previous version is served after the upgrade, and its cluster is healthy', async () => {
  const stateMachine = new URL('./ledger-serving.mjs', upgraded);
  const options = { nodes: 1, storage: 'memory', version: 1 } as const;
  const cluster = await startLedger({ ...options, stateMachine });
  const named = await cluster.openGroup('named', { stateMachine, version: 1, ...patient });
  await eventually('the upgrade of the named group', () => named.status().epoch === 2);
  for (const group of [cluster.group(0), named]) {
    await group.propose('one', patient);
    expect(await group.query('all', patient)).toEqual([['one', 10]]);
  }
  expect(await cluster.health(patient)).toMatchObject({ status: 'ok', problems: [] });

  const unserved = failure('ERR_OPTION_INVALID', /option version: 1 .*allowed: 2, .*servesPrevious/);
  await expect(
    cluster.openGroup('other', { stateMachine: upgraded, version: 1, ...patient }),
  ).rejects.toMatchObject(unserved);
  await expect(startLedger({ ...options, stateMachine: upgraded })).rejects.toMatchObject(unserved);
});
