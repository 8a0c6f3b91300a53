/** Examples of all messages of replicas and clients. */
import type { ClientMessage, ReplicaMessage } from '../../src/format/message.ts';

/** At least one message of each type, without the brands of its numbers. */
export type Samples<M extends { readonly type: string }> = Readonly<
  Record<M['type'], readonly [Fields, ...Fields[]]>
>;
type Fields = Readonly<Record<string, unknown>>;

export const payload = Uint8Array.from({ length: 20 }, (_, at) => at * 13);

const inEpoch = { group: 0, epoch: 1 };
const change = {
  fromEpoch: 2,
  algorithm: 'raft',
  acceptQuorum: undefined,
  members: ['a', 'b'],
  renewed: ['b'],
  disks: new Map([['b', 'its disk']]),
};
export const replicaMessages: Samples<ReplicaMessage> = {
  protocol: [{ ...inEpoch, wire: [8, 3, 9, 4] }],
  learning: [{ ...inEpoch, wire: [1, 12, 'd1'] }],
  'snapshot-offer': [
    {
      ...inEpoch,
      transfer: 2 ** 40,
      brings: 3,
      reign: 3,
      leads: true,
      last: { index: 90, reign: 2 },
      sizeBytes: 70_000,
    },
  ],
  'snapshot-chunk': [{ transfer: 2 ** 40, offset: 256, chunk: payload }],
  'snapshot-progress': [{ transfer: 2 ** 40, nextOffset: -1 }],
  'epoch-passed': [inEpoch],
  'state-hash': [
    { ...inEpoch, reign: 3, index: 64, hash: '00ff00ff12345678', origin: 'a' },
    { ...inEpoch, reign: 3, index: 64, hash: '00ff00ff12345678', origin: undefined },
  ],
  'left-behind': [inEpoch],
  'read-index': [{ ...inEpoch, read: 4 }],
  'read-index-reply': [
    { ...inEpoch, read: 4, index: 80 },
    { ...inEpoch, read: 4, index: undefined },
  ],
  transfer: [{ request: 5, to: 'b' }],
  reconfigure: [{ request: 6, withinMs: 5_000, change }],
  'ask-clock': [{ group: 0, askedAtMs: 12.5, errorMs: -4_000 }],
  clock: [{ group: 0, askedAtMs: 12.5, wallMs: 1_800_000_000_000 }],
  'ask-versions': [{ group: 0 }],
  'ask-state': [{ group: 0, epoch: 1, above: 7 }],
  versions: [{ group: 0, versions: [1, 2], level: 2 }],
  propose: [{ request: 7, payload, version: 2 }],
  read: [{ request: 8, consistency: 'session', isLocal: true, atLeast: 70, queries: payload }],
  'cancel-read': [{ read: 7 }],
  'list-members': [{ request: 1 }],
  'read-version': [{ request: 1 }],
  invite: [{ group: 4_096, epoch: 2 }],
  placed: [
    {
      placed: {
        name: 'one',
        number: 4_096,
        epoch: {
          number: 2,
          algorithm: 'raft',
          members: ['a'],
          disks: new Map([['a', 'disk']]),
          designatedLeader: 'a',
          machineVersion: 2,
          hashNamesOpener: true,
          level: 1,
        },
      },
    },
  ],
  'list-groups': [{ request: 3 }],
  'watch-status': [{}],
};

const status = {
  node: 'a',
  role: 'follower',
  leader: 'b',
  epoch: 1,
  algorithm: 'raft',
  members: ['a', 'b', 'c'],
  reign: 3,
  commitIndex: 90,
  appliedIndex: 89,
  position: 1_000,
  mailboxDepth: 2,
  failure: { code: 'ERR_DISK_FULL', message: 'full' },
};
export const clientMessages: Samples<ClientMessage> = {
  results: [{ request: 7, index: 90, results: payload }],
  'results-part': [{ request: 7, index: 90, from: 300, results: payload }],
  opened: [{ request: 7, index: 90, session: 12 }],
  reconfigured: [{ request: 7, index: 90, epoch: 3 }],
  groups: [{ request: 3, groups: [{ name: 'orders', key: 'ledger', version: 2, number: 4_096 }] }],
  members: [{ request: 1, members: [{ name: 'a', silentForMs: 7 }] }],
  version: [
    { request: 1, version: 2 },
    { request: 1, version: undefined },
  ],
  transferred: [{ request: 7 }],
  waiting: [{ request: 7 }],
  closed: [{ request: 7 }],
  answers: [{ request: 7, index: 90, answers: payload }],
  refused: [{ request: 7, code: 'ERR_NOT_LEADER', message: 'no', leader: 'c', isFinal: false }],
  status: [
    { status },
    { status: { ...status, leader: undefined, failure: undefined } },
    { status: { ...status, role: 'leader', leader: 'a', failure: undefined, isLoading: true } },
  ],
};
