/** The replica of a named group opens some time after its node, and loses what has come before. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { StatusWatch } from '../../src/client/status-watch.ts';
import type { ReplicaStatus } from '../../src/format/message.ts';
import { SessionByHand } from './session-by-hand.ts';

test('a request is repeated soon after the first report of its replica, and not after later ones', () => {
  const hand = new SessionByHand();
  const { clock, view, requests } = hand;
  const watch = new StatusWatch(
    { context: { clock, timers: clock as never }, view, requests, replica: () => expect.unreachable() },
    { backOffMs: 25, opensLate: true },
  );
  const node = 'b' as NodeId;
  hand.leads(node);
  const leading = view.statuses().get(node) as ReplicaStatus;
  const askedWithin = (ms: number): string[] => {
    clock.advance(ms);
    return hand.asked.splice(0).map((asked) => asked.node);
  };
  for (const name of view.nodes) hand.ends(name);
  view.cameUp(node);
  void hand.session.query('value', { wait: true });
  expect(askedWithin(100)).toEqual([node]);
  watch.heard(leading);
  expect(askedWithin(50)).toEqual([node]);
  watch.heard(leading);
  expect(askedWithin(100)).toEqual([]);
});
