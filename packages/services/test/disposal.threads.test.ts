/** A service that `await using` has ended, or whose cluster it has, says so. */
import { Cluster } from '@quorate/cluster';
import { AvailableKv, Files, Jobs, Kv, Locks, Names } from '@quorate/services';
import { expect, test } from 'vitest';

const patient = { timeoutMs: 20_000 };

async function callsOfServices(cluster: Cluster) {
  const kv = await Kv.open(cluster, patient);
  const locks = await Locks.open(cluster, patient);
  const names = await Names.open(cluster, patient);
  const files = await Files.open(cluster, patient);
  const jobs = await Jobs.open(cluster, patient);
  const available = await AvailableKv.open(cluster, patient);
  return {
    services: [kv, locks, names, files, jobs, available],
    calls: [
      () => kv.put('key', 1),
      () => kv.get('key'),
      () => locks.acquire('lock'),
      () => names.read('/name'),
      () => files.readFile('/file'),
      () => jobs.run(new URL('./compute/task.mjs', import.meta.url), null),
      () => available.get('key'),
    ],
  };
}

test('calls name the disposal of their service, or of its cluster', async () => {
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const [disposed, open] = [await callsOfServices(cluster), await callsOfServices(cluster)];
  const refuse = async (calls: (() => Promise<unknown>)[], message: RegExp): Promise<void> => {
    const error = { code: 'ERR_STOPPED', message: expect.stringMatching(message) };
    for (const call of calls) await expect(call(), String(call)).rejects.toMatchObject(error);
  };
  for (const service of disposed.services) await service[Symbol.asyncDispose]();
  await refuse(disposed.calls, /^this \w+ is closed: .*"await using".* close\(\)/);
  await cluster[Symbol.asyncDispose]();
  await refuse(
    [...open.calls, () => Kv.open(cluster)],
    /^the cluster has stopped: .*"await using".* stop\(\)/,
  );
});
