/** All messages for operators go through a {@link Log}. */
import { callApart } from './call-apart.ts';

/** The structured fields of a log line. They must be plain data that is safe to print and to send to another thread. */
export type LogFields = Readonly<Record<string, unknown>>;

/** A logger. Each line is a sentence, and its data goes into the fields. */
export interface Log {
  debug(line: string, fields?: LogFields): void;
  info(line: string, fields?: LogFields): void;
  warn(line: string, fields?: LogFields): void;
  error(line: string, fields?: LogFields): void;
}

/** The level of a log line. */
export type LogLevel = keyof Log;

/** Discards everything. This is the default, because a library should not write to the terminal unless asked to. */
export const silentLog: Log = { debug() {}, info() {}, warn() {}, error() {} };

/** Wraps the app's log, so that an error in it does not interrupt our code. */
export function logApart(log: Log): Log {
  const at =
    (level: LogLevel) =>
    (...said: [line: string, fields?: LogFields]): void =>
      callApart(() => log[level](...said));
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
