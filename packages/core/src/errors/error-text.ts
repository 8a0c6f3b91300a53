/** Errors as text, for warnings and logs. */
import { inspect } from 'node:util';
import { type ErrorData, errorFromData, placeOf, shownValue } from './coded-error.ts';
import { isError, portable } from './portable.ts';

/** Whether a log line's field is the result of `errorToData`. */
export function isErrorData(value: unknown): value is ErrorData {
  const { code, message, details } = Object(value) as Partial<ErrorData>;
  return typeof code === 'string' && typeof message === 'string' && typeof details === 'object';
}

/** Gives a thrown object that has no text of its own a `message` that shows its fields. Never throws. */
export function withMessage(thrown: unknown): unknown {
  try {
    if (typeof thrown !== 'object' || thrown === null || isError(thrown)) return thrown;
    const hasText =
      typeof Reflect.get(thrown, 'message') === 'string' ||
      ('toString' in thrown && !/\[object \w+]/.test(String(thrown)));
    if (hasText) return thrown;
    const fields = shownValue('', portable(thrown, { sizeMax: 2 ** 12, isPlain: true }));
    return { ...thrown, message: `an object that is no Error was thrown: ${fields}` };
  } catch {
    return thrown;
  }
}

/** The message, stack, code, details and causes, on several lines. */
export function errorText(data: ErrorData): string {
  const { code, message, details, stack = '' } = data;
  // The message may have been changed after the stack was taken.
  const lines = stack.includes(message) && stack !== '' ? [stack] : [message, stack];
  if (code !== 'ERR_ACTOR_FAILED') lines.push(`code: ${code}`);
  if (Object.keys(details ?? {}).length > 0) lines.push(`details: ${valueText(details)}`);
  for (
    let { cause } = errorFromData(data);
    cause !== undefined;
    cause = isError(cause) ? cause.cause : undefined
  )
    lines.push(`caused by: ${isError(cause) ? cause.stack : valueText(cause)}`);
  return lines.filter((line) => line !== '').join('\n');
}

/** The code, the message and the place, on one line. */
export function errorSummary(data: ErrorData): string {
  const place = placeOf(data);
  return `${data.code}: ${data.message}${place === undefined ? '' : ` (${place})`}`;
}

function valueText(value: unknown): string {
  return inspect(value, { depth: 3, breakLength: Infinity, maxArrayLength: 20, maxStringLength: 200 });
}
