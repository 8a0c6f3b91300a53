/**
 * The run of `catch-up.network.test.ts`. With an algorithm as its argument it is the router, and starts itself on three
 * machines with narrow uplinks. One member returns and needs a snapshot. It exits with 1 if that disturbs the leader.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { Router } from './router.ts';

const mbits = 12;
const megabytes = 24;
const patient = { timeoutMs: 120_000 };
const [algorithm = 'raft', here, settings = ''] = process.argv.slice(2);

interface Observed {
  readonly seconds: number;
  readonly leaders: readonly string[];
  readonly slow: readonly string[];
}

async function route(): Promise<void> {
  const router = new Router();
  const machines = new Map(['a', 'b', 'c'].map((name) => [name, router.addMachine(name)]));
  const nodes = Object.fromEntries(Array.from(machines, ([name, { address }]) => [name, address]));
  const shared = JSON.stringify({ nodes, secret: newSecret() });
  const start = (name: string): ChildProcess => {
    const node = [process.execPath, ...process.execArgv, import.meta.filename];
    const [program = '', ...given] = [...(machines.get(name)?.enter ?? []), ...node];
    const child = spawn(program, [...given, algorithm, name, shared], { stdio: [0, 1, 2, 'ipc'] });
    return child.on('exit', (code) => code && process.exit(code));
  };
  const [a, b, c] = [start('a'), start('b'), start('c')];
  await Promise.all([a, b, c].map((member) => once(member, 'message')));
  // The members learn their usual round trips.
  await sleep(4_000);
  c.kill('SIGKILL');
  await ask(a, 'write');
  for (const name of machines.keys()) router.limitUplink(name, mbits, 200);
  const bytesBefore = router.bytesTo('c');
  start('c');
  const { seconds, leaders, slow } = (await ask(b, 'watch')) as Observed;
  const copies = (router.bytesTo('c') - bytesBefore) / (1e6 * megabytes);
  console.log(
    `${algorithm}: caught up after ${seconds.toFixed(1)} s, with ${copies.toFixed(2)} times the bytes of the state. ` +
      `Leaders: ${leaders.join(', ')}. Called slow: ${slow.join(', ') || 'none'}.`,
  );
  // The bytes do not decide, because a leader that has compacted its log beyond the first snapshot sends a second one.
  process.exit(leaders.length === 1 && slow.length === 0 ? 0 : 1);
}

async function ask(member: ChildProcess, step: string): Promise<unknown> {
  member.send(step);
  const [answer] = await once(member, 'message');
  return answer;
}

async function serve(name: string): Promise<void> {
  const cluster = await Cluster.start({
    ...JSON.parse(settings),
    algorithm,
    here: name,
    stateMachine: new URL('app/keeper.mjs', import.meta.url),
    // The router has mounted this directory, and it disappears with the namespaces.
    storage: { directory: `/run/${name}` },
    snapshotEveryBytes: 2 << 20,
    segmentBytes: 1 << 20,
    startTimeoutMs: patient.timeoutMs,
  });
  const steps: Record<string, () => Promise<unknown>> = {
    async write() {
      for (let count = 0; count < megabytes; count++) await cluster.propose(randomBytes(1e6), patient);
      await cluster.transferLeadership(name, patient);
      await sleep(3_000);
    },
    watch: () => watch(cluster),
  };
  process.on('message', async (step: string) => process.send?.((await steps[step]?.()) ?? 'done'));
  process.send?.('started');
}

/** Follows the leader and the health until `c` has caught up. */
async function watch(cluster: Cluster): Promise<Observed> {
  const beganMs = performance.now();
  const leaders: string[] = [];
  const slow = new Set<string>();
  const target = cluster.status().nodes['b']?.appliedIndex ?? Number.NaN;
  for (;;) {
    const { problems } = await cluster.health({});
    for (const problem of problems) if (problem.includes(' is slow')) slow.add(problem.split(' ')[1] ?? '');
    const { leader, nodes } = cluster.status();
    if (leader !== undefined && leader !== leaders.at(-1)) leaders.push(leader);
    const seconds = (performance.now() - beganMs) / 1_000;
    if ((nodes['c']?.appliedIndex ?? 0) >= target) return { seconds, leaders, slow: [...slow] };
    if (seconds > patient.timeoutMs / 1_000) throw new Error(`c has not caught up: ${problems.join('; ')}`);
    await sleep(200);
  }
}

await (here === undefined ? route() : serve(here));
