// @module-tag slow
/**
 * The simulator runs the production code: this test lists every production module that it never executes.
 *
 * Seeds run in a child process under V8's own coverage. A module counts as executed when one of its
 * functions was called; loading it is not enough.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const execute = promisify(execFile);
const packages = resolve(import.meta.dirname, '../..');

/** Modules that no simulation executes, by reason. Other tests cover them. */
const onlyOutsideSimulation: Readonly<Record<string, readonly string[]>> = {
  'an app starts a cluster of threads, and puts faults on it': [
    'consensus/hosts/local/ask-node.js',
    'consensus/cluster/monitoring/cluster-health.js',
    'consensus/cluster/monitoring/failure-tolerance.js',
    'consensus/app/stranded-groups.js',
    'consensus/hosts/local/cluster-lock.js',
    'consensus/cluster/monitoring/cluster-log.js',
    'consensus/cluster/cluster.js',
    'consensus/groups/own-process.js',
    'consensus/options/connect-options.js',
    'consensus/options/option-warnings.js',
    'consensus/options/options.js',
    'consensus/options/log-option.js',
    'consensus/cluster/start.js',
    'consensus/hosts/machines/loopback-name.js',
    'consensus/hosts/local/service-spawner.js',
    'consensus/cluster/monitoring/observer.js',
    'consensus/cluster/monitoring/prometheus.js',
    'consensus/cluster/monitoring/readiness.js',
    'consensus/node/disk-trace.js',
    'consensus/app/faults.js',
    'consensus/hosts/local/first-opening.js',
    'consensus/hosts/local/local-nodes.js',
    'consensus/hosts/local/node-modules.js',
    'consensus/node/node-actor.js',
    'consensus/node/memory/memory-guard.js',
    'consensus/node/memory/relief.js',
    'consensus/node/memory/service-memory.js',
    'consensus/node/memory/thread-memory.js',
    'consensus/node/node-machines.js',
    'consensus/hosts/local/node-restarts.js',
    'consensus/membership/non-voting.js',
    'consensus/node/protocol-code.js',
    'consensus/options/restart-options.js',
    'consensus/hosts/local/saving-control.js',
    'consensus/hosts/local/start-doubts.js',
    'consensus/hosts/local/start-timeout.js',
    'core/disposal.js',
    'core/thread/accept-guests.js',
    'core/thread/heap-limits.js',
    'core/thread/import-in-turn.js',
    'core/link/message-port.js',
    'core/link/ring.js',
    'core/listeners.js',
    'core/process-warnings.js',
    'core/thread/placements.js',
    'core/thread/module-file.js',
    'core/thread/module-loading.js',
    'core/thread/node-handle.js',
    'core/thread/port-mesh.js',
    'core/thread/process-end.js',
    'core/thread/control.js',
    'core/thread/endpoint.js',
    'core/thread/reporter.js',
    'core/thread/wiring.js',
    'core/thread/worker-entry.js',
    'core/system-options.js',
    'core/system.js',
    'core/thread/thread.js',
    'core/thread/threads.js',
    'core/thread/unhandled-rejections.js',
  ],
  'the real disk, and the tracing one: the simulated disk takes their place': [
    'storage/lock/directory-lock.js',
    'storage/lock/kernel-lock.js',
    'storage/disk/disk-thread-entry.js',
    'storage/disk/disk-thread.js',
    'storage/disk/gradual-removal.js',
    'storage/lock/listening-sockets.js',
    'storage/lock/local-file-system.js',
    'storage/lock/lock-claim.js',
    'storage/lock/lock-holder.js',
    'storage/lock/lock-judgement.js',
    'storage/disk/node-file-system.js',
    'storage/disk/shared-write.js',
    'storage/disk/system-calls.js',
    'storage/disk/tracing-file-system.js',
  ],
  'the real lock and sockets of a shared directory: simulated ones take their place': [
    'consensus/hosts/shared-directory/shared-directory.js',
    'consensus/hosts/shared-directory/socket-folder.js',
    'core/socket/socket-stream.js',
    'core/socket/named-pipe.js',
    'core/socket/unix-socket.js',
  ],
  'the modules and services of members with addresses, which depend on what real processes import': [
    'consensus/app/member-services.js',
  ],
  'for a log that replays to other results: no state machine of this test changes': [
    'consensus/format/mismatch.js',
  ],
  'for state machines to keep their state in: those of this test do not': [
    'consensus/replica/snapshots/snapshot-ahead.js',
    'consensus/state/snapshot-tables.js',
    'consensus/state/sorted-map.js',
  ],
  'a restore, a split, a recovery and an inspection work on a real directory, in which nothing runs': [
    'consensus/maintenance/backup/count-from.js',
    'consensus/maintenance/backup/restore.js',
    'consensus/maintenance/backup/restored-groups.js',
    'consensus/maintenance/inspection/group-names.js',
    'consensus/maintenance/inspection/inspect-directory.js',
    'consensus/maintenance/inspection/inspect-node.js',
    'consensus/maintenance/inspection/stored-cluster.js',
    'consensus/maintenance/move/recover.js',
    'consensus/maintenance/move/source-directory.js',
    'consensus/maintenance/move/split.js',
    'consensus/maintenance/move/surviving-files.js',
    'consensus/node/surviving-entries.js',
    'consensus/node/survivor.js',
    'storage/inspection.js',
  ],
  'for folders that were put back to an old copy: no seed does that': [
    'consensus/leadership/lost-commits.js',
  ],
  'for service actors that keep their data in memory: those of this test do not': [
    'consensus/app/service-memories.js',
  ],
  'TLS, its secrets and their options: a simulated transport takes their place': [
    'consensus/options/network-options.js',
    'core/socket/certificate-files.js',
    'core/socket/certificates.js',
    'core/socket/pem.js',
    'core/socket/secret.js',
    'core/socket/shared-lookup.js',
    'core/socket/tls-listener.js',
    'core/socket/tls-transport.js',
  ],
  'the client of a real etcd: a twin takes its place': [
    'consensus/etcd/client/etcd-channel.js',
    'consensus/etcd/client/etcd-client.js',
    'consensus/options/etcd-credentials.js',
    'consensus/etcd/client/etcd-failure.js',
    'consensus/options/etcd-options.js',
    'consensus/etcd/client/etcd-store.js',
    'consensus/etcd/client/peer-versions.js',
  ],
  'an instance starts a thread on a real etcd: simulated ones take their place': [
    'consensus/etcd/host/etcd-host.js',
    'consensus/options/instance-options.js',
    'consensus/etcd/node/engine-actor.js',
  ],
  'backups and inspections of etcd: `etcd/moves.test.ts` runs those that need no thread on the twin': [
    'consensus/etcd/host/etcd-backup.js',
    'consensus/etcd/host/etcd-copy.js',
    'consensus/etcd/host/etcd-restore.js',
    'consensus/etcd/inspect-prefix.js',
    'consensus/etcd/move/fill-prefix.js',
    'consensus/etcd/move/frozen-store.js',
    'consensus/etcd/move/replay-groups.js',
    'consensus/etcd/move/retrying.js',
    'consensus/etcd/node/replay-actor.js',
  ],
  'only an actor that asks for a disk on etcd calls it': ['consensus/etcd/node/no-disk.js'],
  'for values with types such as a Date: the commands of this test are plain': ['core/wire/without-types.js'],
  'the real clock': ['core/clock.js'],
  'for other actors: replicas and clients send no requests of this kind': [
    'core/link/loopback.js',
    'core/wire/error-data.js',
  ],
};

/** No replica runs these: the checks of protocols, and the single-decree Paxos for reading. SQL has its own seeds. */
const besideProduction = ['conformance/', 'synod/', 'sql/'];

/** The real clock calls these while its module is loaded. */
const calledByLoading = ['firstReal', 'isFake'];

interface ScriptCoverage {
  readonly url: string;
  readonly functions: readonly {
    readonly functionName: string;
    readonly ranges: readonly { readonly startOffset: number; readonly count: number }[];
  }[];
}

const seedsOf = (algorithm: string): string => `
  import { simulate, simulateCluster } from ${JSON.stringify(join(packages, 'simulation/dist/index.js'))};
  import { simulateProcesses } from ${JSON.stringify(join(packages, 'simulation/dist/processes/simulate-processes.js'))};
  import { interruptFounding } from ${JSON.stringify(join(packages, 'simulation/dist/machines/simulate-machines.js'))};
  import { simulateInstances } from ${JSON.stringify(join(packages, 'simulation/dist/etcd/simulate-instances.js'))};
  import alarms from ${JSON.stringify(join(packages, 'consensus/test/cluster/machines/alarms.mjs'))};
  import { MemoryFileSystem } from ${JSON.stringify(join(packages, 'storage/dist/index.js'))};
  import ledger from ${JSON.stringify(join(packages, 'consensus/test/cluster/machines/ledger.mjs'))};
  import upgraded from ${JSON.stringify(join(packages, 'consensus/test/cluster/machines/ledger-upgraded.mjs'))};
  import visits from ${JSON.stringify(join(packages, 'consensus/test/cluster/machines/visits-actor.mjs'))};
  for (let seed = 1; seed <= 13; seed++) {
    const { violation } = await simulate({ algorithm: '${algorithm}', seed, operations: 100 });
    if (violation !== undefined) throw new Error(violation);
  }
  await simulateProcesses({ algorithm: '${algorithm}', seed: 190 });
  for (let seed = 1; seed <= 5; seed++) await interruptFounding({ algorithm: '${algorithm}', seed }, 'wipe', 50);
  await simulateCluster({ algorithm: '${algorithm}', seed: 1, faults: false, stateMachines: { alarms }, actors: { visits } }, async (cluster) => {
    const group = await cluster.openGroup('alarms', { stateMachine: 'alarms', members: ['a'] });
    await group.reconfigure({ members: ['b'] });
    group.status();
    await group.propose({ name: 'soon', afterMs: 10 });
    await group.query(null, { wait: true });
    await (await cluster.spawn('visits', new URL('simulated:visits'))).at('a').ask('visit', { timeoutMs: 1_000 });
    await cluster.backup(new MemoryFileSystem(), '/backup');
  });
  await simulateCluster({ algorithm: '${algorithm}', seed: 1, faults: false, nodes: 1, stateMachine: ledger }, async (cluster) => {
    cluster.deploy({ stateMachine: upgraded });
    await cluster.faults.restart('a');
    await cluster.addClient('new').propose('one');
  });
  await simulateInstances({ seed: 1, stateMachine: ledger, tuning: { snapshotEveryBytes: 2_048 } }, async (run) => {
    const instance = await run.start();
    for (let count = 0; count < 10; count++) await instance.group.propose('one');
    await instance.group.transferLeadership('local').catch(() => undefined);
    await instance.instances();
    await run.start();
  });
`;

test('the simulator executes every production module but those of threads and real disks', {
  timeout: 400_000,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-coverage-'));
  try {
    await Promise.all(
      ['raft', 'multi-paxos'].map((algorithm) =>
        execute(process.execPath, ['--input-type=module', '--eval', seedsOf(algorithm)], {
          env: { ...process.env, NODE_V8_COVERAGE: directory },
        }),
      ),
    );
    const executed = new Set<string>();
    for (const file of readdirSync(directory)) {
      const { result } = JSON.parse(readFileSync(join(directory, file), 'utf8')) as {
        readonly result: readonly ScriptCoverage[];
      };
      for (const script of result) note(script, executed);
    }
    const never = productionModules().filter((module) => !executed.has(module));
    expect(never.sort()).toEqual(Object.values(onlyOutsideSimulation).flat().sort());
  } finally {
    rmSync(directory, { recursive: true });
  }
});

function note(script: ScriptCoverage, executed: Set<string>): void {
  if (!script.url.startsWith('file:')) return;
  const path = fileURLToPath(script.url);
  if (!path.startsWith(packages)) return;
  const parts = partsOf(path);
  const [, ...functions] = script.functions.filter(
    ({ functionName }) => !calledByLoading.includes(functionName),
  );
  for (const { ranges } of functions) {
    const [whole] = ranges;
    if (whole === undefined || whole.count === 0) continue;
    const part = parts.findLast(({ offset }) => offset <= whole.startOffset);
    if (part !== undefined) executed.add(part.module);
  }
}

/** The modules whose code a built file holds. The bundler opens each with a comment that names its source. */
function partsOf(path: string): { module: string; offset: number; code: string }[] {
  const [name] = path.slice(packages.length + 1).split('/');
  const text = readFileSync(path, 'utf8');
  return Array.from(text.matchAll(/^\/\/ (\S+)\n.*?(?=^\/\/ \S+\n|(?!.))/gms), (match) => ({
    module: `${name}/${match[1]?.replace(/^src\/(.*)\.ts$/, '$1.js')}`,
    offset: match.index,
    code: match[0],
  }));
}

/** Those with anything to call: some modules hold constants, types or re-exports alone. */
function productionModules(): string[] {
  return ['consensus', 'core', 'storage'].flatMap((name) =>
    readdirSync(join(packages, name, 'dist'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.js') && !besideProduction.some((folder) => file.startsWith(folder)))
      .flatMap((file) => partsOf(join(packages, name, 'dist', file)))
      // The helpers of the bundler have no source here.
      .filter(({ module }) => existsSync(join(packages, module.replace(/\/(.*)\.js$/, '/src/$1.ts'))))
      .filter(({ code }) => /\bfunction\b|=>|\bclass\b/.test(code))
      .map(({ module }) => module),
  );
}
