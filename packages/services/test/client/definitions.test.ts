// @module-tag slow
/** Real clusters in simulated processes, each with its own registry of services. */
import type { ClusterOptions } from '@quorate/cluster';
import { ServiceRegistry } from '@quorate/cluster/groups/service-registry';
import { type Process, World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { builtInServices } from '../../src/definitions.ts';
import { AvailableKv, Files, Jobs, Kv } from '../../src/index.ts';
import { simulatedWorkerModules } from '../../src/internal.ts';

const patient = { timeoutMs: 30_000 };
const alone: ClusterOptions = { nodes: 1, storage: 'memory' };
const network = { nodes: { a: 'a:7400' }, secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79' };
const modules = simulatedWorkerModules([]);

function play<T>(script: (world: World) => Promise<T>): Promise<T> {
  const world = new World({ seed: 1 });
  return world.complete('the script', script(world)).finally(() => world.end());
}

function withServices(world: World, name: string, services = new ServiceRegistry(builtInServices)): Process {
  const process = world.machine(name).spawn({ modules });
  Object.assign(process.platform, { services });
  return process;
}

test('a member has only the services of its own registry, and gets those that are added while it runs', () =>
  play(async (world) => {
    const registry = new ServiceRegistry();
    const process = withServices(world, 'a', registry);
    const member = await process.start({ ...network, here: 'a', storage: { directory: '/data' } });
    const client = await withServices(world, 'b').connect(network);
    await expect(Kv.open(member)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });

    for (const service of builtInServices) registry.add(service);
    await member.ready(patient);
    const files = await Files.open(client, patient);
    await files.writeFile('/blocks', new Uint8Array(300_000), patient);
    expect(await files.readFile('/blocks')).toHaveLength(300_000);
    const available = await AvailableKv.open(client, patient);
    await available.put('key', 1);
    expect(await available.get('key')).toMatchObject({ values: [1] });
    await (await Kv.open(client, patient)).put('key', 1);
    expect(await member.prometheus()).toContain('quorate_kv_keys{shard="0"} 1');
  }));

test('the ids of jobs differ between processes, and a seed repeats them', async () => {
  const enqueueIn = async (process: Process): Promise<string> => {
    await using cluster = await process.start(alone);
    const jobs = await Jobs.open(cluster, { concurrency: 1, ...patient });
    return await jobs.enqueue(new URL('../compute/task.mjs', import.meta.url), null);
  };
  const once = () =>
    play((world) => Promise.all(['a', 'b'].map((name) => enqueueIn(withServices(world, name)))));
  const ids = await once();
  expect(new Set(ids).size).toBe(2);
  expect(await once()).toEqual(ids);
});
