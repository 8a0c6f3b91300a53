/** The leader's decisions that a cluster of current clients does not show. See also `simulation/test/overload.mocking.test.ts`. */
import { expect, test } from 'vitest';
import { commandCountOf, encodeBatch } from '../../src/format/payload.ts';
import { busyMessage, commandsMaxIn } from '../../src/format/recognized-texts.ts';
import type { LogIndex } from '../../src/protocols/protocol.ts';
import { batchKey, WaitingClients } from '../../src/replica/clients.ts';
import { Admission } from '../../src/replica/flow/admission.ts';
import { recordingClient } from './recording-client.ts';

/** A leader that has applied batch 1 of session 1, whose only command took `tookMs`. */
function leaderAfter(tookMs: number) {
  const time = { nowMs: 0, waitingForMs: 0 };
  const clients = new WaitingClients();
  const timers: (() => void)[] = [];
  const requester = recordingClient().asks(1);
  const admission = new Admission({
    clock: {
      nowMs: () => time.nowMs,
      after(_, callback) {
        timers.push(callback);
        return { cancel: () => undefined };
      },
    },
    state: { renewsLease: (command) => command === 'renew' },
    clients,
    applyQueue: time,
    release: () => undefined,
  });
  const offer = (
    batch: number,
    commands: readonly unknown[],
    { session = 1, acknowledgedBelow = 1 } = {},
  ) => {
    const header = { session, batch, acknowledgedBelow };
    clients.expect(batchKey(header), requester);
    return admission.offer(requester, batchKey(header), encodeBatch(header, commands));
  };
  offer(1, [0]);
  const header = { session: 1, batch: 1, acknowledgedBelow: 1 };
  clients.applied({ type: 'batch', header, results: undefined }, 1 as LogIndex, tookMs);
  return { time, clients, offer, endHold: () => timers.pop()?.() };
}

const many = (count: number): number[] => Array(count).fill(0);

test('a client that cannot split a long batch gets it admitted by a retry', () => {
  const { time, offer } = leaderAfter(50);
  expect([offer(2, many(100)), offer(2, many(100))]).toEqual(['refused', 'refused']);
  time.nowMs += 20;
  expect(offer(2, many(100))).toBe('admitted');
});

test('a new batch does not overtake a refused one of its session', () => {
  const { offer } = leaderAfter(50);
  expect([offer(2, many(100)), offer(3, [0])]).toEqual(['refused', 'refused']);
  expect(offer(4, [0], { acknowledgedBelow: 4 })).toBe('admitted');
});

test('the batches behind a held one of their session are judged after it', () => {
  const { time, clients, offer, endHold } = leaderAfter(12);
  for (const session of [2, 3, 4]) offer(1, many(11), { session });
  const offerAll = () => [offer(2, [0]), offer(3, many(32)), offer(4, [0])];
  expect(offerAll()).toEqual(['held', 'held', 'held']);
  time.nowMs += 100;
  clients.release(undefined);
  endHold();
  expect(offerAll()).toEqual(['admitted', 'refused', 'refused']);
});

test('a session that repeats a long command does not lock out another', () => {
  const { offer } = leaderAfter(900);
  expect([offer(2, [0]), offer(3, [0]), offer(1, [0], { session: 2 })]).toEqual([
    'admitted',
    'refused',
    'admitted',
  ]);
});

test('the batches of a lost leadership no longer count', () => {
  const { clients, offer } = leaderAfter(900);
  offer(2, [0]);
  clients.release(undefined);
  expect(offer(3, [0])).toBe('admitted');
});

test('behind an old entry only renewals are admitted', () => {
  const { time, offer } = leaderAfter(0);
  time.waitingForMs = 1_001;
  expect([offer(2, ['renew', 0]), offer(3, ['renew'])]).toEqual(['refused', 'admitted']);
});

test.each([1, 15, 16, 300, 65_536])('a count of %i is read from a batch and from a refusal', (count) => {
  expect(commandCountOf(encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, many(count)))).toBe(
    count,
  );
  expect(commandsMaxIn(busyMessage(count))).toBe(count);
});
