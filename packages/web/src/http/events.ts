/** Server-sent events as bytes. The watchers of one reading share the work for all that their views have in common. */
import { hash } from 'node:crypto';
import { isFrozen, toJson } from './output.ts';
import { largeBytes } from './shares.ts';

interface Encoded {
  readonly bytes: Uint8Array;
  readonly digest: string;
}

export interface ViewEvent {
  readonly chunks: readonly Uint8Array[];
  /** It is the same for equal views, whichever of their objects are frozen or shared. */
  readonly digest: string;
}

/** A value as it was when it was encoded. It refers to nothing that the app could change afterwards. */
interface Part {
  /** JSON leaves out a field whose value has none, such as `undefined`. */
  readonly json: string | undefined;
  /** A primitive or a frozen object, and otherwise `changeable`. */
  readonly value: unknown;
  /** Those of an array or a plain object. */
  readonly items?: readonly Part[];
  readonly names?: readonly string[] | undefined;
}

const changeable = Symbol('changeable');
const frozenParts = new WeakMap<object, Part>();
const lastEvents = new WeakMap<object, ViewEvent & { readonly topic: string; readonly part: Part }>();
const encodedFields = new WeakMap<Part, Encoded>();
/** It marks the place of a field, because JSON has no raw NUL. */
const gap: Part = { json: '\0', value: changeable };

const textOf = (name: string, json: string): string => `event: ${name}\ndata: ${json}\n\n`;
const sizeOf = ({ json = '' }: Part): number => json.length;

function encode(text: string): Encoded {
  const bytes = Buffer.from(text);
  return { bytes, digest: hash('sha256', bytes, 'base64') };
}

export const eventOf = (name: string, data: object): Encoded => encode(textOf(name, toJson(data)));

/** @param reading that from which the view was computed. The last event is kept for as long as it is. */
export function viewEventOf(reading: object, topic: string, view: unknown): ViewEvent {
  const last = lastEvents.get(reading);
  let part: Part;
  try {
    part = partOf(view, last?.part, true);
  } catch {
    // This finds all promises of the view, and has the better error for a circular one.
    return encodeView(topic, { json: toJson(view), value: changeable });
  }
  if (part === last?.part && topic === last.topic) return last;
  const event = { ...encodeView(topic, part), topic, part };
  lastEvents.set(reading, event);
  return event;
}

/** Views that differ for each caller mostly share their largest field, which is then encoded and hashed only once. */
function encodeView(topic: string, { json, items = [], names }: Part): ViewEvent {
  const textWith = (view = 'null') => textOf('view', `{"topic":${JSON.stringify(topic)},"view":${view}}`);
  const largest = items.reduce((one, other) => (sizeOf(other) > sizeOf(one) ? other : one), gap);
  if (names === undefined || sizeOf(largest) < largeBytes) {
    const { bytes, digest } = encode(textWith(json));
    return { chunks: [bytes], digest };
  }
  const field = encodedFields.get(largest) ?? encode(largest.json ?? '');
  encodedFields.set(largest, field);
  const rest = textWith(joined(items.with(items.indexOf(largest), gap), names));
  const [before = '', after = ''] = rest.split('\0');
  const chunks = [Buffer.from(before), field.bytes, Buffer.from(after)];
  return { chunks, digest: hash('sha256', rest + field.digest, 'base64') };
}

/** @returns `former` if the value has its content, which is much cheaper to find out than the JSON is */
function partOf(value: unknown, former: Part | undefined, isView = false): Part {
  if (former !== undefined && matches(value, former)) return former;
  if (typeof value === 'bigint') return { json: toJson(value), value };
  if (typeof value !== 'object' || value === null) return { json: JSON.stringify(value), value };
  // A frozen view is taken apart as a copy of it would be, so that both have one digest.
  const isWhole = !isView || Array.isArray(value) || !isPlain(value);
  if (isWhole && isFrozen(value)) return frozenPartOf(value);
  if (!isPlain(value)) return { json: toJson(value), value: changeable };
  const names = Array.isArray(value) ? undefined : Object.keys(value);
  const fields: unknown[] = Array.isArray(value) ? value : Object.values(value);
  const items = Array.from(fields, (field, at) => partOf(field, former?.items?.[at]));
  return { json: joined(items, names), value: isFrozen(value) ? value : changeable, items, names };
}

function frozenPartOf(value: object): Part {
  const part = frozenParts.get(value) ?? { json: toJson(value), value };
  frozenParts.set(value, part);
  return part;
}

function isPlain(value: { toJSON?: unknown; then?: unknown }): boolean {
  const prototype = Object.getPrototypeOf(value);
  const isSpecial = value.toJSON !== undefined || value.then !== undefined;
  return (prototype === Object.prototype || prototype === Array.prototype) && !isSpecial;
}

/** It runs for each field of each watcher's view, so it allocates nothing for plain values. */
function matches(value: unknown, part: Part | undefined): boolean {
  if (part === undefined) return false;
  if (part.value === value) return true;
  if (part.value !== changeable || typeof value !== 'object' || value === null) return false;
  const { items, names } = part;
  if (!isPlain(value)) return items === undefined && toJson(value) === part.json;
  if (items === undefined || Array.isArray(value) !== (names === undefined)) return false;
  return names === undefined ? hasItems(value as unknown[], items) : hasFields(value, names, items);
}

function hasItems(values: readonly unknown[], items: readonly Part[]): boolean {
  if (values.length !== items.length) return false;
  for (let at = 0; at < values.length; at++) if (!matches(values[at], items[at])) return false;
  return true;
}

function hasFields(value: object, names: readonly string[], items: readonly Part[]): boolean {
  let at = 0;
  for (const name in value)
    if (name !== names[at] || !matches((value as Record<string, unknown>)[name], items[at++])) return false;
  return at === names.length;
}

/** Unlike `join`, concatenation copies no text before the whole event is encoded. */
function joined(items: readonly Part[], names: readonly string[] | undefined): string {
  let text = '';
  for (const [at, { json }] of items.entries()) {
    if (names && json === undefined) continue;
    text += `${text === '' ? '' : ','}${names ? `${JSON.stringify(names[at])}:` : ''}${json ?? null}`;
  }
  return names ? `{${text}}` : `[${text}]`;
}
