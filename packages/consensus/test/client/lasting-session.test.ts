/** The session of a cluster's own calls: it is renewed when it has expired, and no command takes effect twice. */
import { beforeEach, expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { SessionByHand } from './session-by-hand.ts';

let hand: SessionByHand;

beforeEach(() => {
  hand = new SessionByHand(undefined, 2, { opensAnew: true });
  hand.leads('a');
});

test('what was refused because it expired is asked under a new one, before what came later', async () => {
  const calls = ['x', 'y'].map((command) => hand.session.propose(command));
  hand.answerOpening(1);
  const refused = hand.next();
  const later = hand.session.propose('later');
  const alsoRefused = hand.next();
  hand.expire(refused);
  const latest = hand.session.propose('latest');
  hand.answerOpening(2);
  const batch = hand.next();
  expect(batch.payload).toMatchObject({ session: 2, commands: ['x', 'y', 'latest'] });
  hand.expire(alsoRefused);
  const last = hand.next();
  expect(last.payload).toMatchObject({ session: 2, commands: ['later'] });
  hand.answerBatch(batch, ['rx', 'ry', 'rz']);
  hand.answerBatch(last, ['rl']);
  expect(await Promise.all([...calls, latest, later])).toEqual(['rx', 'ry', 'rz', 'rl']);
});

test('what an earlier asking may have carried out is not asked a second time', async () => {
  const call = outcomeOf(hand.session.propose('x'));
  hand.answerOpening();
  hand.next();
  hand.leads('b', 2);
  hand.expire(hand.next());
  hand.clock.advance(10_000);
  expect(hand.asked).toEqual([]);
  expect(await call).toBe('ERR_OUTCOME_UNKNOWN');
});

test('whoever waits for it is let go at the deadline, and nothing has happened', async () => {
  const call = outcomeOf(hand.session.propose('x', { timeoutMs: 1_000 }));
  hand.answerOpening();
  hand.expire(hand.next());
  hand.clock.advance(1_100);
  expect(await call).toBe('ERR_NO_QUORUM');
  hand.asked = [];
  hand.clock.advance(10_000);
  expect(hand.asked).toEqual([]);
});
