// @module-tag slow
/**
 * Several `Cluster` objects on one shared directory. They are in one process here, which the lock and the sockets do not
 * notice. `packages/services/test/processes/` kills and pauses real processes.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ChangeProgress,
  Cluster,
  type ClusterOptions,
  type HandOver,
  type ServiceMemory,
} from '@quorate/cluster';
import { expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import { timeoutSignal } from './platforms/waiting.ts';
import {
  connectCluster,
  countsOf,
  eventually,
  freshIds,
  type Ledger,
  machineUrl,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const patient = { timeoutMs: 30_000 };
const visits = machineUrl('visits-actor');

function share(directory: string, options: Partial<ClusterOptions> = {}): Promise<Cluster<Ledger>> {
  return startLedger({ storage: { directory, shared: true }, nodes: 1, ...options });
}

function connect(directory: string): Promise<Cluster<Ledger>> {
  return connectCluster<Ledger>({ directory, ...patient });
}

function warningsOf(cluster: Cluster<Ledger>): string[] {
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  return warnings;
}

test('guests use and watch the nodes of the owner, in a directory whose path is too long for a socket', {
  onlyReal: 'it checks the path and the mode of Unix sockets',
}, async () => {
  const directory = join(temporaryDirectory(), 'long'.repeat(40));
  const both = await Promise.all([share(directory, { nodes: 3 }), share(directory, { nodes: 3 })]);
  const [guest, owner] = both.toSorted((one, other) => one.here.length - other.here.length) as typeof both;
  const script = await connect(directory);
  expect([owner.here, guest.here, script.here]).toEqual([['a', 'b', 'c'], [], []]);
  expect(statSync(join(directory, 'lock.sockets')).mode & 0o777).toBe(0o700);
  await Promise.all([owner, guest, script].map((cluster) => cluster.ready(patient)));
  await Promise.all([guest.propose('of the guest', patient), script.propose('of the script', patient)]);
  expect((await countsOf(owner)).size).toBe(2);
  await eventually('a guest finds the cluster healthy', async () => (await script.health()).status === 'ok');
  expect((await guest.metrics(patient)).up).toEqual({ a: 1, b: 1, c: 1 });
  expect((await guest.inspect('b')).node).toBe('b');
  await expect(guest.faults.kill('a')).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });

  const down = new Promise((resolve) => guest.once('node-down', resolve));
  await owner.faults.kill('a');
  expect(await down).toMatchObject({ node: 'a', reason: 'killed' });
  expect(guest.status().nodes['a']?.role).toBe('down');
  await expect(owner.ready({ timeoutMs: 2_000 })).rejects.toMatchObject({
    code: 'ERR_NO_QUORUM',
    details: { reasons: { a: 'node a is down (killed)' } },
  });
  await owner.faults.restart('a');
  expect(await guest.query('size', { ...patient, node: 'a' })).toBe(2);

  await Promise.all([guest, script].map((cluster) => cluster.stop()));
  await owner.stop();
  expect(existsSync(join(directory, 'lock.sockets'))).toBe(false);
});

test('the youngest guest takes over, and each command in flight is applied exactly once', async () => {
  const directory = temporaryDirectory();
  const owner = await share(directory, { nodes: 3 });
  const older = await share(directory, { nodes: 3 });
  const youngest = await share(directory, { nodes: 3 });
  const script = await connect(directory);
  const events: string[] = [];
  youngest.on('takeover', ({ nodes }) => events.push(`takeover ${nodes}`));
  older.on('node-unreachable', ({ node }) => node === 'a' && events.push('unreachable'));
  const actors = await older.spawn('visits', visits, { ...patient, argument: 7 });
  const ids = freshIds(3_000);
  const callers = [older, youngest, script];
  let done = 0;
  await withOutstanding(ids, 60, async (id) => {
    await callers[done % 3]?.propose(id, patient);
    if (++done === 300) void owner.stop();
  });
  await eventually('the takeover', () => events.length === 2);
  expect(events).toEqual(['unreachable', 'takeover a,b,c']);
  expect(await countsOf(script)).toEqual(new Map(ids.map((id) => [id, 1])));
  const argument = () => actors.at('b').ask('argument', patient);
  expect(await eventually('the actor runs again', () => argument().catch(() => undefined))).toEqual(['b', 7]);

  await Promise.all([older, youngest].map((cluster) => cluster.stop()));
  await expect(script.propose('late', { timeoutMs: 300 })).rejects.toThrow(/no process serves the directory/);
  expect(script.status().nodes['a']?.role).toBe('unreachable');
  await share(directory, { nodes: 3 });
  expect(await script.query('size', patient)).toBe(3_000);
});

test('a change and a backup use the hand-over and the memory that only another guest has', async () => {
  const directory = temporaryDirectory();
  const owner = await share(directory);
  const [lender, script] = [await share(directory), await connect(directory)];
  const phases: string[] = [];
  const loaded: number[] = [];
  const memory: ServiceMemory = {
    async *save() {
      yield* [Uint8Array.of(1, 2), Uint8Array.of(3)];
    },
    async load(_, saved) {
      for await (const chunk of saved) loaded.push(...chunk);
    },
  };
  await lender.spawn('visits', visits, {
    ...patient,
    memory,
    async handOver({ phase, onProgress, signal }) {
      phases.push(phase);
      signal.addEventListener('abort', () => phases.push(`${phase} ended`));
      onProgress(1, 2);
    },
  });
  const progress: ChangeProgress[] = [];
  await script.reconfigure({ members: ['b'] }, { onProgress: (one) => progress.push(one) });
  await eventually('the last phase ends', () => phases.length === 6);
  expect(phases).toEqual(['copy', 'copy ended', 'leave', 'leave ended', 'fill', 'fill ended']);
  expect(progress).toContainEqual({ phase: 'copy', name: 'visits', done: 1, total: 2 });
  expect([owner.here, Object.keys(script.status().nodes)]).toEqual([['b'], ['b']]);
  const [backup, restored] = [temporaryDirectory(), temporaryDirectory()];
  await script.backup(backup, patient);

  // The data is still on the node, but no process can move it, and the next owner knows that too.
  const successor = await share(directory);
  await lender.stop();
  await expect(script.backup(temporaryDirectory(), patient)).rejects.toThrow(/no running process has opened/);
  await owner.stop();
  await eventually('the takeover', () => successor.here.length === 1);
  await expect(successor.reconfigure({ members: ['c'] })).rejects.toMatchObject({ code: 'ERR_DATA_LOST' });

  await Cluster.restore(backup, platform.on({ directory: restored }));
  await share(restored, { nodes: ['b'] });
  await (await connect(restored)).spawn('visits', visits, { ...patient, memory });
  expect(loaded).toEqual([1, 2, 3]);
});

test('a leave step is repeated if its guest has gone before the nodes are removed', async () => {
  const directory = temporaryDirectory();
  const owner = await share(directory);
  const [first, second] = [await connect(directory), await connect(directory)];
  const left: string[] = [];
  const noting =
    (name: string) =>
    async ({ phase }: HandOver) => {
      if (phase === 'leave') left.push(name);
    };
  await first.spawn('visits', visits, { ...patient, handOver: noting('first') });
  await second.spawn('visits', visits, { ...patient, handOver: noting('second') });
  await owner.spawn('later', visits, {
    ...patient,
    async handOver({ phase }) {
      if (phase !== 'leave') return;
      await first.stop();
      // After a round trip the owner has seen that the other link is closed.
      await second.inspect('b');
    },
  });
  await owner.reconfigure({ members: ['b'] });
  expect(left).toEqual(['first', 'second']);
});

test('a takeover ignores a later change of a symbolic link', {
  onlyReal: 'a World has no symbolic links',
}, async () => {
  const base = temporaryDirectory();
  const link = join(base, 'link');
  for (const name of ['one', 'two']) mkdirSync(join(base, name));
  symlinkSync('one', link);
  const [owner, guest] = [await share(link), await share(link)];
  await guest.propose('one', patient);
  rmSync(link);
  symlinkSync('two', link);
  await owner.stop();
  expect(await guest.query('size', patient)).toBe(1);
  expect(readdirSync(join(base, 'two'))).toEqual([]);
});

test('a guest rejects invalid arguments as the owner does, and connect can be aborted without a quorum', async () => {
  const directory = temporaryDirectory();
  const owner = await share(directory);
  const script = await connect(directory);
  const calls = [
    () => script.reconfigure({ acceptQuorum: Number.NaN }),
    () => script.group(0).reconfigure({ algorithm: (() => 'raft') as never }),
    () => script.replace(1n as never),
    () => script.inspect(undefined as never),
  ];
  for (const call of calls) await expect(call()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  await owner.faults.kill('a');
  await expect(connectCluster({ directory, signal: timeoutSignal(300) })).rejects.toMatchObject({
    code: 'ERR_ABORTED',
  });
});

test('a change in flight continues at the next owner', async () => {
  const directory = temporaryDirectory();
  const [owner, guest] = [await share(directory), await share(directory)];
  let copies = 0;
  await guest.spawn('visits', visits, {
    ...patient,
    async handOver({ phase }) {
      if (phase === 'copy' && ++copies === 1) await owner.stop();
    },
  });
  await guest.reconfigure({ members: ['b'] });
  expect([copies, guest.here, guest.status().members]).toEqual([2, ['b'], ['b']]);
});

test('old and new processes overlap through a rolling upgrade without a failed call', async () => {
  const directory = temporaryDirectory();
  const stateMachine = machineUrl('ledger-serving');
  const [owner, old] = [await share(directory), await share(directory)];
  const script = await connect(directory);
  const next = await share(directory, { stateMachine, version: 1 });
  await next.ready(patient);
  const ids: string[] = [];
  let [isOldOver, isOver] = [false, false];
  const keepCalling = async (cluster: Cluster<Ledger>, name: string): Promise<void> => {
    for (let at = 0; !isOver && !(cluster === old && isOldOver); at++)
      ids.push((await cluster.propose(`${name} ${at}`, patient)).id);
  };
  const oldCalling = keepCalling(old, 'old');
  const calling = Promise.all([keepCalling(next, 'next'), keepCalling(script, 'script')]);
  await owner.stop();
  const last = await share(directory, { stateMachine });
  isOldOver = true;
  await oldCalling;
  await old.stop();
  await last.propose('under version 2', patient);
  const upgradedAt = ids.length;
  await eventually('calls under version 1 continue', () => ids.length > upgradedAt + 30);
  isOver = true;
  await calling;
  expect(await countsOf(last)).toEqual(new Map([...ids, 'under version 2'].map((id) => [id, 10])));
  expect((await script.health(patient)).status).toBe('ok');
});

test('a canary that takes over upgrades nothing while an older process runs', async () => {
  const directory = temporaryDirectory();
  const release = (name: string) => ({
    stateMachine: machineUrl(name),
    stateMachines: { named: machineUrl(name) },
  });
  const groupsOf = async (cluster: Cluster<Ledger>) => [
    cluster,
    await cluster.openGroup<Ledger>('named', { stateMachine: 'named', waitForLeader: false, ...patient }),
  ];
  const [owner, old] = [await share(directory, release('ledger')), await share(directory, release('ledger'))];
  for (const group of await groupsOf(old)) await group.propose('before', patient);
  const canary = await share(directory, release('ledger-upgraded'));
  await owner.stop();
  for (const group of await groupsOf(old)) await group.propose('during', patient);
  for (const group of await groupsOf(canary)) {
    const answer = () => group.query('size', { timeoutMs: 500 }).then(String, String);
    await eventually('the upgrade waits', async () =>
      /earlier release.*: app~|new release/.test(await answer()),
    );
  }
  await canary.stop();
  for (const group of await groupsOf(old)) expect(await group.query('size', patient)).toBe(2);
});

test('a guest that has not opened a named group holds up its upgrade', async () => {
  const directory = temporaryDirectory();
  const open = (cluster: Cluster<Ledger>, name: string) =>
    cluster.openGroup<Ledger>('named', { stateMachine: machineUrl(name), waitForLeader: false, ...patient });
  const founder = await share(directory);
  await (await open(founder, 'ledger')).propose('one', patient);
  await founder.stop();
  const [owner, guest] = [await share(directory), await share(directory)];
  const group = await open(owner, 'ledger-upgraded');
  const answer = () => group.query('size', { timeoutMs: 500 }).then(String, String);
  await eventually('the upgrade waits', async () => (await answer()).includes('have not opened the group'));
  await open(guest, 'ledger-upgraded');
  expect(await group.query('all', patient)).toEqual([['one', 10]]);
});

test('a process whose module is too old releases the directory, and a newer one gets it', async () => {
  const directory = temporaryDirectory();
  const upgraded = { stateMachine: machineUrl('ledger-upgraded') };
  const first = await share(directory, upgraded);
  await first.propose('one', patient);
  const old = await share(directory);
  const warnings = warningsOf(old);
  await first.stop();
  await eventually('it fails', () => warnings.some((line) => line.includes('cannot take over')));
  const next = await share(directory, upgraded);
  expect([await next.query('all', patient), next.here, old.here]).toEqual([[['one', 10]], ['a'], []]);
});

test('an owner that cannot run a named group leaves the directory to a younger process', async () => {
  const directory = temporaryDirectory();
  const upgraded = { stateMachines: { named: machineUrl('ledger-upgraded') } };
  const first = await share(directory, upgraded);
  await (await first.openGroup('named', { stateMachine: 'named', ...patient })).propose('one', patient);
  await first.stop();
  const old = await share(directory, { stateMachines: { named: machineUrl('ledger') } });
  const next = await share(directory, upgraded);
  await eventually('the takeover', () => next.here.length === 1);
  await next.ready(patient);
  const named = await next.openGroup('named', { stateMachine: 'named', ...patient });
  expect(await named.query('all', patient)).toEqual([['one', 10]]);
  await old.propose('as a guest', patient);
});

test('acceptReplayedState does not apply to a takeover', async () => {
  const directory = temporaryDirectory();
  const balance = (query: string) => ({ stateMachine: new URL(query, machineUrl('balance')) });
  const owner = await share(directory, balance('?factor=1'));
  const guest = await share(directory, { ...balance('?factor=10'), acceptReplayedState: true });
  const warnings = warningsOf(guest);
  // The mark of a command is written with the commit of a later one.
  for (const amount of [50, 0, 0]) await owner.propose(amount as never, patient);
  await owner.faults.kill('a');
  await owner.stop();
  await eventually('it fails', () =>
    warnings.some((line) => /cannot take over.*raise the version/.test(line)),
  );
});

test('a guest stops when the directory holds another cluster', async () => {
  const directory = temporaryDirectory();
  const first = await share(directory);
  const script = await connect(directory);
  await first.stop();
  await platform.files.remove(directory);
  await share(directory);
  await eventually('it stops', () => script.stopped.aborted);
  await expect(script.propose('one')).rejects.toThrow(/was removed or replaced/);
});

test('the errors say what to do when the directory is not shared, or no cluster runs there', {
  onlyReal: 'the operating system rejects the path',
}, async () => {
  const directory = temporaryDirectory();
  const noCluster = { code: 'ERR_NO_QUORUM', message: expect.stringContaining('shared: true') };
  await expect(connectCluster({ directory, timeoutMs: 200 })).rejects.toMatchObject(noCluster);
  await expect(connectCluster({ directory, signal: timeoutSignal(50) })).rejects.toMatchObject({
    code: 'ERR_ABORTED',
  });
  const file = join(temporaryDirectory(), 'file');
  writeFileSync(file, '');
  await expect(connectCluster({ directory: file, timeoutMs: 1_000 })).rejects.toThrow(/ENOTDIR/);
  await startLedger({ storage: { directory }, nodes: 1 });
  const inUse = { code: 'ERR_DIRECTORY_IN_USE', details: { option: 'storage.shared' } };
  await expect(startLedger({ storage: { directory } })).rejects.toMatchObject(inUse);
  await expect(share(directory, { startTimeoutMs: 1_000 })).rejects.toMatchObject(inUse);
  const invalid = { code: 'ERR_OPTION_INVALID' };
  await expect(share(directory, { nodes: ['app~1'] })).rejects.toMatchObject(invalid);
  const untouched = temporaryDirectory();
  await expect(share(untouched, { version: 2 })).rejects.toMatchObject(invalid);
  expect(readdirSync(untouched)).toEqual([]);
});
