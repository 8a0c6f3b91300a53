/** Reads: who confirms each, when it is answered, and that each is answered or refused once. */
import { type Clock, decodeValue, encodeValue, type NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import type { Consistency, ReplicaMessage } from '../../src/format/message.ts';
import type { Input, LogIndex, Role } from '../../src/protocols/protocol.ts';
import type { Epochs } from '../../src/replica/epochs.ts';
import { Reads, type ReadsParts } from '../../src/replica/reads.ts';
import type { ReplicatedState } from '../../src/state/replicated-state.ts';
import { type TimeBudget, unlimitedTime } from '../../src/state/time-budget.ts';
import { firstEpoch } from './first-epoch.ts';
import { recordingClient } from './recording-client.ts';

const [a, b] = ['a', 'b'] as [NodeId, NodeId];
const at = (index: number): LogIndex => index as LogIndex;
const retryAfterMs = 1_200;

interface Variation {
  readonly isLeaseCertain?: boolean;
  readonly parts?: Partial<ReadsParts>;
  readonly ofState?: object;
}

/** Replica a, which leads, has applied up to 5, and answers every query with where it stands. */
function setUp({ isLeaseCertain = false, parts = {}, ofState = {} }: Variation = {}) {
  const is = {
    role: 'leader' as Role,
    leader: a as NodeId | undefined,
    moving: false,
    readable: true,
    applied: 5,
    nowMs: 0,
    epoch: firstEpoch,
  };
  const inputs: Input<unknown>[] = [];
  const sent: { readonly to: NodeId; readonly message: ReplicaMessage }[] = [];
  const epochs = {
    get run() {
      return {
        epoch: is.epoch,
        status: () => ({ role: is.role, leader: is.leader }),
        knownLeader: is.leader,
        input: (input: Input<unknown>) => void inputs.push(input),
      };
    },
    get isMoving() {
      return is.moving;
    },
  } as unknown as Epochs;
  const state = {
    timeBudget: unlimitedTime,
    get appliedIndex() {
      return at(is.applied);
    },
    query: (queries: readonly unknown[]) => encodeValue([queries.map(() => is.applied), null]),
    ...ofState,
  } as unknown as ReplicatedState;
  const reads = new Reads({
    node: a,
    group: 0,
    clock: { nowMs: () => is.nowMs } as Clock,
    state,
    epochs,
    applyQueue: {
      fail: (error) => expect.fail(String(error)),
      get isReadable() {
        return is.readable;
      },
    },
    send: (to, message) => void sent.push({ to, message }),
    retryAfterMs,
    firstRead: 1,
    wallClock: { outdates: () => false },
    gate: { admits: () => true },
    waitingReads: { ask: () => expect.unreachable('no query here waits') },
    ...parts,
  });
  const client = recordingClient();
  const read = (
    request: number,
    consistency: Consistency,
    { isLocal = false, atLeast = 0, queries = encodeValue(['where']) } = {},
  ): void =>
    reads.read(
      client.asks(request),
      {
        type: 'read',
        request,
        consistency,
        isLocal,
        atLeast: at(atLeast),
        queries,
      },
      isLeaseCertain,
    );
  return { is, reads, client, inputs, sent, read };
}

describe('a read that asks for no more than this state', () => {
  test('of any past is answered at once, by whoever is asked', () => {
    const { is, client, inputs, read } = setUp();
    is.role = 'follower';
    read(1, 'eventual');
    expect(client.told()).toEqual(['1: answers']);
    expect(client.messages[0]).toMatchObject({ index: 5 });
    expect(inputs).toEqual([]);
  });

  test('of a session waits until the state has what the session has seen', () => {
    const { is, reads, client, read } = setUp();
    read(1, 'session', { atLeast: 6 });
    expect(client.told()).toEqual([]);
    is.applied = 6;
    reads.serve();
    expect(client.told()).toEqual(['1: answers']);
  });

  test('is let go when the state does not get there for long, so that a replica cut off does not gather them', () => {
    const { is, reads, client, read } = setUp();
    read(1, 'session', { atLeast: 6 });
    is.nowMs = 4 * retryAfterMs;
    reads.tick();
    expect(client.told()).toEqual([]);
    is.nowMs += 1;
    reads.tick();
    expect(client.told()).toEqual([expect.stringContaining('1: refused ERR_NOT_LEADER')]);
    is.applied = 6;
    reads.serve();
    expect(client.told()).toEqual([]);
  });

  test('waits while the state is being replaced', () => {
    const { is, reads, client, read } = setUp();
    is.readable = false;
    read(1, 'eventual');
    expect(client.told()).toEqual([]);
    is.readable = true;
    reads.serve();
    expect(client.told()).toEqual(['1: answers']);
  });
});

describe('a linearizable read', () => {
  test('is answered when the protocol has confirmed an index, and the state has applied it', () => {
    const { is, reads, client, inputs, read } = setUp();
    read(1, 'linearizable');
    expect(inputs).toEqual([{ type: 'read', read: 1, mayUseLease: false }]);
    reads.serve();
    expect(client.told()).toEqual([]);
    reads.ready(1, at(7));
    expect(client.told()).toEqual([]);
    is.applied = 7;
    reads.serve();
    expect(client.told()).toEqual(['1: answers']);
    expect(client.messages[0]).toMatchObject({ index: 7 });
  });

  test('may use the lease if all members read one clock, unless it only asks for a quorum', () => {
    const { inputs, read } = setUp({ isLeaseCertain: true });
    read(1, 'linearizable');
    read(2, 'linearizable', { queries: encodeValue([]) });
    expect(inputs).toMatchObject([{ mayUseLease: true }, { mayUseLease: false }]);
  });

  test('by lease may be answered by lease', () => {
    const { inputs, read } = setUp();
    read(1, 'lease');
    expect(inputs).toEqual([{ type: 'read', read: 1, mayUseLease: true }]);
  });

  test('that the protocol refuses may be asked of the leader', () => {
    const { is, reads, client, read } = setUp();
    read(1, 'linearizable');
    is.leader = b;
    reads.refused(1);
    expect(client.told()).toEqual(['1: refused ERR_NOT_LEADER, ask b']);
    reads.ready(1, at(5));
    expect(client.told()).toEqual([]);
  });

  test('whose confirmation never comes is let go after a while', () => {
    const { is, reads, client, read } = setUp();
    read(1, 'linearizable');
    is.nowMs = retryAfterMs;
    reads.tick();
    expect(client.told()).toEqual([]);
    is.nowMs = retryAfterMs + 1;
    reads.tick();
    expect(client.told()).toEqual(['1: refused ERR_NOT_LEADER, ask a']);
  });
});

describe('a follower that is to answer itself', () => {
  const follower = () => {
    const replica = setUp();
    replica.is.role = 'follower';
    replica.is.leader = b;
    return replica;
  };

  test('asks its leader for the index, and answers from its own state', () => {
    const { is, reads, client, inputs, sent, read } = follower();
    read(1, 'linearizable', { isLocal: true });
    expect(inputs).toEqual([]);
    expect(sent).toEqual([{ to: b, message: { type: 'read-index', group: 0, epoch: 1, read: 1 } }]);
    reads.peerHasRead({ type: 'read-index-reply', group: 0, epoch: 1, read: 1, index: at(6) });
    expect(client.told()).toEqual([]);
    is.applied = 6;
    reads.serve();
    expect(client.told()).toEqual(['1: answers']);
  });

  test.each([
    ['that does not lead either', 1, undefined],
    ['that speaks of another epoch', 2, at(3)],
  ])('and hears from one %s, answers nothing', (_, epoch, index) => {
    const { reads, client, read } = follower();
    read(1, 'linearizable', { isLocal: true });
    reads.peerHasRead({ type: 'read-index-reply', group: 0, epoch, read: 1, index });
    expect(client.told()).toEqual(['1: refused ERR_NOT_LEADER, ask b']);
  });
});

describe("a peer's question", () => {
  const question = { type: 'read-index', group: 0, epoch: 1, read: 70 } as const;
  const reply = (index: number | undefined) => ({
    to: b,
    message: { type: 'read-index-reply', group: 0, epoch: 1, read: 70, index },
  });

  test('is answered with the index that the protocol confirms, whatever the state here', () => {
    const { reads, inputs, sent } = setUp();
    reads.readForPeer(b, question);
    expect(inputs).toEqual([{ type: 'read', read: 1 }]);
    reads.ready(1, at(9));
    expect(sent).toEqual([reply(9)]);
  });

  test('is refused by who does not lead', () => {
    const { reads, sent } = setUp();
    reads.readForPeer(b, question);
    reads.refused(1);
    expect(sent).toEqual([reply(undefined)]);
  });

  test.each([
    [
      'of another epoch',
      (is: { epoch: object }) => Object.assign(is, { epoch: { ...firstEpoch, number: 2 } }),
    ],
    ['between two epochs', (is: { moving: boolean }) => Object.assign(is, { moving: true })],
  ])('%s is not put to the protocol', (_, change) => {
    const { is, reads, inputs } = setUp();
    change(is);
    reads.readForPeer(b, question);
    expect(inputs).toEqual([]);
  });
});

describe('an order that needs certainty', () => {
  const ordered = () => {
    const replica = setUp();
    const judged: number[] = [];
    replica.reads.judgeWhenCertain(replica.client.asks(1), () => judged.push(replica.is.applied));
    return { ...replica, judged };
  };

  test('is judged when a round has confirmed that this replica led, and the state has what its log held then', () => {
    const { is, reads, inputs, judged } = ordered();
    expect(inputs).toEqual([{ type: 'read', read: 1 }]);
    reads.ready(1, at(7));
    expect(judged).toEqual([]);
    is.applied = 7;
    reads.serve();
    reads.serve();
    expect(judged).toEqual([7]);
  });

  test('is refused when that cannot be had', () => {
    const { is, reads, client, judged } = ordered();
    is.leader = b;
    reads.refused(1);
    expect(client.told()).toEqual(['1: refused ERR_NOT_LEADER, ask b']);
    expect(judged).toEqual([]);
  });

  test('is judged in the next epoch when the present one ends first', () => {
    const { is, reads, inputs, judged } = ordered();
    reads.seal({ ...firstEpoch, number: 2, base: at(5) });
    reads.entered();
    expect(inputs).toHaveLength(2);
    is.applied = 6;
    reads.ready(1, at(6));
    expect(judged).toEqual([6]);
  });
});

describe('at the end of an epoch', () => {
  const second = { ...firstEpoch, number: 2, base: at(5) };

  test('what was confirmed at its end or beyond is retried in the next', () => {
    const { is, reads, client, inputs, read } = setUp();
    read(1, 'linearizable');
    is.readable = false;
    reads.ready(1, at(5));
    reads.seal(second);
    is.readable = true;
    reads.serve();
    expect(client.told()).toEqual([]);
    is.epoch = second;
    reads.entered();
    expect(inputs.slice(1)).toEqual([{ type: 'read', read: 2, mayUseLease: false }]);
    reads.ready(2, at(5));
    expect(client.told()).toEqual(['1: answers']);
  });

  test('what comes in between waits, keeps its level, and is asked in the next', () => {
    const { is, reads, client, inputs, read } = setUp();
    is.moving = true;
    read(1, 'lease');
    reads.ready(1, at(5));
    reads.refused(1);
    is.nowMs = 10 * retryAfterMs;
    reads.tick();
    expect({ inputs, told: client.told() }).toEqual({ inputs: [], told: [] });
    is.moving = false;
    reads.entered();
    expect(inputs).toEqual([{ type: 'read', read: 1, mayUseLease: true }]);
  });

  test("a peer's question dies with its epoch: it asks in its own", () => {
    const { reads, sent, inputs } = setUp();
    reads.readForPeer(b, { type: 'read-index', group: 0, epoch: 1, read: 70 });
    inputs.length = 0;
    reads.entered();
    expect(inputs).toEqual([]);
    expect(sent).toMatchObject([{ to: b, message: { read: 70, index: undefined } }]);
  });
});

describe('what cannot be answered', () => {
  test('because it is no list of queries, is refused for good', () => {
    const { client, read } = setUp();
    read(1, 'eventual', { queries: Uint8Array.of(0xc1) });
    read(2, 'eventual', { queries: encodeValue('one') });
    expect(client.told()).toEqual(['1: rejected ERR_FRAME_INVALID', '2: rejected ERR_FRAME_INVALID']);
  });

  test('because the replica stops, is refused, all of it', () => {
    const { reads, client, read } = setUp();
    read(1, 'linearizable');
    read(2, 'lease');
    reads.refuseAll();
    expect(client.told()).toEqual(['1: refused ERR_NOT_LEADER, ask a', '2: refused ERR_NOT_LEADER, ask a']);
  });
});

test('an answer is what the state says', () => {
  const { client, read } = setUp();
  read(1, 'eventual');
  const [answer] = client.messages;
  expect(answer?.type === 'answers' && decodeValue(answer.answers)).toEqual([[5], null]);
});

describe('a confirmed read', () => {
  test.each<[string, Partial<ReadsParts>]>([
    ['a group that has left this node', { isElsewhere: () => true }],
    ['a version that the caller may not read', { gate: { admits: () => false } }],
  ])('is not answered from %s', (_, parts) => {
    const { reads, client, read } = setUp({ parts });
    read(1, 'linearizable');
    expect(reads.isIdle).toBe(false);
    reads.ready(1, at(5));
    expect(reads.isIdle).toBe(true);
    expect(client.told()).not.toContain('1: answers');
  });

  test('whose answer has expired waits for the next entry, unlike a weak read', () => {
    const { is, reads, client, read } = setUp({
      ofState: { wallTime: { takeValidUntilMs: () => 0 } },
      parts: { wallClock: { outdates: (): boolean => is.applied === 5 } },
    });
    read(1, 'linearizable');
    reads.ready(1, at(3));
    read(2, 'eventual');
    expect(reads.isIdle).toBe(false);
    is.applied = 6;
    reads.serve();
    expect(client.messages).toMatchObject([
      { request: 2, index: 5 },
      { request: 1, index: 6 },
    ]);
  });

  test('that misses its turn is answered in the next, in order and once', () => {
    let left = 0;
    let resume = (): void => undefined;
    const timeBudget: TimeBudget = {
      get isOver() {
        return left === 0;
      },
      run(work) {
        left--;
        return work();
      },
      wait(next) {
        resume = next;
      },
    };
    const { reads, client, read } = setUp({ ofState: { timeBudget } });
    for (const number of [1, 2]) {
      read(number, 'linearizable');
      reads.ready(number, at(5));
    }
    for (const requests of [[1], [1, 2]]) {
      left = 1;
      resume();
      expect(client.messages).toMatchObject(requests.map((request) => ({ request })));
    }
  });
});

test("an operator's request is not confirmed by a lease in the next epoch either", () => {
  const { reads, client, inputs } = setUp();
  reads.judgeWhenCertain(client.asks(1), () => expect.unreachable());
  reads.entered();
  expect(inputs.at(-1)).toEqual({ type: 'read', read: 1, mayUseLease: false });
});

test('a lease serves a linearizable read only if the caller says that it is certain', () => {
  const { reads, client, inputs } = setUp();
  const queries = encodeValue(['where']);
  reads.read(client.asks(1), {
    type: 'read',
    request: 1,
    consistency: 'linearizable',
    isLocal: false,
    atLeast: at(0),
    queries,
  });
  expect(inputs).toEqual([{ type: 'read', read: 1, mayUseLease: false }]);
});
