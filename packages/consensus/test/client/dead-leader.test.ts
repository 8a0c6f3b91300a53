/** What was sent to a leader that died may have taken effect, whatever the other nodes answer. */
import type { NodeId } from '@quorate/core';
import { beforeEach, expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { SessionByHand } from './session-by-hand.ts';

let hand: SessionByHand;

beforeEach(() => {
  hand = new SessionByHand(undefined, 2, { opensAnew: true });
  hand.leads('a');
});

/** Sends a command to the leader, whose thread ends before it answers. */
function sendToDyingLeader(): Promise<unknown> {
  const outcome = outcomeOf(hand.session.propose('x', { timeoutMs: 2_000 }));
  hand.answerOpening();
  expect(hand.next()).toMatchObject({ node: 'a', payload: { type: 'batch', commands: ['x'] } });
  hand.ends('a');
  return outcome;
}

test('its unanswered command is reported as unknown, though all others refuse it', async () => {
  const outcome = sendToDyingLeader();
  let refusals = 0;
  for (let passedMs = 0; passedMs < 2_100; passedMs += 10) {
    hand.clock.advance(10);
    for (; hand.asked.length > 0; refusals++) hand.refuse(hand.next(), 'ERR_NOT_LEADER');
  }
  expect(refusals).toBeGreaterThan(1);
  expect(await outcome).toBe('ERR_OUTCOME_UNKNOWN');
});

test('its unanswered command is not sent under another session, where it could take effect twice', async () => {
  const outcome = sendToDyingLeader();
  hand.leads('b', 2);
  hand.expire(hand.next());
  hand.clock.advance(10_000);
  expect(hand.asked).toEqual([]);
  expect(await outcome).toBe('ERR_OUTCOME_UNKNOWN');
});

test('a command that came when every thread had ended was sent to nobody, and did not happen', async () => {
  const before = sendToDyingLeader();
  for (const node of ['b', 'c']) hand.ends(node);
  hand.asked = [];
  const after = outcomeOf(hand.session.propose('y', { timeoutMs: 1_000 }));
  hand.clock.advance(2_100);
  expect(hand.asked).toEqual([]);
  expect([await before, await after]).toEqual(['ERR_OUTCOME_UNKNOWN', 'ERR_NO_QUORUM']);
});

test('a command that waits while every thread has ended is sent soon after the first begins anew', async () => {
  const outcome = sendToDyingLeader();
  for (const node of ['b', 'c']) hand.ends(node);
  hand.clock.advance(1_000);
  hand.asked = [];
  hand.view.cameUp('b' as NodeId);
  hand.clock.advance(100);
  const batch = hand.next();
  expect(batch).toMatchObject({ node: 'b', payload: { type: 'batch', commands: ['x'] } });
  hand.answerBatch(batch, ['rx']);
  expect(await outcome).toBe('rx');
});
