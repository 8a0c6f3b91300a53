/** Reads what a request says. Whatever Quorate could not store is refused here, so its own errors never mean bad input. */
import { hash } from 'node:crypto';
import { invalidInputOf } from '@quorate/services/actors/thread/invalid-input';
import { transactionActorsMax } from '@quorate/services/actors/transactions';
import { fitsIn, nameBytesMax } from '@quorate/services/format/limits';
import type { Caller, StandardSchema } from './listing.ts';
import { malformed, Problem } from './problems.ts';

const depthMax = 32;
const topicsMax = 200;
/** It has room for the most topics with the longest ids, of which each byte is percent-encoded twice. */
const watchBytesMax = 2 ** 20;
/** It has room for the longest cursor, and stays below the usual limit of 8 KiB for a URL. */
const queryInputBytesMax = 2_048;
const waitMsMax = 30_000;
export const streamMsMin = 1_000;

/** Whether a name is storable, and stays one segment of a path when a proxy decodes and normalizes that. */
export function isSegment(name: string): boolean {
  return isId(name) && !name.includes('/');
}

const isId = (id: string): boolean =>
  !/^\.{0,2}$|^\uFEFF|[\0\p{Surrogate}]/u.test(id) && fitsIn(id, nameBytesMax);

/**
 * A proxy may decode and normalize a path, so that `team/../ada` would reach `ada`. An id with a slash can therefore be
 * encoded once more, behind a byte order mark, with which no id begins.
 */
function unwrapped(decoded: string): string {
  const inner = decoded.startsWith('\uFEFF') ? decodeSegment(decoded.slice(1)) : '';
  return inner.includes('/') ? inner : decoded;
}

export function idOf(decoded: string): string {
  return checkedId(unwrapped(decoded));
}

function checkedId(id: unknown): string {
  if (typeof id === 'string' && isId(id)) return id;
  throw malformed('An id has 1 to 1,024 bytes of UTF-8, no NUL or leading BOM, and is not . or ..');
}

/** They usually come from the body. @returns a copy, so that the transaction gets exactly the ids that `allow` has seen */
export function furtherIdsOf(first: string, given: readonly unknown[]): string[] {
  if (given.length >= transactionActorsMax)
    throw malformed(`A transaction has at most ${transactionActorsMax} ids.`);
  const ids = Array.from(given, checkedId);
  if (new Set([first, ...ids]).size <= ids.length) throw malformed('A transaction cannot name an id twice.');
  return ids;
}

/** The input of a query takes the place of an id, as JSON. */
export function queryInputOf(decoded: string): string {
  const json = unwrapped(decoded);
  if (fitsIn(json, queryInputBytesMax)) return json;
  throw malformed(`The input of a query has more than ${queryInputBytesMax} bytes.`);
}

export function parseQueryInput(json: string): unknown {
  try {
    const value: unknown = JSON.parse(json);
    checkValue(value, 0);
    return value;
  } catch (error) {
    throw error instanceof Problem ? error : malformed('The input of a query is not JSON.');
  }
}

/** @returns an empty text, which names nothing, if the encoding is broken */
export function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return '';
  }
}

/** A page of another origin cannot send this type without a preflight, which the handler never grants. */
export function requireJson({ headers }: Request): void {
  if (!/^application\/json\s*(;|$)/i.test(headers.get('content-type') ?? ''))
    throw malformed('The Content-Type has to be application/json.', 415);
}

type Weigh = (bytes: number) => void;

/** An empty body gives `undefined`. @param weigh gets the bytes so far, and may throw a `Problem` */
export async function readJson(request: Request, bytesMax: number, weigh: Weigh): Promise<unknown> {
  if (request.bodyUsed)
    throw new Error('a parser or identify has read the body: mount the handler before any parser of bodies');
  const tooLarge = () => malformed(`The body has more than ${bytesMax} bytes.`, 413);
  if (Number(request.headers.get('content-length')) > bytesMax) throw tooLarge();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let [text, bytes] = ['', 0];
  try {
    // Cancelling the body would make some servers drop the connection before the answer.
    for await (const chunk of request.body?.values({ preventCancel: true }) ?? []) {
      bytes += chunk.length;
      if (bytes > bytesMax) throw tooLarge();
      weigh(bytes);
      text += decoder.decode(chunk, { stream: true });
    }
    const value: unknown = bytes === 0 ? undefined : JSON.parse(text + decoder.decode());
    checkValue(value, 0);
    return value;
  } catch (error) {
    throw error instanceof Problem ? error : malformed('The body is not complete JSON in UTF-8.');
  }
}

function checkValue(value: unknown, depth: number): void {
  if (typeof value === 'string' && /\p{Surrogate}/u.test(value))
    throw malformed('A text has half of a surrogate pair.');
  if (typeof value === 'number' && !Number.isFinite(value)) throw malformed('A number is too large.');
  if (typeof value !== 'object' || value === null) return;
  if (depth === depthMax) throw malformed(`The input is nested more than ${depthMax} levels deep.`);
  if (Object.hasOwn(value, '__proto__')) throw malformed('A field is named __proto__.');
  if (!Array.isArray(value)) for (const name of Object.keys(value)) checkValue(name, depth + 1);
  for (const part of Array.isArray(value) ? value : Object.values(value)) checkValue(part, depth + 1);
}

/** @returns the output of the schema as the only argument, or no argument for `true` */
export async function validate(schema: StandardSchema | true, input: unknown): Promise<unknown[]> {
  if (schema === true) return [];
  const outcome = await schema['~standard'].validate(input);
  if (!outcome.issues) return [outcome.value];
  const { details = { issues: [] } } = Object(invalidInputOf({ issues: outcome.issues }));
  throw new Problem(400, 'INVALID_INPUT', 'The input is invalid.', details);
}

/** Other fields are ignored, so that a later client can send them. */
export async function readWatch(
  request: Request,
  weigh: Weigh,
): Promise<{ topics: Set<string>; streamMs: number }> {
  const body: { topics?: unknown; streamMs?: unknown } = Object(
    await readJson(request, watchBytesMax, weigh),
  );
  const { topics, streamMs = Number.POSITIVE_INFINITY } = body;
  const isList = Array.isArray(topics) && topics.length >= 1 && topics.length <= topicsMax;
  if (!isList || !topics.every((topic) => typeof topic === 'string'))
    throw malformed(`topics has to list 1 to ${topicsMax} texts of the form KIND/ID.`);
  if (typeof streamMs !== 'number') throw malformed('streamMs has to be a number.');
  return { topics: new Set(topics), streamMs: Math.max(streamMs, streamMsMin) };
}

/** It is 0 without `Prefer: wait` (RFC 7240). */
export function waitMsOf({ headers }: Request): number {
  const seconds = /(?:^|,)\s*wait\s*=\s*"?(\d+)/i.exec(headers.get('prefer') ?? '')?.[1];
  return Math.min(1_000 * Number(seconds ?? 0), waitMsMax);
}

/** It names a caller in a URL without revealing the id. Every instance and release has to compute the same. */
export const markOf = ({ id }: Caller): string => hash('sha256', id, 'base64url').slice(0, 22);

/**
 * Each caller has keys of its own, so nobody can take another's key, or get its result. The digest is stored, so every
 * release has to compute the same.
 */
export function keyOf({ headers }: Request, caller: Caller): string | undefined {
  const key = headers.get('idempotency-key')?.replace(/^"(.*)"$/, '$1');
  if (key === undefined) return undefined;
  if (!/^[ -~]{1,256}$/.test(key))
    throw malformed('An Idempotency-Key has 1 to 256 characters of printable ASCII.');
  return hash('sha256', JSON.stringify([caller.id, key]), 'base64url');
}
