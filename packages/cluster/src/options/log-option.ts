/** The option `log`. */
import { CodedError } from '@quorate/core';

/** A logger that takes the fields first and the message second, as those of pino, Fastify and Bunyan do. */
export interface ClusterLogger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

const levels = ['debug', 'info', 'warn', 'error'] as const;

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
