/** All messages for operators go through a {@link Log}. */
import { callApart } from './async/call-apart.ts';
import { errorToData } from './errors/coded-error.ts';
import { isError } from './errors/portable.ts';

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

/**
 * Adapts a logger that takes the fields before the line; undefined for any other. The methods do not show their order, so
 * such loggers are recognized by their public members: pino, which Fastify uses too, and Bunyan.
 */
export function fieldsFirstLog(logger: Log): Log | undefined {
  if (!(Symbol.for('pino.serializers') in logger || 'addSerializers' in logger)) return undefined;
  const target = logger as unknown as Record<LogLevel, (fields: object, line: string) => void>;
  const at =
    (level: LogLevel) =>
    (line: string, fields?: LogFields): void => {
      // These loggers write JSON, in which an error would be an empty object.
      const entries = Object.entries(fields ?? {}).map(([name, value]) => [
        name,
        isError(value) ? errorToData(value) : value,
      ]);
      target[level](Object.fromEntries(entries), line);
    };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
