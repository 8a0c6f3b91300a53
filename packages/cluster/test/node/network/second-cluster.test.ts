/** Founders, clients and members act on the signs of another cluster, and of a member that has gone back in time. */
import { type NodeId, seededRandom } from '@quorate/core';
import type { ListenOptions, Transport } from '@quorate/core/internal';
import { NodeRuntime } from '@quorate/core/internal';
import { type FileSystem, nodeFileSystem } from '@quorate/storage';
import { MemoryFileSystem, writeSealed } from '@quorate/storage/internal';
import { describe, expect, test } from 'vitest';
import { manualClock } from '../../../../core/test/manual-clock.ts';
import { MemoryStream } from '../../../../core/test/socket/memory-stream.ts';
import { discover } from '../../../src/hosts/machines/discovery.ts';
import { foundOrJoin } from '../../../src/hosts/machines/founder.ts';
import { MemberMesh } from '../../../src/node/network/member-mesh.ts';
import { PeerEvidence } from '../../../src/node/network/peer-evidence.ts';
import { PeersFile } from '../../../src/node/network/peers-file.ts';

const namesOf = (letters: string) => [...letters] as NodeId[];
const addressesOf = (letters: string) => namesOf(letters).map((node) => [node, `${node}.test:1`] as const);
const termsOf = (letters: string) => ({
  members: namesOf(letters),
  algorithm: 'raft',
  acceptQuorum: undefined,
  groups: 1,
});
const fixed = { epoch: 1, countFrom: undefined, electionTimeoutMs: [500, 1_000], heartbeatMs: 100 } as const;
const foreign = (message: RegExp) => ({ code: 'ERR_FOREIGN_DATA', message: expect.stringMatching(message) });

/** Processes on a network in memory. Each name is one letter, and a list of names is a string. */
class Site {
  readonly clock = manualClock();
  /** By address, how long a connection takes. */
  readonly delaysMs = new Map<string, number>();
  readonly #listeners = new Map<string, ListenOptions['onStream']>();
  readonly #transport: Transport = {
    connect: async (address) => {
      await new Promise<void>((resolve) => this.clock.after(this.delaysMs.get(address) ?? 1, resolve));
      const accept = this.#listeners.get(address);
      if (accept === undefined) throw new Error('ECONNREFUSED');
      const [near, far] = MemoryStream.pair(this.clock);
      accept(far, 'full');
      return near;
    },
    listen: async (address, { onStream }) => {
      this.#listeners.set(address, onStream);
      return { close: () => this.#listeners.delete(address) };
    },
  };

  runtimeOf(node: string): NodeRuntime {
    return new NodeRuntime({ node: node as NodeId, clock: this.clock, random: seededRandom(1) });
  }

  peersFile(fileSystem: FileSystem, directory = '/node'): PeersFile {
    return new PeersFile({ runtime: this.runtimeOf('a'), fileSystem, directory });
  }

  /** A member always has the same life, like a machine that is restored together with its memory. */
  member(node: string, clusterId: string, nodes: string, { synced = 1, evidence = new PeerEvidence() } = {}) {
    const runtime = this.runtimeOf(node);
    const verdicts = new Set<string>();
    const mesh = new MemberMesh({
      ...{ runtime, clusterId, evidence, disk: `disk of ${node}`, life: 'first', syncedAtStart: 1 },
      connect: this.#transport.connect,
      network: { addresses: addressesOf(nodes), learned: [], here: namesOf(node) },
      synced: () => synced,
      cluster: () => ({ ...fixed, ...termsOf(nodes) }),
      namedDisk: () => undefined,
      onRolledBack: () => verdicts.add('rolled back'),
      onReplaced: () => verdicts.add('replaced'),
    });
    this.#listeners.set(`${node}.test:1`, (stream, access) => mesh.accept(stream, access));
    return { verdicts, links: () => runtime.inspect().peers.length, stop: () => mesh.close() };
  }

  startBlank(node: string, nodes: string, fileSystem = new MemoryFileSystem()): Promise<unknown> {
    return this.#outcomeOf(
      foundOrJoin({
        ...{ runtime: this.runtimeOf('app'), transport: this.#transport, fileSystem, directory: '/data' },
        network: { addresses: addressesOf(nodes), here: namesOf(node), listen: undefined },
        terms: termsOf(nodes),
        newDiskId: () => 'blank',
        silenceMs: 2_000,
        timeoutMs: 10_000,
        stopped: new AbortController().signal,
        warn: () => undefined,
      }),
    );
  }

  connect(nodes: string): Promise<unknown> {
    const client = { runtime: this.runtimeOf('app'), transport: this.#transport, self: 'app~1' as NodeId };
    return this.#outcomeOf(
      discover({ ...client, seeds: addressesOf(nodes), timeoutMs: 10_000, signal: undefined }),
    );
  }

  async #outcomeOf(work: Promise<object>): Promise<unknown> {
    const outcomes: unknown[] = [];
    void work.catch((error: unknown) => error).then((outcome) => outcomes.push(outcome));
    while (outcomes.length === 0) await this.clock.advance(50);
    return outcomes[0];
  }
}

function recoveredFrom(clusterId: string) {
  return { evidence: Object.assign(new PeerEvidence(), { recoveredFrom: clusterId }) };
}

test('a wiped founder that lists only itself founds nothing, even later, and joins once it lists the others', async () => {
  const site = new Site();
  const disk = new MemoryFileSystem();
  const b = site.member('b', 'grown', 'abc');
  // By now b dials with its longest back-off.
  await site.clock.advance(2_600);
  const refusal = foreign(/b at b.test:1 expects this process in the existing cluster grown.*option nodes/);
  expect(await site.startBlank('a', 'a', disk)).toMatchObject(refusal);
  b.stop();
  expect(await site.startBlank('a', 'a', disk)).toMatchObject(refusal);
  expect(await site.startBlank('a', 'a')).toMatchObject({ members: ['a'], joining: [] });
  site.member('b', 'grown', 'abc');
  expect(await site.startBlank('a', 'abc', disk)).toMatchObject({ clusterId: 'grown', joining: ['a'] });
});

test('a wiped founder waits for members that first have to give up their link to its predecessor', async () => {
  const site = new Site();
  site.clock.after(2_500, () => site.member('b', 'grown', 'abc'));
  expect(await site.startBlank('a', 'a')).toMatchObject(foreign(/b at b.test:1 expects this process/));
});

describe.each([
  ['a client', (site: Site) => site.connect('abc')],
  ['a blank member', (site: Site) => site.startBlank('d', 'abcd')],
])('%s', (_, start) => {
  test('rejects addresses that lead to two clusters, although one answers much sooner', async () => {
    const site = new Site();
    site.member('a', 'second', 'a');
    site.member('b', 'first', 'abc');
    site.delaysMs.set('b.test:1', 1_000);
    expect(await start(site)).toMatchObject(
      foreign(/cluster second of a; b at b.test:1 is in cluster first of a, b, c/),
    );
  });

  test('chooses the recovered cluster, although a former member dials it and answers first', async () => {
    const site = new Site();
    site.member('a', 'old', 'abd');
    site.member('b', 'new', 'b', recoveredFrom('old'));
    site.delaysMs.set('b.test:1', 100);
    expect(await start(site)).toMatchObject({ clusterId: 'new' });
  });

  test('waits only briefly for one silent machine of three', async () => {
    const site = new Site();
    for (const node of 'ab') site.member(node, 'one', 'abc');
    site.delaysMs.set('c.test:1', 60_000);
    expect(await start(site)).toMatchObject({ clusterId: 'one' });
    expect(site.clock.nowMs()).toBeLessThanOrEqual(300);
  });
});

test.each([
  ['is stopped when it answers with less', 1, ['rolled back']],
  ['gets no link, but no verdict, from its own hello, which may only be late', 60_000, []],
])('a machine that is restored with its memory %s', async (_, delayMs, verdicts) => {
  const site = new Site();
  const a = site.member('a', 'one', 'ab');
  const b = site.member('b', 'one', 'ab', { synced: 9 });
  await site.clock.advance(100);
  expect(a.links()).toBe(1);
  site.delaysMs.set('b.test:1', delayMs);
  b.stop();
  const restored = site.member('b', 'one', 'ab', { synced: 5 });
  await site.clock.advance(100);
  expect([a.links(), [...restored.verdicts]]).toEqual([0, verdicts]);
});

test('a member that joined after a recovery stops former members, also after its own restart', async () => {
  const site = new Site();
  const disk = new MemoryFileSystem();
  await disk.makeDirectory('/node');
  const file = site.peersFile(disk);
  file.keepSaving();
  const members = [site.member('a', 'new', 'ab', recoveredFrom('old')), site.member('b', 'new', 'ab', file)];
  await site.clock.advance(100);
  for (const member of members) member.stop();
  await file.close();

  const reopened = site.peersFile(disk);
  await reopened.read();
  site.member('b', 'new', 'ab', reopened);
  const former = site.member('c', 'old', 'abc');
  await site.clock.advance(100);
  expect([...former.verdicts]).toEqual(['replaced']);
});

test('an unreadable peers.json is replaced, with the disks that have advanced most recently', async () => {
  const site = new Site();
  const disk = new MemoryFileSystem();
  await disk.makeDirectory('/node');
  await writeSealed(disk, { directory: '/node', name: 'peers.json' }, { format: 'unknown' });
  const file = site.peersFile(disk);
  await file.read();
  file.keepSaving();
  for (let count = 1; count <= 100; count++)
    for (const id of ['steady', `disk ${count}`]) file.evidence.note({ disk: id, life: 'first' }, count);
  await site.clock.advance(5_000);
  const reopened = site.peersFile(disk);
  await reopened.read();
  expect(reopened.evidence.positions).toContainEqual({ disk: 'steady', life: 'first', synced: 100 });
});

test('the file has no extension that nodemon watches', async () => {
  const disk = new MemoryFileSystem();
  await disk.makeDirectory('/node');
  const file = new Site().peersFile(disk);
  file.keepSaving();
  await file.close();
  expect(await disk.list('/node')).toEqual(['peers.sealed']);
});

test('format 1 of peers.json is read', async () => {
  const file = new Site().peersFile(nodeFileSystem(), `${import.meta.dirname}/peers-format-1`);
  await file.read();
  expect(file.evidence.recoveredFrom).toBe('old');
  expect(file.evidence.positions).toEqual([{ disk: 'disk of b', life: '0.5', synced: 2 ** 32 + 512 }]);
});
