// @module-tag slow
/** Stored transactions open whole: see `stored-data/write-transactions.mjs`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { Children } from '../../processes/child.ts';
import { expectStoredTransactions, walletsModule } from './contract.ts';

const stored = join(import.meta.dirname, '../stored-data');

test.for(['transactions', 'backup-transactions'])(
  '%s keeps its transfers and keys',
  async (name, { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (name.startsWith('backup')) await Cluster.restore(join(stored, name), storage);
    else cpSync(join(stored, name), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({
      nodes: 1,
      stateMachines: { wallets: walletsModule },
      storage,
    });
    await expectStoredTransactions(cluster);
  },
);
