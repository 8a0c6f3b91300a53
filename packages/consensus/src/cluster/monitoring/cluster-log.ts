/** Writes the events of a cluster to the app's logger. */
import { CodedError, callApart } from '@quorate/core';
import type { ClusterEvents } from './cluster-events.ts';

/** A logger that takes the fields first and the message second, as those of pino, Fastify and Bunyan do. */
export interface ClusterLogger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

type Level = keyof ClusterLogger;
type Line = readonly [level: Level, fields: object, message: string];

const levels: readonly Level[] = ['debug', 'info', 'warn', 'error'];

/** The name of a group is `groupName`, because loggers use `name` for their own. */
const lines: { readonly [Name in keyof ClusterEvents]: (...event: ClusterEvents[Name]) => Line } = {
  // The death of one node can change the leaders of thousands of groups.
  leader: ({ name, ...fields }) => [
    fields.group === 0 ? 'info' : 'debug',
    { ...fields, groupName: name },
    `node ${fields.node} leads group ${name ?? fields.group}`,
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
    `node ${fields.node} has failed in group ${name ?? fields.group}: ${message}`,
  ],
  'node-given-up': ({ message, ...fields }) => ['error', fields, message],
  'node-unreachable': (fields) => ['info', fields, `node ${fields.node} is unreachable: ${fields.reason}`],
  'node-reachable': (fields) => ['info', fields, `node ${fields.node} is reachable again`],
  takeover: (fields) => ['info', fields, `this process has taken over nodes ${fields.nodes.join(', ')}`],
  warning: ({ message }) => ['warn', {}, message],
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

/** @throws CodedError ERR_OPTION_INVALID */
export function checkLogger(logger: ClusterLogger | undefined): ClusterLogger | undefined {
  if (logger === undefined || levels.every((level) => typeof logger?.[level] === 'function')) return logger;
  // Not the value itself: a logger may refer to itself, and then cannot be printed.
  const allowed = `a logger with the methods ${levels.join(', ')}`;
  throw new CodedError('ERR_OPTION_INVALID', `option log is not a logger; allowed: ${allowed}`, {
    option: 'log',
    value: '(not shown)',
    allowed,
  });
}
