// @module-tag slow
/** A database in real processes and on real file systems. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, rmSync, watch, writeFileSync } from 'node:fs';
import { Cluster } from '@quorate/cluster';
import { inspectDirectory } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';
import { patient, Site, until } from '../../cluster/test/addresses/site.ts';

const long = { timeout: 400_000 };

function startMember(site: Site, here: string, wrapper: readonly string[] = []): ChildProcess {
  const { nodes, secret, folder } = site;
  const sizes = { snapshotEveryBytes: 2 ** 19, segmentBytes: 2 ** 17, startTimeoutMs: patient.timeoutMs };
  const options = JSON.stringify({
    nodes,
    secret,
    here,
    storage: { directory: `${folder}/${here}` },
    ...sizes,
  });
  const [program, ...given] = [...wrapper, process.execPath, `${import.meta.dirname}/member.mjs`, options];
  const child = spawn(program, given, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdout.on('data', (text) => site.lines.push(String(text)));
  onTestFinished(() => kill(child));
  return child;
}

async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL')) await once(child, 'exit');
}

/** Writes until `audit` is called. An outage may reject a write, but no statement may fail. */
async function startWriting(site: Site) {
  const db = await Database.open(await site.connect(), 'shop', patient);
  await db.run('create table t (place integer primary key, id, pad)', [], patient);
  const acknowledged: number[] = [];
  const codes = new Set<string>();
  let [lastId, isOver] = [0, false];
  const writers = Array.from({ length: 2 }, async () => {
    while (!isOver) {
      const id = ++lastId;
      await db.run('insert into t values (random(), ?, randomblob(9000))', [id], patient).then(
        () => acknowledged.push(id),
        ({ code }) => codes.add(code),
      );
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  });
  onTestFinished(() => {
    isOver = true;
  });
  return {
    progress(count = acknowledged.length + 20) {
      return until('writes are acknowledged', () => acknowledged.length >= count);
    },
    /** Inserts are rejected on a full disk, but a deletion still reaches the log. */
    overfillLog() {
      const pad = new Uint8Array(2 ** 20);
      void db.run('delete from t where pad = ?', [pad], patient).catch(({ code }) => codes.add(code));
    },
    async audit() {
      isOver = true;
      await Promise.all(writers);
      expect(codes).not.toContain('ERR_COMMAND_FAILED');
      for (const node of Object.keys(site.nodes)) {
        const ask = (text: string) => db.query(text, [], { ...patient, node });
        const ids = (await ask('select id from t')).map(({ id }) => id);
        expect(acknowledged.filter((id) => !ids.includes(id))).toEqual([]);
        expect(new Set(ids).size).toBe(ids.length);
        expect(await ask('select * from pragma_quick_check')).toEqual([{ quick_check: 'ok' }]);
      }
    },
  };
}

test('kill -9 during merges, of one member or all, loses nothing', long, async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const members = new Map([...'abc'].map((name) => [name, startMember(site, name)]));
  const writing = await startWriting(site);
  for (const victims of ['a', 'bca', 'c']) {
    await writing.progress();
    const folder = `${site.folder}/${victims[0]}/${victims[0]}/state/4096`;
    // A follower may be behind, and creates the folder only with its first snapshot.
    while (!existsSync(folder)) await writing.progress();
    const merges = watch(folder);
    await once(merges, 'change').finally(() => merges.close());
    await Promise.all([...victims].map((name) => kill(members.get(name))));
    for (const name of victims) members.set(name, startMember(site, name));
  }
  await writing.progress();
  await writing.audit();
});

test('a full disk loses nothing, also with a kill -9, and fails no statement', long, async (context) => {
  context.skip(spawnSync('unshare', ['-Urm', 'true']).status !== 0, 'it needs user namespaces');
  const site = await Site.of(['a'], context);
  mkdirSync(`${site.folder}/a`);
  const script = 'mount -t tmpfs -o size=64m none "$0" && echo && read end';
  const mount = spawn('unshare', ['-Urm', 'sh', '-c', script, `${site.folder}/a`]);
  onTestFinished(() => kill(mount));
  await once(mount.stdout, 'data');
  const start = () =>
    startMember(site, 'a', ['nsenter', '-U', '-m', '--preserve-credentials', `-t${mount.pid}`]);
  const ballast = `/proc/${mount.pid}/root${site.folder}/a/ballast`;
  let member = start();
  const writing = await startWriting(site);
  for (const isKilled of [false, true]) {
    await writing.progress();
    site.lines.length = 0;
    expect(() => writeFileSync(ballast, Buffer.alloc(2 ** 26))).toThrow(/ENOSPC/);
    writing.overfillLog();
    await site.logged(/ENOSPC|disk is full/);
    if (isKilled) await kill(member);
    rmSync(ballast);
    if (isKilled) member = start();
  }
  await writing.progress();
  await writing.audit();
});

test('a stored file of pages and its unmerged snapshot open', async (context) => {
  const directory = (await Site.of([], context)).folder;
  cpSync(`${import.meta.dirname}/unmerged`, directory, { recursive: true });
  expect(await inspectDirectory(directory)).toMatchObject({
    problems: [],
    nodes: [{ databaseBytes: 12_288 }],
  });
  const cluster = await Cluster.start({
    nodes: 1,
    storage: { directory },
    startTimeoutMs: patient.timeoutMs,
  });
  onTestFinished(() => cluster.stop());
  const db = await Database.open(cluster, 'shop', patient);
  expect(await db.query('select * from first, second', [], patient)).toEqual([
    { a: 'merged', b: 'unmerged' },
  ]);
});
