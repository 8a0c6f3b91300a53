/**
 * Tasks a second on three nodes with disks, beside bare piscina with as many threads. After a build:
 * `npx tsx packages/bench/scripts/measure-tasks.ts [ROUNDS]`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { Jobs } from '@quorate/services';
import { Piscina } from 'piscina';

const rounds = Number(process.argv[2] ?? 5);
const nodes = 3;
const concurrency = Math.ceil(availableParallelism() / nodes);
const threads = nodes * concurrency;
const task = new URL('./measured-task.mjs', import.meta.url);
const { work }: { work(steps: number): number } = await import(task.href);

const medianOf = (values: number[]): number =>
  values.sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

async function perSecond(count: number, run: () => unknown): Promise<number> {
  const startedAtMs = performance.now();
  await run();
  return (1_000 * count) / (performance.now() - startedAtMs);
}

/** Steps and not time, so that a thread which has to wait for a core does not count as working. */
async function stepsIn10Ms(): Promise<number> {
  const rates: number[] = [];
  for (let round = 0; round < 30; round++) rates.push(await perSecond(1e6, () => work(1e6)));
  return Math.round(Math.max(...rates) / 100);
}

async function measure(directory: string): Promise<void> {
  const loads = [
    { name: 'empty', steps: 0, count: 30_000 },
    { name: '10 ms', steps: await stepsIn10Ms(), count: 200 * availableParallelism() },
  ];
  await using cluster = await Cluster.start({ nodes, storage: { directory } });
  await using jobs = await Jobs.open(cluster, { concurrency });
  await using pool = new Piscina({
    filename: task.href,
    name: 'work',
    minThreads: threads,
    maxThreads: threads,
  });
  console.log(`${threads} threads on ${availableParallelism()} cores; tasks a second, medians of ${rounds}`);
  for (const { name, steps, count } of loads) {
    const inputs: number[] = Array(count).fill(steps);
    const [ours, bare]: [number[], number[]] = [[], []];
    // The first round starts the threads, and is dropped.
    for (let round = 0; round <= rounds; round++) {
      ours.push(
        await perSecond(count, async () => {
          for await (const _ of jobs.map(task, inputs));
        }),
      );
      bare.push(await perSecond(count, () => Promise.all(inputs.map((input) => pool.run(input)))));
    }
    const [jobsRate, bareRate] = [medianOf(ours.slice(1)), medianOf(bare.slice(1))];
    const share = (jobsRate / bareRate).toFixed(2);
    console.log(`${name}: jobs ${jobsRate.toFixed(0)}, piscina ${bareRate.toFixed(0)}, ratio ${share}`);
  }
}

const directory = mkdtempSync(join(tmpdir(), 'quorate-measure-'));
await measure(directory).finally(() => rmSync(directory, { recursive: true }));
