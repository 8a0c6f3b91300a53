/** Copies what a caller has passed, so that a call which reads it later does not see the caller's changes. */
import { BytesWithTypes, kindOf } from './extensions.ts';

/**
 * A copy that has the same encoding as `value`, and shares nothing with it.
 * @param value has passed `checkEncodable`
 */
export function copyOfValue<Value>(value: Value): Value {
  return typeof value === 'object' && value !== null ? (copyOfObject(value) as Value) : value;
}

/** Scalars are tested in the loops, because a call for each would show in the throughput. */
function copyOfObject(value: object): object {
  if (Array.isArray(value)) {
    const items = new Array<unknown>(value.length);
    for (let at = 0; at < items.length; at++) {
      const item: unknown = value[at];
      items[at] = typeof item === 'object' && item !== null ? copyOfObject(item) : item;
    }
    return items;
  }
  const instance = Object.getPrototypeOf(value) === Object.prototype ? undefined : copyOfInstance(value);
  if (instance !== undefined) return instance;
  const fields: Record<string, unknown> = { ...value };
  for (const key in fields) {
    const field = fields[key];
    if (typeof field === 'object' && field !== null && Object.hasOwn(fields, key))
      fields[key] = copyOfObject(field);
  }
  return fields;
}

/** @returns undefined for a dictionary, and for a plain object of another realm */
function copyOfInstance(value: object): object | undefined {
  switch (kindOf(value)) {
    case 'bytes':
      if (value instanceof BytesWithTypes) return new BytesWithTypes(value);
      return Buffer.isBuffer(value) ? Buffer.from(value) : new Uint8Array(value as Uint8Array);
    case 'date':
      return new Date((value as Date).getTime());
    case 'map':
      return new Map(Array.from(value as Map<unknown, unknown>, copyOfValue));
    case 'set':
      return new Set(Array.from(value as Set<unknown>, copyOfValue));
    default:
      return undefined;
  }
}

/**
 * A shallow copy. Anything but a plain object is returned as it is: a copy would lose the getters of a class, and would
 * hide an invalid argument from its check.
 */
export function copyOfOptions<Options>(options: Options): Options {
  return typeof options === 'object' && options !== null && kindOf(options) === 'object'
    ? { ...options }
    : options;
}
