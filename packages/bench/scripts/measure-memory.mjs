/**
 * Measures the resident memory of a process with three nodes on disk, a counter as the state, and default options:
 * `npm run build && node packages/bench/scripts/measure-memory.mjs [seconds] [outstanding] [bytes] [algorithm] [down]`.
 * With `down`, a follower is killed before the load begins.
 *
 * Each row covers a fifth of the run. It also shows the heap and the buffers of each thread at its end.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';

const given = process.argv.slice(2);
const [seconds, outstanding, bytes] = [300, 8_192, 16].map((byDefault, at) => Number(given[at] ?? byDefault));
const [algorithm = 'raft', down] = given.slice(3);
for (const count of [seconds, outstanding, bytes]) {
  assert(
    Number.isInteger(count) && count > 0,
    'the arguments begin with seconds, outstanding calls and bytes',
  );
}
const rows = 5;
const megabytes = (count) => Math.round(count / 1e6);

async function threadsOf(cluster, nodes) {
  const ofNodes = await Promise.all(
    nodes.map((node) => cluster.query(null, { node, consistency: 'eventual' })),
  );
  return [process.memoryUsage(), ...ofNodes].map(
    ({ heapTotal, external }) => `${megabytes(heapTotal)} + ${megabytes(external)}`,
  );
}

async function measure(cluster) {
  const command = 'x'.repeat(bytes);
  await cluster.propose(command);
  const { leader } = await cluster.status();
  const nodes = [leader, ...['a', 'b', 'c'].filter((node) => node !== leader)];
  if (down === 'down') await cluster.faults.kill(nodes.pop());
  let [writes, isOver] = [0, false];
  const callers = Promise.all(
    Array.from({ length: outstanding }, async () => {
      for (; !isOver; writes++) await cluster.propose(command);
    }),
  );
  console.log(
    '| s | writes/s | highest resident MB | heap + buffers of the app, the leader and the followers, MB |',
  );
  console.log('|---|---|---|---|');
  for (let row = 1; row <= rows; row++) {
    const [beganMs, before] = [performance.now(), writes];
    let highest = 0;
    while (performance.now() - beganMs < (seconds * 1_000) / rows) {
      await Promise.race([sleep(50), callers]);
      highest = Math.max(highest, process.memoryUsage.rss());
    }
    const perSecond = Math.round(((writes - before) * 1_000) / (performance.now() - beganMs));
    const threads = await threadsOf(cluster, nodes);
    console.log(
      `| ${(row * seconds) / rows} | ${perSecond} | ${megabytes(highest)} | ${threads.join(', ')} |`,
    );
  }
  isOver = true;
  await callers;
  console.log(`\npeak resident memory: ${megabytes(process.resourceUsage().maxRSS * 1_024)} MB`);
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-memory-'));
try {
  const stateMachine = new URL('./memory-machine.mjs', import.meta.url);
  const cluster = await Cluster.start({ algorithm, stateMachine, storage: { directory } });
  await measure(cluster).finally(() => cluster.stop());
} finally {
  await rm(directory, { recursive: true });
}
