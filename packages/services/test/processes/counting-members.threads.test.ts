// @module-tag slow
/** Three processes run one member each and count under one fenced lock, while they are killed and paused. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { clientSecretOf, newSecret } from '@quorate/core/internal';
import { Kv, Locks } from '@quorate/services';
import { test } from 'vitest';
import { spareAddress } from '../../../cluster/test/addresses/site.ts';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { patient } from './child.ts';
import { Counting, type Worker } from './counting.ts';

// Both run at the same time, because they mostly wait for elections and for leases to expire.
test.concurrent.for(oneInCi(['raft', 'multi-paxos']))(
  'no acknowledged increment is lost or duplicated on three members under %s',
  { timeout: 900_000 },
  async (algorithm, { expect, onTestFinished }) => {
    const counting = new Counting(onTestFinished);
    const { children } = counting;
    const nodes = { a: await spareAddress(), b: await spareAddress(), c: await spareAddress() };
    const secret = newSecret();
    const workers = new Map<string, Worker>();
    function start(here: string): void {
      const storage = { directory: join(children.folder, here) };
      workers.set(here, counting.start({ algorithm, nodes, here, secret, storage }));
    }
    const countWithout = (absent?: Worker) =>
      counting.untilEachCounts([...workers.values()].filter((worker) => worker !== absent));

    for (const here of Object.keys(nodes)) start(here);
    await countWithout();
    const stranger = Cluster.connect({ nodes, secret: newSecret(), ...patient });
    await expect(stranger).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
    await using client = await Cluster.connect({ nodes, secret: clientSecretOf(secret), ...patient });
    const verify = await counting.watch(client);
    await using kv = await Kv.open(client, patient);
    async function leader(): Promise<readonly [string, Worker]> {
      const name = (await kv.shards(patient))[0]?.leader ?? '';
      const worker = workers.get(name);
      return worker === undefined ? leader() : [name, worker];
    }

    await countWithout();
    const [name, killed] = await leader();
    await killed.end('SIGKILL');
    await countWithout(killed);
    start(name);
    await countWithout();

    const [, paused] = await leader();
    paused.process.send('hold');
    await children.until('it has read the count', () => paused.messages.at(-1)?.type === 'holding');
    const { length } = paused.messages;
    paused.process.kill('SIGSTOP');
    await countWithout(paused);
    paused.process.kill('SIGCONT');
    paused.process.send('write');
    await children.until('it has tried to write', () => paused.messages.length > length);
    expect(paused.messages[length]).toEqual({ type: 'failed', code: 'ERR_LEASE_EXPIRED' });

    await countWithout();
    await Promise.all([...workers.values()].map((worker) => worker.end('SIGKILL')));
    workers.delete('a');
    for (const here of workers.keys()) start(here);
    await countWithout();

    // The client has kept its session and its watch through all of this.
    const locks = await Locks.open(client, patient);
    await locks.using('count', (lock) => kv.put('by the client', lock.token, { ...patient, lock }), patient);
    await locks.close(patient);
    await verify(expect);
    await kv.close();
    // A process ends by itself after stop(), which shows that no socket or thread is left.
    expect(await workers.get('b')?.end('SIGTERM')).toBe(0);
  },
);
