/** `quorate workflows`, the health and the metrics on a store, where the command runs instances of its own. */
import { test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Folder } from '../command.ts';
import { commandIn, expectRepairs, startCheckouts } from './checkouts.ts';

test.each(oneInCi([{}, { actors: 'rows' }] as const))(
  'a file without stateMachines is enough: %o',
  async (place) => {
    await using server = await RealPostgres.start('fsync=off');
    const storage = { postgres: { url: server.url, ...place } };
    const folder = new Folder();
    folder.write('quorate.json', { storage });
    const app = await startCheckouts({ storage });
    await using _stopping = app.cluster;
    await expectRepairs(app, commandIn(folder, '--config quorate.json'));
  },
);
