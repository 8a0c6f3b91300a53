/** Keyv's own test suite on the tarball. Needs the npm registry. `npm run test:install` runs it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { App } from './app.ts';
import { pack } from './sources.ts';

const suite = `
  import keyvTestSuite, { keyvIteratorTests } from '@keyv/test-suite';
  import Keyv from 'keyv';
  import { Cluster } from 'quorate';
  import { KeyvStore } from 'quorate/keyv';
  import { Kv } from 'quorate/services';
  import * as vitest from 'vitest';

  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const kv = await Kv.open(cluster, { timeoutMs: 30_000 });
  vitest.afterAll(() => cluster.stop());
  keyvTestSuite(vitest, Keyv, () => new KeyvStore(kv));
  keyvIteratorTests(vitest, Keyv, () => new KeyvStore(kv));

  vitest.test('each of two stores iterates only over its own namespace', async () => {
    const both = ['one', 'two'].map((namespace) => new Keyv({ store: new KeyvStore(kv), namespace }));
    for (const keyv of both) await keyv.set('key', keyv.namespace);
    for (const keyv of both) {
      const entries = [];
      for await (const entry of keyv.iterator()) entries.push(entry);
      vitest.expect(entries).toEqual([['key', keyv.namespace]]);
    }
  });`;

/** This case gives one store to two Keyvs. The store then refuses to iterate, because the first would get the second's entries. */
const sharingCase = 'yield values from other namespaces';

test('KeyvStore passes the test suite of Keyv', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-keyv-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const app = new App(join(folder, 'app'), [], { NO_COLOR: '1' });
  app.write('package.json', { private: true, type: 'module' });
  app.write('keyv.test.js', suite);
  const packages = [await pack(folder), 'keyv@5.6.0', '@keyv/test-suite@2.1.2', 'vitest@4'];
  // The suite depends on sqlite3 but never loads it, so it need not be compiled.
  await app.run('npm', 'install', '--prefer-offline', '--no-audit', '--ignore-scripts', ...packages);
  // Some tests read a key within its lifetime of a second, which a stalled machine can miss.
  const { stdout } = await app.run('npx', 'vitest', 'run', '--retry=5', '-t', `^(?!.*${sharingCase})`);
  expect(stdout).toMatch(/Tests +\d\d+ passed \| 1 skipped/);
});
