// @module-tag slow
/** `quorate swap`, and the warning of an app whose option names another algorithm. */
import { once } from 'node:events';
import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { Kv } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ledgerUrl, machineUrl } from '../../cluster/test/running-cluster.ts';
import { Folder, freeAddresses, patient } from './command.ts';

const limits = { timeoutMs: 60_000 };
const advice = expect.stringContaining("cluster.reconfigure({ algorithm: 'raft' })");

function processWarnings(): string[] {
  const messages: string[] = [];
  const note = ({ message }: Error): void => void messages.push(message);
  process.on('warning', note);
  onTestFinished(() => void process.off('warning', note));
  return messages;
}

test.each(['a shared directory', 'members'])(
  'it swaps all groups of %s, and the next start warns',
  async (way) => {
    const folder = new Folder();
    const directory = join(folder.path, 'data');
    const [a = ''] = await freeAddresses(1);
    const network = { nodes: { a }, secret: newSecret() };
    folder.write('quorate.json', network);
    const options: ClusterOptions = {
      stateMachines: { ledger: ledgerUrl },
      ...(way === 'members'
        ? { ...network, here: 'a', storage: { directory } }
        : { nodes: 1, storage: { directory, shared: true } }),
    };
    const swap = (line: string, how: 'run' | 'call' = 'call') =>
      folder[how](`swap ${line} --timeout 60000${way === 'members' ? '' : ' --directory data'}`);
    await using cluster = await Cluster.start(options);
    const group = await cluster.openGroup('books', { stateMachine: 'ledger', ...limits });
    const kv = await Kv.open(cluster, { shards: 2, replicas: 1, ...limits });
    // The command does not have this function, and must not need it.
    await cluster.spawn('visits', machineUrl('visits-actor'), { handOver: async () => {}, ...limits });
    await kv.put('kept', 1, limits);

    expect(await swap('paxos')).toMatchObject({ code: 2, stderr: expect.stringContaining('multi-paxos') });
    expect(await swap('multi-paxos', 'run')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Swapped from raft to multi-paxos, in epoch \d+/),
    });
    await vi.waitUntil(
      () => [cluster, group].every((one) => one.status().algorithm === 'multi-paxos'),
      patient,
    );
    expect(JSON.parse((await swap('multi-paxos --json')).stdout)).toMatchObject({ previous: 'multi-paxos' });
    expect(await kv.get('kept', limits)).toMatchObject({ value: 1 });
    await cluster.stop();

    const warnings = processWarnings();
    await using _again = await Cluster.start({ ...options, algorithm: 'raft' });
    await vi.waitFor(() => expect(warnings).toContainEqual(advice), patient);
  },
  300_000,
);

test('a guest with another algorithm warns, and only its listener if it has one', async () => {
  const options = { nodes: 1, storage: { directory: new Folder().path, shared: true } };
  await using _owner = await Cluster.start({ ...options, algorithm: 'multi-paxos' });
  const warnings = processWarnings();
  await using guest = await Cluster.start({ ...options, algorithm: 'raft' });
  expect(await once(guest, 'warning')).toEqual([{ message: advice }]);
  await guest.members(limits);
  expect(warnings).not.toContainEqual(advice);
});
