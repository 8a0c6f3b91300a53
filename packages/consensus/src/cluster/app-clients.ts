/** The clients of the groups in the app's thread, with the counters and events that only an app needs. */
import { randomUUID } from 'node:crypto';
import type { NodeId, NodeRuntime } from '@quorate/core';
import type { Elected } from '../client/leader-view.ts';
import type { Traffic } from '../client/traffic.ts';
import type { ReplicaStatus } from '../format/message.ts';
import { GroupClients, type GroupClientsParts } from '../groups/group-clients.ts';

export interface AppClientsParts extends Pick<GroupClientsParts, 'members' | 'groups' | 'tuning'> {
  readonly runtime: NodeRuntime;
  readonly traffic: Traffic;
  readonly onStatus: (group: number, status: ReplicaStatus) => void;
  readonly onLeader: (group: number, leader: Elected) => void;
  readonly outageOf: (node: NodeId) => string | undefined;
}

export function appClients(parts: AppClientsParts): GroupClients {
  const { runtime, traffic, onStatus, onLeader, outageOf, members, groups, tuning } = parts;
  const batches = { inFlight: 0 };
  return new GroupClients({
    spawn: (name, definition, options) => runtime.spawn(name, definition, options),
    members,
    groups,
    tuning,
    nonce: randomUUID,
    optionsOf: (group) => ({
      batches,
      traffic,
      outageOf,
      onStatus: (status) => onStatus(group, status),
      onLeader: (leader) => {
        traffic.elections += 1;
        onLeader(group, leader);
      },
    }),
  });
}
