/** The contract of the name service. */
import { type NameLock, Names } from '@quorate/services';
import { expect } from 'vitest';
import { next, replaceLeaders, sleep, whileCutOff, within } from './steps.ts';
import { type ContractTest, patient, type TestClient, type TestCluster } from './test-cluster.ts';

const primary = '/billing/primary';
const address = '/billing/address';
const ephemeral = { ...patient, ephemeral: true };

async function addSession(
  cluster: TestCluster,
  ttlMs = 60_000,
): Promise<{ client: TestClient; names: Names }> {
  const client = cluster.addClient();
  return { client, names: await Names.open(client, { ...patient, ttlMs }) };
}

/** Waits for the lock of the primary while leaders are replaced. */
async function takeOver(cluster: TestCluster, names: Names): Promise<NameLock> {
  const [lock] = await Promise.all([names.lock(primary), replaceLeaders(cluster)]);
  return lock;
}

export const failover: ContractTest = {
  name: 'when a primary dies another takes the name, and clients find the new address',
  async run(cluster) {
    const [{ names: user }, { names: standby }] = [await addSession(cluster), await addSession(cluster)];
    const first = await addSession(cluster, 2_000);
    await first.names.lock(primary, { lockDelayMs: 0 });
    await first.names.write(address, 'first', ephemeral);
    await using events = user.watch(address);
    expect(await user.read(address, patient)).toMatchObject({ contents: 'first' });
    await first.client.kill();
    const lock = await takeOver(cluster, standby);
    expect(await standby.read(address, patient), 'the address of the dead primary').toBeUndefined();
    await standby.write(address, 'second', { ...ephemeral, ifGeneration: 0, lock });
    expect([await next(events), await next(events)]).toMatchObject([
      { type: 'deleted' },
      { type: 'contents-changed' },
    ]);
    expect(await user.read(address, patient)).toMatchObject({ contents: 'second' });
  },
};

export const formerSequencer: ContractTest = {
  name: 'the sequencer of a former primary is refused',
  async run(cluster) {
    const [{ names: server }, { names: standby }] = [await addSession(cluster), await addSession(cluster)];
    const first = await addSession(cluster, 2_000);
    const former = await first.names.lock(primary, { lockDelayMs: 0 });
    expect(await server.check(former.sequencer, patient)).toBe(true);
    await first.client.pause();
    const present = await takeOver(cluster, standby);
    expect(await server.check(former.sequencer, patient), 'the former sequencer').toBe(false);
    expect(await server.check(present.sequencer, patient)).toBe(true);
  },
};

export const gracePeriod: ContractTest = {
  name: 'a session keeps its locks and files when there is no leader for longer than its ttl',
  async run(cluster) {
    const { names } = await addSession(cluster, 3_000);
    const { sequencer, signal } = await names.lock(primary);
    await using events = names.watch('/quiet');
    await names.write(address, 'here', ephemeral);
    const leader = await cluster.leader();
    await whileCutOff(cluster, cluster.nodes.find((node) => node !== leader) as string, async () => {
      await cluster.faults.kill(leader);
      await sleep(cluster, 4_000);
    });
    await cluster.faults.restart(leader);
    expect((await next(events)).type).toBe('jeopardy');
    expect((await next(events)).type, 'the session under the new leader').toBe('safe');
    expect(signal.aborted).toBe(false);
    expect(await names.check(sequencer, patient)).toBe(true);
    expect(await names.read(address, patient)).toMatchObject({ contents: 'here' });
  },
};

export const lockDelay: ContractTest = {
  name: 'the lock-delay holds after an expiry, and not after a release',
  simulation: { calm: ['weather', 'clocks'] },
  async run(cluster) {
    const { names } = await addSession(cluster);
    await (await names.lock(primary)).release(patient);
    const askedAtMs = cluster.clock.nowMs();
    const dying = await addSession(cluster, 1_500);
    await within(
      cluster,
      5_000,
      'delayed after a release',
      dying.names.lock(primary, { lockDelayMs: 3_000 }),
    );
    await dying.names.write(address, 'here', ephemeral);
    await using events = names.watch(address);
    await names.read(address, patient);
    await dying.client.kill();
    await next(events);
    expect(await names.tryLock(primary, patient), 'not delayed after an expiry').toBeUndefined();
    const granted = within(cluster, 15_000, 'the delay did not end', names.lock(primary));
    const [grantedAtMs] = await Promise.all([
      granted.then(() => cluster.clock.nowMs()),
      replaceLeaders(cluster),
    ]);
    expect(grantedAtMs - askedAtMs, 'the delay ended early').toBeGreaterThanOrEqual(1_500 + 3_000);
  },
};
