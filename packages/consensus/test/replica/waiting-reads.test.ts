// @module-tag slow
/** A replica keeps a bounded number of queries, and asks again only for those whose topic was notified. */
import { encodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import type { LogIndex } from '../../src/protocols/protocol.ts';
import { WaitingReads, waitingReadsMax } from '../../src/replica/waiting-reads.ts';
import { unlimitedTime } from '../../src/state/time-budget.ts';
import type { Topic } from '../../src/state-machine.ts';
import { recordingClient } from './recording-client.ts';

/** A query is the topic that it waits for. */
function setUp() {
  const is = { nowMs: 0, answering: false, takingMs: 0 };
  const asked: unknown[] = [];
  const deferred: (() => void)[] = [];
  const reads = new WaitingReads({
    clock: { nowMs: () => is.nowMs, defer: (run) => void deferred.push(run) },
    applyQueue: { isReadable: true, fail: (error) => expect.fail(String(error)) },
    state: {
      appliedIndex: 1 as LogIndex,
      version: 1,
      timeBudget: unlimitedTime,
      answerOrTopics(query) {
        asked.push(query);
        is.nowMs += is.takingMs;
        return is.answering ? encodeValue([[true], null]) : [query as Topic];
      },
    },
  });
  const askedAfter = (topic: string): unknown[] => {
    asked.length = 0;
    reads.notify(topic);
    reads.serve();
    return asked;
  };
  return { is, reads, deferred, askedAfter, client: recordingClient() };
}

test('a notice reaches its topic and its prefixes, until they are answered', () => {
  const { is, reads, askedAfter, client } = setUp();
  for (const [at, topic] of ['ab', 'a', 'abc', { prefix: 'a' }, { prefix: 'b' }, { prefix: 'abc' }].entries())
    reads.ask(client.asks(at), topic);
  expect(askedAfter('ab')).toEqual(['ab', { prefix: 'a' }]);
  is.answering = true;
  expect(askedAfter('ab')).toHaveLength(2);
  expect(askedAfter('ab')).toEqual([]);
});

test('a query beyond the bound is not kept, and one that was cancelled or is old makes room', () => {
  const { is, reads, askedAfter, client } = setUp();
  for (let at = 0; at < waitingReadsMax; at++) reads.ask(client.asks(at), 'early');
  is.nowMs = 15_000;
  reads.ask(client.asks(waitingReadsMax), 'late');
  expect(askedAfter('late')).toEqual([]);
  reads.cancel(client.asks(0));
  reads.ask(client.asks(waitingReadsMax + 1), 'late');
  is.nowMs = 21_000;
  reads.tick();
  expect(askedAfter('early')).toHaveLength(0);
  expect(askedAfter('late')).toEqual(['late']);
});

test('many answers leave the thread to others in between', () => {
  const { is, reads, askedAfter, deferred, client } = setUp();
  for (let at = 0; at < 20; at++) reads.ask(client.asks(at), 'all');
  is.takingMs = 1;
  const asked = askedAfter('all');
  expect(asked).toHaveLength(5);
  for (const run of deferred) run();
  expect(asked).toHaveLength(20);
});
