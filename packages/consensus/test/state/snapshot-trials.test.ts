// @module-tag slow
/** One replica with a real log, store and keeper runs flawed state machines, and is stopped, killed and started again. */
import { randomBytes } from 'node:crypto';
import { messageOf, type NodeId } from '@quorate/core';
import { WriteAheadLog } from '@quorate/storage';
import { MemoryFileSystem, SnapshotStore } from '@quorate/storage/internal';
import { describe, expect, test, vi } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { NodeBudgets } from '../../src/replica/node-budgets.ts';
import { recoverState } from '../../src/replica/snapshots/recover-state.ts';
import { SnapshotKeeper } from '../../src/replica/snapshots/snapshot-keeper.ts';
import { comparedCommandsMax } from '../../src/state/result-comparison.ts';
import { defaultSessionLimits } from '../../src/state/session-table.ts';
import { SortedMap } from '../../src/state/sorted-map.ts';
import { defineStateMachine, type StateMachineDefinition } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';
import { stillClock } from '../replica/keeper-of.ts';
import { settled } from '../replica/scripted-replica.ts';

interface Code {
  /** `snapshot` omits the last id. */
  readonly forgets?: boolean;
  readonly hasDigest?: boolean;
  readonly throwsOn?: (saved: { items: string[] }) => boolean;
  readonly step?: number;
  readonly onRestore?: () => void;
}

/** Gives each item an id. */
function orders({ forgets, hasDigest, throwsOn, step = 1, onRestore }: Code = {}): StateMachineDefinition {
  return defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
    let [items, lastId] = [[] as unknown[], 0];
    return {
      apply(item) {
        if (item === 'nothing') return null;
        items.push(item);
        lastId += step;
        return lastId;
      },
      query: () => lastId,
      snapshot: () => (forgets ? { items } : { items, lastId }),
      restore(saved) {
        onRestore?.();
        if (throwsOn?.(saved as never)) throw new Error('unreadable');
        ({ items, lastId = 0 } = saved as { items: string[]; lastId?: number });
      },
      ...(hasDigest && { digest: () => lastId }),
    };
  });
}

const never = 2 ** 30;
/** With this as `everyBytes`, a snapshot is due after each item of `long`. */
const oneLongItem = 1_000;
const long = (count: number, length = oneLongItem): string[] => Array(count).fill('x'.repeat(length));

async function start(disk: MemoryFileSystem, machine: StateMachineDefinition, everyBytes = never) {
  disk.detach();
  const fileSystem = disk.mount();
  const log = await WriteAheadLog.open({
    fileSystem,
    directory: '/log',
    clock: { defer: (run) => void Promise.resolve().then(run) },
    segmentBytes: 64 * 1024,
    onFailure: (error) => expect.fail(error.message),
  });
  const snapshots = await SnapshotStore.open({ fileSystem, directory: '/snapshots' });
  const warnings: string[] = [];
  const warn = (message: string, error: unknown): void =>
    void warnings.push(`${message}: ${messageOf(error)}`);
  const compactedTo: number[] = [];
  const { state, restoredFrom, standsAt, replayedBytes } = await recoverState({
    node: 'a' as NodeId,
    group: 0,
    epochRecord: { epoch: firstEpoch, votingRole: 'voter', previousEpochs: [], machineVersion: 1 },
    log,
    snapshots,
    machine,
    sessionLimits: defaultSessionLimits,
    snapshotEveryBytes: everyBytes,
    warn,
  });
  const keeper = new SnapshotKeeper({
    budgets: new NodeBudgets(stillClock),
    group: 0,
    state,
    snapshots,
    log,
    countsFrom: restoredFrom,
    standsAt,
    everyBytes,
    clock: stillClock,
    pauseMs: 0,
    standstillMsMax: 75,
    waitMsMax: 1_200,
    replica: {
      applyQueue: { holdUntil: () => undefined },
      exchange: { taken: () => undefined },
      releaseEntries: () => undefined,
      compacted: ({ index }) => compactedTo.push(index),
    },
    warn,
  });
  if (standsAt !== undefined) keeper.applied(standsAt, replayedBytes);

  function apply(payload: Uint8Array): void {
    const place = { epoch: 1, index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign };
    const entry: Entry = { index: place.index, reign: place.reign, timeMs: 5, payload };
    state.apply(entry);
    const hash = Buffer.from(state.stateHash(), 'hex');
    const mark = { type: 'state-hash', group: 0, epoch: 1, index: place.index, hash } as const;
    log.append([{ type: 'entries', group: 0, epoch: 1, entries: [entry] }, mark], () => undefined);
    keeper.applied(place, payload.byteLength);
    keeper.takeIfDue();
  }

  async function rest(): Promise<void> {
    await keeper.written;
    await new Promise<void>((resolve) => log.append([], resolve));
    await settled();
  }

  /** All in one entry, without waiting for a snapshot that is being written. */
  function proposeNow(...commands: unknown[]): void {
    if (state.appliedIndex === 0) apply(encodeOpen(undefined, 'n'));
    const batch = state.appliedIndex;
    apply(encodeBatch({ session: 1, batch, acknowledgedBelow: batch }, commands));
  }

  return {
    keeper,
    snapshots,
    warnings,
    compactedTo,
    proposeNow,
    rest,
    value: () => state.ask(null),
    refusal: () => state.refusal,
    files: () => disk.paths().filter((path) => path.startsWith('/snapshots/')),
    async propose(...commands: unknown[]): Promise<void> {
      for (const command of commands) {
        proposeNow(command);
        await rest();
      }
    },
    async stop(): Promise<void> {
      keeper.stop();
      await keeper.takeLast();
      await log.close();
    },
  };
}

describe('without a digest', () => {
  test('a start replays the log, and the warning names the first command that differs', async () => {
    const disk = new MemoryFileSystem();
    const first = await start(disk, orders({ forgets: true }));
    await first.propose('tea', 'milk', 'jam');
    await first.stop();
    // A command that shows no difference is not enough to trust the next snapshot.
    const second = await start(disk, orders({ forgets: true }));
    await second.propose('nothing');
    await second.stop();
    const third = await start(disk, orders({ forgets: true }));
    third.proposeNow('nothing', 'rice', 'salt');
    expect(third.value()).toBe(5);
    expect(third.warnings).toEqual([
      expect.stringContaining("command 6 ('rice') gave 4, but 1 on the restored"),
    ]);
    await third.stop();
    expect(third.warnings[1]).toMatch(/^the log of group 0 is kept.*'rice'/);
    expect((await start(disk, orders())).value()).toBe(5);
  });

  test('a forgetful machine keeps its log and offers no file, until its code is fixed', async () => {
    const disk = new MemoryFileSystem();
    for (let life = 1; life <= 2; life++) {
      const flawed = await start(disk, orders({ forgets: true }), oneLongItem);
      await flawed.propose(...long(5));
      expect([flawed.value(), flawed.keeper.newest, flawed.files()]).toEqual([5 * life, undefined, []]);
    }
    const fixed = await start(disk, orders(), oneLongItem);
    await fixed.propose(...long(4));
    expect([fixed.value(), fixed.warnings]).toEqual([14, []]);
    expect(fixed.compactedTo).not.toEqual([]);
  });

  test('commands that are applied while the snapshot is being written are compared too', async () => {
    const replica = await start(new MemoryFileSystem(), orders({ forgets: true }), oneLongItem);
    replica.proposeNow(...long(1));
    replica.proposeNow('tea');
    await replica.rest();
    expect(replica.warnings).toEqual([expect.stringContaining("command 2 ('tea') gave 2, but 1")]);
    expect(replica.files()).toEqual([]);
  });

  test('a correct machine is compacted as early as one with a digest', async () => {
    for (const hasDigest of [false, true]) {
      const replica = await start(new MemoryFileSystem(), orders({ hasDigest }), oneLongItem);
      await replica.propose(...long(3));
      expect([replica.compactedTo, replica.warnings]).toEqual([[2, 3], []]);
    }
  });

  test('enough equal results end the trial, also for later processes', async () => {
    const disk = new MemoryFileSystem();
    const first = await start(disk, orders());
    await first.propose('tea');
    first.keeper.want();
    await first.rest();
    first.proposeNow(...Array(comparedCommandsMax - 1).fill('nothing'));
    expect(first.keeper.newest).toBeUndefined();
    await first.propose('milk');
    expect(first.keeper.newest?.index).toBe(2);
    const second = await start(disk, orders());
    await second.propose('jam');
    await second.stop();
    expect((await start(disk, orders())).keeper.newest?.index).toBe(5);
  });

  test('a process that is restarted after each command still compacts, and leaves no files behind', async () => {
    const disk = new MemoryFileSystem();
    const compactedTo: number[] = [];
    for (let life = 0; life < 12; life++) {
      const replica = await start(disk, orders(), 400_000);
      await replica.propose(...long(1, 100_000));
      await replica.stop();
      compactedTo.push(...replica.compactedTo);
      expect(replica.files().length).toBeLessThanOrEqual(3);
    }
    expect(compactedTo).not.toEqual([]);
  });

  test('after a stop, the untried snapshot serves code that the log does not fit', async () => {
    const disk = new MemoryFileSystem();
    for (const item of ['tea', 'milk']) {
      const replica = await start(disk, orders());
      await replica.propose(item);
      await replica.stop();
    }
    const changed = await start(disk, orders({ step: 10 }));
    await changed.propose('jam');
    expect(changed.warnings).toEqual([expect.stringContaining('an untried snapshot was used')]);
    expect((await start(disk, orders({ step: 10 }))).value()).toBe(12);
  });
});

describe('with a digest', () => {
  test.each([10, 5 * 2 ** 20])(
    'a stop keeps the log if a snapshot of %i bytes does not match',
    async (length) => {
      const disk = new MemoryFileSystem();
      const first = await start(disk, orders({ forgets: true, hasDigest: true }));
      await first.propose(...long(1, length));
      await first.stop();
      expect(first.warnings).toEqual([expect.stringContaining('digest() returns a different value')]);
      expect(first.files()).toEqual([]);
      expect((await start(disk, orders({ forgets: true, hasDigest: true }))).value()).toBe(1);
    },
  );

  test('a large state is tried once for its version, also over restarts', async () => {
    const disk = new MemoryFileSystem();
    let restores = 0;
    const machine = orders({ hasDigest: true, onRestore: () => restores++ });
    const first = await start(disk, machine, oneLongItem);
    await first.propose(...long(1, 5 * 2 ** 20), ...long(1));
    expect([restores, first.compactedTo]).toEqual([1, [2]]);
    const second = await start(disk, machine);
    await second.propose('tea');
    await second.stop();
    expect([restores, second.compactedTo]).toEqual([2, [3]]);
  });

  const sharing = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
    const ann = { cents: 0 };
    let state = { accounts: [ann] as [typeof ann], byName: { ann } };
    return {
      apply() {
        state.byName.ann.cents += 1;
        return state.accounts[0].cents;
      },
      query: () => state.accounts[0].cents,
      digest: () => state.accounts[0].cents,
      snapshot: () => state,
      restore(saved) {
        state = saved as typeof state;
      },
    };
  });

  test('one object in two places is found by later commands: no peer gets the snapshot, and a start falls back', async () => {
    const disk = new MemoryFileSystem();
    for (let life = 1; life <= 2; life++) {
      const replica = await start(disk, sharing, oneLongItem);
      await replica.propose(...long(4));
      expect([replica.value(), replica.compactedTo]).toEqual([4 * life, []]);
      expect(replica.snapshots.latest(0)).toBeUndefined();
    }
  });

  test('a snapshot that restore() throws on is damaged: the one before and the log give the state', async () => {
    const disk = new MemoryFileSystem();
    await (await start(disk, orders({ hasDigest: true }), oneLongItem)).propose(...long(3));
    const again = await start(disk, orders({ hasDigest: true, throwsOn: ({ items }) => items.length === 3 }));
    expect([again.value(), again.snapshots.latest(0)?.index]).toEqual([3, 3]);
    expect(again.warnings).toEqual([expect.stringMatching(/is damaged.*unreadable/)]);
  });
});

test('a machine that keeps its state outside create() is refused, and its log stays whole for the fixed one', async () => {
  const listOf = (itemsOf: () => SortedMap<number, unknown>) =>
    defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
      const items = itemsOf();
      return {
        apply: (item) => items.set(items.size, item).size,
        query: () => items.size,
        snapshot: () => items.snapshot(),
        restore: (saved) => items.restore(saved),
      };
    });
  const [disk, shared] = [new MemoryFileSystem(), new SortedMap<number, unknown>()];
  const replica = await start(
    disk,
    listOf(() => shared),
    oneLongItem,
  );
  await replica.propose(...long(3));
  expect([replica.value(), replica.files(), replica.refusal()?.code]).toEqual([3, [], 'ERR_MODULE_INVALID']);
  expect(
    (
      await start(
        disk,
        listOf(() => new SortedMap()),
      )
    ).value(),
  ).toBe(3);
});

test.each([
  ['a salt', () => randomBytes(8)],
  ['a time', () => Date.now()],
])('a machine whose snapshot has %s is not refused, and is still compacted', async (_, extra) => {
  const machine = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
    let count = 0;
    return {
      apply: () => ++count,
      query: () => count,
      snapshot: () => [count, extra()],
      restore(saved) {
        [count] = saved as [number];
      },
    };
  });
  const replica = await start(new MemoryFileSystem(), machine, oneLongItem);
  const startMs = Date.now();
  await vi.waitUntil(() => Date.now() > startMs, { interval: 1 });
  await replica.propose(...long(3));
  expect([replica.refusal(), replica.compactedTo]).toEqual([undefined, [2, 3]]);
  expect(replica.warnings).toEqual([expect.stringContaining('cannot be verified')]);
});

describe('a snapshot that has failed its trial', () => {
  /** The second process finds the flaw, and is stopped. */
  async function stoppedAfterFailure(machine: StateMachineDefinition): Promise<MemoryFileSystem> {
    const disk = new MemoryFileSystem();
    const first = await start(disk, machine);
    await first.propose('tea');
    first.keeper.want();
    await first.rest();
    await first.propose('milk');
    await first.stop();
    expect(first.warnings.at(-1)).toContain('is kept');
    return disk;
  }

  test.each([0, 2])('does not replace the log when apply changes, after %i idle starts', async (starts) => {
    const disk = await stoppedAfterFailure(orders({ forgets: true }));
    for (let at = 0; at < starts; at++) await (await start(disk, orders({ forgets: true }))).stop();
    await expect(start(disk, orders({ step: 10 }))).rejects.toMatchObject({
      details: { option: 'acceptReplayedState' },
    });
    expect((await start(disk, orders())).value()).toBe(2);
  });

  test('is not offered to peers after a restart', async () => {
    const disk = await stoppedAfterFailure(orders({ forgets: true }));
    expect((await start(disk, orders())).snapshots.latest(0)).toBeUndefined();
  });

  test('is used if each replay gives another state', async () => {
    let draws = 0;
    const drawing = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
      let ids: number[] = [];
      return {
        apply: () => ids[ids.push(++draws) - 1],
        query: () => ids,
        snapshot: () => ids,
        restore(saved) {
          ids = saved as number[];
        },
      };
    });
    const disk = await stoppedAfterFailure(drawing);
    expect((await start(disk, drawing)).value()).toEqual([1, 2]);
  });
});

test('the wording of an error does not fail a trial', async () => {
  let throws = 0;
  const machine = defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => ({
    apply() {
      throw new Error(`rejection ${++throws}`);
    },
    query: () => null,
    snapshot: () => ({}),
    restore: () => undefined,
  }));
  const replica = await start(new MemoryFileSystem(), machine, oneLongItem);
  await replica.propose(...long(3));
  expect([replica.compactedTo, replica.warnings]).toEqual([[2, 3], []]);
});

describe('with a queue outside create()', () => {
  function queueIn(placeOf: () => { queue: unknown[] }): StateMachineDefinition {
    return defineStateMachine<unknown, unknown, unknown>({ version: 1 }, () => {
      const place = placeOf();
      return {
        apply: (item) => (item === 'take' ? (place.queue.shift() ?? null) : void place.queue.push(item)),
        query: () => place.queue.length,
        snapshot: () => place.queue,
        restore(saved) {
          place.queue = saved as unknown[];
        },
      };
    });
  }

  function queueOfModule(): StateMachineDefinition {
    const shared = { queue: [] };
    return queueIn(() => shared);
  }

  test('no command is applied twice, even if the queue was empty until the trial', async () => {
    const disk = new MemoryFileSystem();
    await (await start(disk, queueOfModule())).propose(...Array(5).fill('take'));
    const replica = await start(disk, queueOfModule());
    await replica.propose('job');
    expect(replica.value()).toBe(1);
  });

  test('a start from a snapshot finds it without any command', async () => {
    const disk = new MemoryFileSystem();
    const first = await start(
      disk,
      queueIn(() => ({ queue: [] })),
      oneLongItem,
    );
    await first.propose(...long(3));
    await first.stop();
    const replica = await start(disk, queueOfModule());
    await replica.rest();
    expect(replica.refusal()?.message).toContain('move its variables');
  });
});
