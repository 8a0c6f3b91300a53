/** The events of a cluster, and how the reports of its nodes become events. */

import type { Elected } from '@quorate/consensus/client/leader-view';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import { failedTrialCode } from '@quorate/consensus/state/restored-copy';
import { type ErrorCode, type Log, type LogFields, messageOf, silentLog } from '@quorate/core';
import { callApart } from '@quorate/core/internal';

/** The group that an event is about. */
interface OfGroup {
  readonly group: number;
  /** The group's name, if it is a named group. */
  readonly name?: string;
}

/** The events of `Cluster.on`. Listeners are called in the app's thread, a moment after the event. */
export interface ClusterEvents {
  /** A group has a new leader. Within one epoch of a group, a term has at most one. */
  leader: [{ readonly node: string; readonly term: number; readonly epoch: number } & OfGroup];
  /** A node's thread has ended, with `error` if one caused it. See the `restart` option for automatic restarts. */
  'node-down': [{ readonly node: string; readonly reason: string; readonly error: string | undefined }];
  /** A node's thread was started. */
  'node-up': [{ readonly node: string }];
  /**
   * A replica has stopped because its disk failed or its state cannot be trusted; the others continue. That is permanent,
   * except for a mismatch at a start, which is repaired automatically.
   */
  'node-failed': [{ readonly node: string; readonly code: ErrorCode; readonly message: string } & OfGroup];
  /** The cluster has stopped trying to restart a dead node; `faults.restart` or `replace` can still bring it back. */
  'node-given-up': [{ readonly node: string; readonly attempts: number; readonly message: string }];
  /** This process has lost its link to a node in another process. Calls wait, and are retried. */
  'node-unreachable': [{ readonly node: string; readonly reason: string }];
  /** A node that was unreachable can be reached again. */
  'node-reachable': [{ readonly node: string }];
  /** This process was a guest of a shared directory, and now runs its nodes. */
  takeover: [{ readonly nodes: readonly string[] }];
  /**
   * Something happened that needs no immediate action. Without a listener or `log`, it goes to `process.emitWarning`.
   * It has a `code` only if a snapshot has failed its trial, so that the log cannot be compacted.
   */
  warning: [{ readonly message: string; readonly code?: 'SNAPSHOT_TRIAL_FAILED' }];
}

export type Warning = ClusterEvents['warning'][0];

export type Emit = <Name extends keyof ClusterEvents>(name: Name, ...event: ClusterEvents[Name]) => void;

/** Turns the warnings of the nodes into the cluster's `warning` event. */
export function warningsOnly(tell: (node: string, warning: Warning) => void): Log {
  const warn = (line: string, { node, ...fields }: LogFields = {}): void => {
    // The system's own lines have no node, and what they report has events of its own.
    if (typeof node !== 'string') return;
    const { code, ...others } = fields;
    const isCoded = code === failedTrialCode;
    const details = Object.entries(isCoded ? others : fields).map(
      ([name, value]) => `${name}: ${messageOf(value)}`,
    );
    tell(node, { message: [`${node}: ${line}`, ...details].join('; '), ...(isCoded && { code }) });
  };
  return { ...silentLog, warn, error: warn };
}

export function tellListeners<Name extends keyof ClusterEvents>(
  events: Pick<NodeJS.EventEmitter, 'rawListeners'>,
  name: Name,
  ...event: ClusterEvents[Name]
): void {
  // The raw ones, because that of a `once` removes itself.
  const listeners = events.rawListeners(name) as ((...event: ClusterEvents[Name]) => unknown)[];
  for (const listener of listeners) callApart(() => listener.apply(events, event));
}

/** Turns the status reports of replicas into events of the cluster. */
export function statusEvents(
  emit: Emit,
  nameOf: (group: number) => string | undefined,
): { onStatus(group: number, status: ReplicaStatus): void; onLeader(group: number, leader: Elected): void } {
  const failed = new Set<string>();
  const ofGroup = (group: number): OfGroup => {
    const name = nameOf(group);
    return name === undefined ? { group } : { group, name };
  };
  return {
    onStatus(group, { node, failure }) {
      const replica = `${node} ${group}`;
      if (failure === undefined) failed.delete(replica);
      else if (!failed.has(replica)) {
        failed.add(replica);
        emit('node-failed', { node, ...ofGroup(group), ...failure });
      }
    },
    onLeader: (group, { node, reign, epoch }) =>
      emit('leader', { node, term: reign, epoch, ...ofGroup(group) }),
  };
}
