/** The epoch that a group begins with. */
import type { NodeId } from '@quorate/core';
import type { Epoch } from '../../src/format/epoch.ts';
import type { LogIndex } from '../../src/protocols/protocol.ts';

export const firstEpoch: Epoch = {
  number: 1,
  algorithm: 'raft',
  acceptQuorum: undefined,
  members: ['a', 'b', 'c'] as NodeId[],
  disks: new Map(),
  base: 0 as LogIndex,
  designatedLeader: undefined,
  machineVersion: undefined,
  hashNamesOpener: false,
  level: 1,
};
