/** Writes the events of a cluster to the app's logger. */

import { describeGroup } from '@quorate/consensus/format/names';
import { callApart } from '@quorate/core/internal';
import type { ClusterEvents } from '../app/cluster-events.ts';
import type { ClusterLogger } from '../options/log-option.ts';

type Level = keyof ClusterLogger;
type Line = readonly [level: Level, fields: object, message: string];

/** The name of a group is `groupName`, because loggers use `name` for their own. */
const lines: { readonly [Name in keyof ClusterEvents]: (...event: ClusterEvents[Name]) => Line } = {
  // The death of one node can change the leaders of thousands of groups.
  leader: ({ name, ...fields }) => [
    fields.group === 0 ? 'info' : 'debug',
    { ...fields, groupName: name },
    `node ${fields.node} leads ${describeGroup(name ?? fields.group)}`,
  ],
  'node-up': (fields) => ['info', fields, `node ${fields.node} was started`],
  'node-down': (fields) => [
    fields.reason === 'killed' || fields.reason === 'stopped' ? 'info' : 'error',
    fields,
    `node ${fields.node} is down: ${fields.reason}`,
  ],
  'node-failed': ({ name, message, ...fields }) => [
    'error',
    { ...fields, groupName: name },
    `node ${fields.node} has failed in ${describeGroup(name ?? fields.group)}: ${message}`,
  ],
  'node-given-up': ({ message, ...fields }) => ['error', fields, message],
  'node-unreachable': (fields) => ['info', fields, `node ${fields.node} is unreachable: ${fields.reason}`],
  'node-reachable': (fields) => ['info', fields, `node ${fields.node} is reachable again`],
  takeover: (fields) => ['info', fields, `this process has taken over nodes ${fields.nodes.join(', ')}`],
  warning: ({ message, ...fields }) => ['warn', fields, message],
};

/** What the logger throws reaches `uncaughtException`, as with a listener. */
export function logEvent<Name extends keyof ClusterEvents>(
  logger: ClusterLogger,
  name: Name,
  ...event: ClusterEvents[Name]
): void {
  const [level, fields, message] = lines[name](...event);
  callApart(() => logger[level]({ event: name, ...fields }, message));
}
