// @module-tag slow
/** The trial before a swap rejects the protocols that could not be left again, and no others. */
import { CodedError, type NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { defaultTuning } from '../../src/format/tuning.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Input, LogIndex, Protocol, ProtocolOptions } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';
import { obstacleToSwap } from '../../src/replica/custom/protocol-trial.ts';
import { breakProtocol } from '../protocols/conformance/broken-protocols.ts';

type Breaker = Parameters<typeof breakProtocol>[0];

function obstacleOf(protocol: Protocol<unknown, unknown>, count = 3, changes: Partial<ProtocolOptions> = {}) {
  const members = Array.from({ length: count }, (_, at) => `n${at}` as NodeId).sort();
  const options = {
    ...defaultTuning,
    members,
    quiesces: true,
    sparesFollowers: true,
    leaseMs: 100,
    ...changes,
  };
  return obstacleToSwap(protocol, { algorithm: 'mine', module: import.meta.url, options });
}

const deafTo = (type: string): Breaker => ({ input: (input) => (input.type === type ? undefined : input) });

function fail(): never {
  throw new Error('a typo');
}

/** A new kind of input does not compile until it is listed here, and then fails until the trial gives it. */
const inputTypes = Object.keys({
  tick: true,
  receive: true,
  propose: true,
  persisted: true,
  read: true,
  'peer-down': true,
  'peer-silent': true,
  transfer: true,
  seal: true,
  announce: true,
  compacted: true,
  'snapshot-received': true,
  'snapshot-sent': true,
} satisfies Record<Input<unknown>['type'], true>);

describe.each([raft, multiPaxos] as Protocol<unknown, unknown>[])('$name', (base) => {
  test.each([1, 2, 3, 5, 31])('passes on %i members', (count) => {
    expect(obstacleOf(base, count)).toBeUndefined();
  });

  test.each(inputTypes)('is rejected with a typo in its handling of %s', (type) => {
    const broken = breakProtocol({ base, input: (input) => (input.type === type ? fail() : input) });
    for (const count of [2, 3]) expect(obstacleOf(broken, count)).toMatch(/threw: a typo/);
  });

  test.each(['send-snapshot', 'install', 'refused'])('is rejected with a typo where it emits %s', (type) => {
    const effects: Breaker['effects'] = (all) => (all.some((one) => one.type === type) ? fail() : all);
    expect(obstacleOf(breakProtocol({ base, effects }))).toMatch(/threw: a typo/);
  });

  test('is rejected with a typo that shows only while it is quiesced', () => {
    const step: typeof base.step = (state, ...rest) =>
      base.status(state).rests ? fail() : base.step(state, ...rest);
    expect(obstacleOf({ ...base, step })).toMatch(/threw: a typo/);
  });

  test('is rejected if it cannot start from a snapshot', () => {
    const start: Breaker['start'] = (_, { snapshot }) => (snapshot.reign > 0 ? fail() : {});
    expect(obstacleOf(breakProtocol({ base, start }))).toMatch(/restart from a snapshot: start\(\)/);
  });

  test.each(['peer-down', 'peer-silent', 'transfer', 'compacted', 'snapshot-received', 'snapshot-sent'])(
    'passes although it ignores %s',
    (type) => expect(obstacleOf(breakProtocol({ ...deafTo(type), base }))).toBeUndefined(),
  );

  test.each<Partial<ProtocolOptions>>([
    { electionTimeoutMs: [150, 151], heartbeatMs: 75 },
    { electionTimeoutMs: [2, 3], heartbeatMs: 1, leaseMs: 0 },
    { electionTimeoutMs: [60_000, 120_000], heartbeatMs: 1 },
    { appendBytesMax: 1, appendsInFlightMax: 1, sparesFollowers: false },
    { acceptQuorum: 5 },
    { acceptQuorum: 1 },
  ])('passes with %j', (changes) => {
    const { acceptQuorum: _, ...ofRaft } = changes;
    expect(obstacleOf(base, 5, base === raft ? ofRaft : changes)).toBeUndefined();
  });

  test.each<[string, Breaker]>([
    [
      'forgets everything at a restart before its first snapshot',
      {
        start: (_, { entries, snapshot }) =>
          entries.length > 0 && snapshot.reign === 0
            ? { recovered: { hardState: undefined, entries: [] } }
            : {},
      },
    ],
    ['forgets its log', { start: () => ({ recovered: { entries: [] } }) }],
    ['keeps its lease after a seal', deafTo('seal')],
    [
      'promises before its disk',
      {
        effects: (effects) =>
          effects.flatMap((effect): typeof effects =>
            effect.type === 'persist'
              ? [
                  { ...effect, thenSend: [] },
                  ...effect.thenSend.map((sent) => ({ type: 'send' as const, ...sent })),
                ]
              : [effect],
          ),
      },
    ],
  ])('passes although it %s, which is only unsafe', (_, breaker) => {
    expect(obstacleOf(breakProtocol({ ...breaker, base }))).toBeUndefined();
  });
});

test.each<[string, Breaker, RegExp]>([
  [
    'throws at a proposal',
    { input: (input) => (input.type === 'propose' ? fail() : input) },
    /commit a proposal: step\(\) of mine \(file:.*\) threw: a typo \(.*protocol-trial\.test\.ts:\d+:\d+\)/,
  ],
  ['ignores proposals', deafTo('propose'), /commit a proposal: it made no progress/],
  ['ignores reads', deafTo('read'), /confirm a read: it made no progress/],
  [
    'never elects',
    { start: () => ({ options: { electionTimeoutMs: [1e9, 2e9] } }) },
    /elect a leader after a restart: it made no progress/,
  ],
  [
    'cannot restart',
    { start: (_, { entries }) => (entries.length > 0 ? fail() : {}) },
    /had to restart: start\(\) of mine .* threw: a typo/,
  ],
  ['throws at a seal', { input: (input) => (input.type === 'seal' ? fail() : input) }, /a seal: step\(\)/],
  [
    'takes no proposal after a seal',
    {
      input(input, running) {
        if (input.type === 'seal') running.count = 1;
        return input.type === 'propose' && running.count === 1 ? undefined : input;
      },
    },
    /a seal: it made no progress/,
  ],
  [
    'assumes that its log begins at index 1',
    { start: (_, { snapshot }) => ({ recovered: { snapshot: { ...snapshot, index: 0 as LogIndex } } }) },
    /commit a proposal: it made no progress/,
  ],
  [
    'cannot decode its messages',
    {
      methods: () => ({
        decodeMessage() {
          throw new CodedError('ERR_FRAME_INVALID', 'too short', {});
        },
      }),
    },
    /decodeMessage\(\) rejected its own message: too short/,
  ],
  [
    'leaves out a field of an effect',
    { effects: (effects) => effects.map((effect) => ({ ...effect, thenSend: undefined as never })) },
    /an effect persist that lacks thenSend/,
  ],
  ['misspells an effect', { effects: () => [{ type: 'sent' } as never] }, /unknown type sent/],
])('a protocol that %s is rejected', (_, breaker, reason) => {
  expect(obstacleOf(breakProtocol(breaker))).toMatch(reason);
});

test('messages that multiply end the trial', () => {
  const chatty: Protocol<unknown, unknown> = {
    ...(raft as Protocol<unknown, unknown>),
    step(_state, _input, _nowMs, effects) {
      for (const to of ['n0', 'n1', 'n2'] as NodeId[]) effects.push({ type: 'send', to, message: 0 });
    },
    encodeMessage: () => [],
    decodeMessage: () => 0,
  };
  expect(obstacleOf(chatty)).toMatch(/no progress in 500000 messages/);
});
