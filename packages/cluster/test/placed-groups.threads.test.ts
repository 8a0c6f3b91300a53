// @module-tag slow
/** Groups on some of the nodes. The simulation moves and removes them under faults. */
import { basename, join } from 'node:path';
import type { Cluster } from '@quorate/cluster';
import { expect } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import { sleep } from './platforms/waiting.ts';
import {
  algorithms,
  eventually,
  type Ledger,
  ledgerUrl,
  startLedger,
  temporaryDirectory,
} from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };

/** Each node gets 18 groups, which is more than the 16 that move at a time. */
function openAll(cluster: Cluster<Ledger>) {
  return Promise.all(
    Array.from({ length: 24 }, (_, at) =>
      cluster.openGroup<Ledger>(`shard-${at}`, {
        ...patient,
        stateMachine: 'ledger',
        members: [...'abcd'].filter((_, rank) => rank !== at % 4),
      }),
    ),
  );
}

test.each(oneInCi(algorithms))(
  '%s: 24 groups move under load, are found after a restart, and removed',
  async (algorithm) => {
    const directory = temporaryDirectory();
    const options = { algorithm, nodes: 4, storage: { directory }, stateMachines: { ledger: ledgerUrl } };
    const first = await startLedger(options);
    const groups = await openAll(first);
    let isMoving = true;
    const written = Promise.all(
      groups.map(async (group, at) => {
        let count = 0;
        do {
          await group.propose(`${count++}`, patient);
          await sleep(platform.isSimulated ? 20 : 100);
        } while (isMoving && at < 4);
        return count;
      }),
    );
    await first.reconfigure({ members: [...'abcde'] });
    await first.faults.partition([['a'], [...'bcde']]);
    const silent = async () =>
      (await first.members()).flatMap(({ name, silentForMs }) => (silentForMs > 0 ? name : []));
    await eventually('a alone is silent', async () => (await silent()).join() === 'a');
    await first.reconfigure({ members: [...'bcde'] }, patient);
    await Promise.all(groups.slice(0, 4).map((group) => group.reconfigure({ members: [...'cde'] }, patient)));
    isMoving = false;
    const counts = await written;
    const members = groups.map((group) => group.status().members);
    expect(members.flat().filter((node) => node !== 'a')).toHaveLength(3 * 24);
    await first.stop();

    const second = await startLedger(options);
    const found = await openAll(second);
    expect(await Promise.all(found.map((group) => group.query('size', patient)))).toEqual(counts);
    expect(found.map((group) => group.status().members)).toEqual(members);

    const snapshots = () =>
      [...'bcde']
        .flatMap((node) => platform.files.below(join(directory, node, 'snapshots')))
        .filter((file) => !basename(file).startsWith('0-'));
    expect(snapshots()).not.toEqual([]);
    await second.faults.kill('c');
    await Promise.all(found.map(({ name = '' }) => second.removeGroup(name, patient)));
    await second.faults.restart('c');
    await eventually('no snapshot is left', () => snapshots().length === 0);
    await expect(found[0]?.propose('late')).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
  },
);
