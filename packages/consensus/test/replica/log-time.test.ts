// @module-tag slow
/** The time in the log is that of the wall clock, or after a stamp from the future that of the leader's monotonic clock. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { encodeReplicaMessage } from '../../src/format/message-codec.ts';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { LogTime } from '../../src/replica/wall-time/log-time.ts';
import { recordingClient } from './recording-client.ts';
import { time as replicaTime, scriptedReplica } from './scripted-replica.ts';

const hourMs = 3_600_000;

/** A leader whose clocks are set by hand; what it stamps is applied a little later. */
function setUp(appliedMs = 0) {
  const clock = { nowMs: 500.25, wallMs: 1_000 * hourMs };
  const warnings: string[] = [];
  const source = { read: () => ({ ms: clock.wallMs, verdict: 'agreed' }) as const };
  const time = new LogTime({ nowMs: () => clock.nowMs }, source, appliedMs, (line) => warnings.push(line));
  let stateMs = appliedMs;
  const pass = (byMs: number): void => {
    clock.nowMs += byMs;
    clock.wallMs += byMs;
  };
  /** What `apply` is told of the next command. */
  const next = (stampMs = time.stampMs()): number => {
    pass(1);
    stateMs = Math.max(stateMs, stampMs);
    time.reached(stateMs);
    return stateMs;
  };
  return { clock, warnings, pass, next };
}

test('is the wall clock of the leader', () => {
  const { clock, pass, next } = setUp();
  for (let round = 0; round < 5; round++) {
    const wallMs = clock.wallMs;
    expect(next()).toBe(wallMs);
    pass(700);
  }
});

describe('after one stamp from the far future', () => {
  test('time goes on from there at half speed, and is whole', () => {
    const { clock, pass, next } = setUp();
    const futureMs = clock.wallMs + 24 * hourMs;
    expect(next(futureMs)).toBe(futureMs);
    for (let passedMs = 1; passedMs < 100_000; passedMs += 10_001) {
      const timeMs = next();
      expect(timeMs - futureMs - passedMs / 2).toBeGreaterThanOrEqual(-2);
      expect(timeMs - futureMs - passedMs / 2).toBeLessThanOrEqual(0);
      expect(Number.isSafeInteger(timeMs)).toBe(true);
      pass(10_000);
    }
  });

  test('many commands in a row lose none of it', () => {
    const { clock, next } = setUp();
    const futureMs = next(clock.wallMs + 24 * hourMs);
    for (let count = 0; count < 10_000; count++) next();
    expect(next() - futureMs).toBeGreaterThanOrEqual(4_999);
  });

  test('time goes on there too when the node was started anew', () => {
    const { clock, pass, next } = setUp(1_024 * hourMs);
    expect(clock.wallMs).toBeLessThan(1_024 * hourMs);
    pass(5_000);
    expect(next()).toBe(1_024 * hourMs + 2_500);
  });

  test('the wall clock is followed again once it has got there', () => {
    const { clock, warnings, pass, next } = setUp();
    next(clock.wallMs + hourMs);
    next();
    next();
    expect(warnings).toEqual([expect.stringMatching(/3600 s ahead of the clocks/)]);
    pass(2 * hourMs);
    const { wallMs } = clock;
    expect(next()).toBe(wallMs);
  });
});

test('a monotonic clock that runs a little fast does not carry the log away from the wall clock', () => {
  const { clock, next } = setUp();
  const minutes = [...new Array<number>(60 * 24 * 30).fill(1), 60 * 24 * 7, 1];
  for (const passed of minutes) {
    clock.nowMs += passed * 60_006;
    clock.wallMs += passed * 60_000;
    const { wallMs } = clock;
    expect(next()).toBe(wallMs);
  }
});

test('a leader stamps by it: behind a command from the future come those of later times', async () => {
  const { replica, is, pending, inputs } = await scriptedReplica();
  const payloads = [
    encodeOpen(undefined, 'n'),
    encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [1]),
  ];
  const place = { reign: 1 as Reign, timeMs: 10 * hourMs };
  const entries = payloads.map((payload, at) => ({ index: (at + 1) as LogIndex, payload, ...place }));
  pending.push({ type: 'committed', entries });
  replica.tick(true);
  is.role = 'leader';
  replicaTime.nowMs += 5_000;
  const answer = { type: 'clock', group: 0, askedAtMs: replicaTime.nowMs, wallMs: 0 } as const;
  replica.receive(encodeReplicaMessage(answer), recordingClient().asks(2).client, 'b' as NodeId);
  const { client } = recordingClient().asks(1);
  const payload = encodeOpen(undefined, 'another');
  replica.receive(encodeReplicaMessage({ type: 'propose', request: 1, payload }), client, 'app' as NodeId);
  const [proposed] = inputs.filter((input) => input.type === 'propose');
  expect(proposed).toMatchObject({ proposals: [{ timeMs: 10 * hourMs + 2_500 }] });
});
