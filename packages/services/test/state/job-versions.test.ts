/** The rules that versions 7 to 9 have changed, beside those of earlier versions, which replays still follow. */
import { describe, expect, test } from 'vitest';
import type { Report, Taken, Watch } from '../../src/format/job-messages.ts';
import { type Command, commandKind } from '../../src/format/message.ts';
import type { JobView } from '../../src/format/queue-messages.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { ServicesState } from '../../src/state/services-state.ts';

const hourMs = 3_600_000;
const dateMs = Date.UTC(2030, 0);
const trace = `${'a'.repeat(32)}${'b'.repeat(16)}0`;

class Machine {
  readonly entry = { leaseTimeMs: 0, notify: () => undefined };
  state: ServicesState;

  constructor(version: number) {
    this.state = new ServicesState(defaultHistoryLimits, version);
  }

  apply<Result>(...command: Command): Result {
    return this.state.apply(command, this.entry) as Result;
  }

  enqueue(id: string, given = trace): void {
    this.apply(commandKind.enqueue, [
      [id, '', 1, 0, 0, ['default', 'task.js', 0, 0, 0, 0, 0, hourMs], given],
    ]);
  }

  run(id: string, given = trace): void {
    this.apply(
      commandKind.openJob,
      { key: `id "${id}"`, module: 'task.js', retries: 0, lease: 0, hash: '' },
      [1],
      given,
    );
  }

  /** A new worker takes from both tables. */
  take(kind: 'workOn' | 'workApart', count = 9) {
    const lease = this.apply<number>(commandKind.grant, 1_000);
    const fields = [lease, [], count, count, null] as const;
    const command: Command =
      kind === 'workOn' ? [commandKind.workOn, ...fields] : [commandKind.workApart, ...fields, [], 99, true];
    const taken = [...this.apply<Taken>(...command).assignments];
    if (taken.length < count) taken.push(...this.apply<Taken>(...command).assignments);
    return { lease, taken };
  }

  /** Between any two commands, the state goes through a snapshot. */
  async workBeside(lease: number, kept: Watch | null = null, suspects = 9, count = 9): Promise<Taken> {
    await this.restoreAs(8);
    return this.apply<Taken>(commandKind.workBeside, lease, [], count, count, null, [], suspects, kept);
  }

  grant(ttlMs = 1_000): number {
    return this.apply<number>(commandKind.grant, ttlMs);
  }

  completeAll(): void {
    const { lease, taken } = this.take('workOn');
    const reports = taken.map(([job, index, attempt]): Report => [job, index, attempt, ['complete', 1, []]]);
    this.apply(commandKind.workOn, lease, reports, 0, 0, null);
    this.apply(commandKind.revoke, lease);
  }

  passLeaseTime(ms: number): void {
    this.entry.leaseTimeMs += ms;
    this.state.wake(this.entry);
  }

  setDate(ms: number, isAgreed = true): void {
    this.state.advanceWallTime({ ms, isAgreed }, this.entry, true);
  }

  async restoreAs(version: number): Promise<void> {
    const snapshot = this.state.snapshot();
    this.state = new ServicesState(defaultHistoryLimits, version);
    await this.state.restore(snapshot);
  }

  statesOf(...ids: string[]): (string | undefined)[] {
    return ids.map((id) => (this.state.query(['job', id]) as JobView | null)?.state);
  }
}

describe.each([
  ['enqueue', 'enqueue'],
  ['enqueue', 'run'],
  ['run', 'run'],
] as const)('jobs of %s and %s that are lost together ten times', (first, second) => {
  async function lose(version: number, kind: 'workOn' | 'workApart'): Promise<Machine> {
    const machine = new Machine(version);
    machine[first]('a');
    machine[second]('b');
    for (let losses = 0; losses < 10; losses++) {
      expect(machine.take(kind).taken).toHaveLength(2);
      await machine.restoreAs(version);
      machine.passLeaseTime(1_000);
    }
    return machine;
  }

  test.each([6, 7])('fail with an earlier worker under version %i', async (version) => {
    expect((await lose(version, 'workOn')).statesOf('a', 'b')).toEqual(['failed', 'failed']);
  });

  test('outlast that and a shutdown, and fail only when lost alone', async () => {
    const machine = await lose(7, 'workApart');
    machine.apply(commandKind.revoke, machine.take('workApart', 1).lease);
    expect(machine.statesOf('a', 'b')).toEqual(['waiting', 'waiting']);
    machine.take('workApart', 1);
    machine.passLeaseTime(1_000);
    expect(machine.statesOf('a', 'b').sort()).toEqual(['failed', 'waiting']);
  });
});

describe.each(['enqueue', 'run'] as const)('the failure of a job of %s that has lost its workers', (way) => {
  test.each([
    [8, null],
    [9, 'ERR_LEASE_EXPIRED'],
  ])('has under version %i the code %s', async (version, code) => {
    const machine = new Machine(version);
    machine[way]('a');
    for (let losses = 0; losses < 10; losses++) {
      machine.take('workOn');
      machine.passLeaseTime(1_000);
    }
    // What version 8 has stored stays as it is.
    await machine.restoreAs(9);
    expect(machine.state.query(['job', 'a'])).toMatchObject({ state: 'failed', failure: ['fail', { code }] });
  });
});

describe.each(['enqueue', 'run'] as const)('under version 8, jobs of %s', (way) => {
  const idsOf = ({ assignments }: Taken) => assignments.map((assignment) => assignment[7]);
  const primeSuspectOf = ({ rival: primeSuspect }: Taken) =>
    primeSuspect && `${primeSuspect[1]} of ${primeSuspect[0][7]}`;

  /** The jobs `a` and `b` have lost so many workers of version 7. */
  function lost(losses: number): Machine {
    const machine = new Machine(8);
    for (const id of ['a', 'b']) machine[way](id);
    for (let count = 0; count < losses; count++) {
      machine.take('workApart');
      machine.passLeaseTime(1_000);
    }
    return machine;
  }

  test('pass the suspects that a worker may not take', async () => {
    const machine = lost(2);
    machine[way]('fresh');
    const lease = machine.grant();
    expect(idsOf(await machine.workBeside(lease, null, 1))).toEqual(['a', 'fresh']);
    expect(await machine.workBeside(lease, null, 0)).toMatchObject({
      assignments: [],
      hasMore: false,
      waiting: ['task.js', 'b', 2],
    });
    expect([0, 1].map((suspects) => machine.state.query(['isHeldBack', null, [], suspects]))).toEqual([
      true,
      false,
    ]);
  });

  test('start one at a time as prime suspects, and fail only on trial', async () => {
    const machine = lost(9);
    const [first, second] = [machine.grant(), machine.grant()];
    expect(primeSuspectOf(await machine.workBeside(first))).toBe('watch of a');
    expect(primeSuspectOf(await machine.workBeside(second))).toBeUndefined();
    await machine.workBeside(first, null, 9, 0);
    expect(primeSuspectOf(await machine.workBeside(second))).toBe('watch of b');
    machine.passLeaseTime(1_000);
    expect(machine.statesOf('a', 'b')).toEqual(['waiting', 'waiting']);
    machine[way]('fresh');
    const taken = await machine.workBeside(machine.grant());
    expect([primeSuspectOf(taken), idsOf(taken)]).toEqual(['trial of b', []]);
    await machine.restoreAs(8);
    machine.passLeaseTime(1_000);
    expect(machine.state.query(['job', 'b'])).toMatchObject({ state: 'failed', losses: 11 });
  });

  test.each(['shared', 'given up', 'over'] as const)('outlast a trial that is %s', async (how) => {
    const machine = lost(9);
    await machine.workBeside(machine.grant());
    const lease = machine.grant(2_000);
    if (how === 'shared') {
      machine[way]('fresh');
      await machine.workBeside(lease);
    }
    machine.passLeaseTime(1_000);
    expect(primeSuspectOf(await machine.workBeside(lease))).toBe('trial of a');
    await machine.workBeside(
      lease,
      ({ shared: 'trial', 'given up': 'watch', over: null } as const)[how],
      9,
      0,
    );
    machine.passLeaseTime(1_000);
    expect(machine.state.query(['job', 'a'])).toMatchObject({ state: 'waiting', losses: 11 });
  });

  test('have no trial until as much time has passed as the last one took', async () => {
    const machine = lost(9);
    await machine.workBeside(machine.grant());
    machine.passLeaseTime(1_000);
    expect(primeSuspectOf(await machine.workBeside(machine.grant(30_000)))).toBe('trial of a');
    machine.passLeaseTime(30_000);
    expect(primeSuspectOf(await machine.workBeside(machine.grant()))).toBe('watch of b');
    machine.passLeaseTime(29_999);
    const lease = machine.grant();
    expect(primeSuspectOf(await machine.workBeside(lease))).toBeUndefined();
    machine.passLeaseTime(1);
    expect(primeSuspectOf(await machine.workBeside(lease))).toBe('trial of b');
  });

  test('do not wait for long for an accused prime suspect that cannot start', async () => {
    const machine = lost(9);
    await machine.workBeside(machine.grant());
    machine.passLeaseTime(1_000);
    machine.apply(commandKind.changeJob, 'a', 'cancel');
    const lease = machine.grant(60_000);
    expect(primeSuspectOf(await machine.workBeside(lease))).toBeUndefined();
    machine.passLeaseTime(10_000);
    expect(primeSuspectOf(await machine.workBeside(lease))).toBe('watch of b');
  });
});

test('a result of version 6 keeps its deadline in lease time, and a later one expires by the date', async () => {
  const machine = new Machine(6);
  machine.setDate(dateMs);
  for (const id of ['earlier', 'later']) {
    machine.run(id);
    machine.completeAll();
    await machine.restoreAs(7);
  }
  for (let job = 1; job <= machine.state.revision; job++) machine.apply(commandKind.endJob, job);
  expect([machine.state.wakeAtMs(), machine.state.wallWakeAtMs()]).toEqual([hourMs, dateMs + hourMs]);
  machine.setDate(dateMs + hourMs - 1);
  expect(machine.statesOf('earlier', 'later')).toEqual(['completed', 'completed']);
  machine.setDate(dateMs + hourMs);
  machine.passLeaseTime(hourMs - 1);
  expect(machine.statesOf('earlier', 'later')).toEqual(['completed', undefined]);
  machine.passLeaseTime(1);
  expect([machine.statesOf('earlier'), machine.state.wallWakeAtMs()]).toEqual([[undefined], Infinity]);
});

test('a result needs no lease time, and is kept for an hour although its clock was behind', () => {
  const machine = new Machine(7);
  machine.setDate(1_000, false);
  machine.run('a');
  machine.completeAll();
  expect(machine.state.wakeAtMs()).toBe(Infinity);
  const states = [0, hourMs - 1, hourMs].flatMap((ms) => {
    machine.setDate(dateMs + ms);
    return machine.statesOf('a');
  });
  expect(states).toEqual(['completed', 'completed', undefined]);
});

test.each([
  [7, trace, 'workApart', [0, trace]],
  [6, trace, 'workApart', []],
  [7, trace, 'workOn', []],
  [7, 'no trace', 'workApart', []],
] as const)('if version %i has created a job with %j, %s gets %j', async (version, given, kind, fields) => {
  const machine = new Machine(version);
  machine.enqueue('a', given);
  for (const id of ['b', 'retried']) machine.run(id, given);
  for (const change of ['cancel', 'retry'] as const) machine.apply(commandKind.changeJob, 'retried', change);
  await machine.restoreAs(7);
  expect(machine.take(kind).taken.map((assignment) => assignment.slice(8))).toEqual(Array(3).fill(fields));
});
