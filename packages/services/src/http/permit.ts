/** Every call, read and watch gets its actor or run from here, and so has passed `allow`. */
import { decodeSegment, isSegment } from './input.ts';
import type { Kind, Target } from './kinds.ts';
import type { Access, Opened, RunWithInput } from './listing.ts';
import { malformed, notFound, Problem } from './problems.ts';

export type Asker = Pick<Access, 'request' | 'caller'>;

/** What a request names. It is listed, but `allow` has not seen it yet. */
export interface Address {
  readonly kind: Kind;
  readonly access: Access;
}

export interface Permit extends Address {
  readonly target: Target;
  /** The run as `allow` has seen it. */
  readonly run: RunWithInput | undefined;
  /** Resolves with a function that computes the caller's view of what the target has read. */
  viewOf(seen: unknown): Promise<() => unknown>;
}

/** @param segments the encoded kind and id, and for a call also the method @throws Problem */
export function addressOf(kinds: ReadonlyMap<string, Kind>, segments: string[], asker: Asker): Address {
  const [name = '', id = '', method] = segments.map(decodeSegment);
  const kind = kinds.get(name);
  if (!kind || !(method === undefined ? kind.view : kind.methods.has(method))) throw notFound();
  if (!isSegment(id))
    throw malformed('An id has 1 to 1,024 bytes of UTF-8, no slash, NUL or leading BOM, and is not . or ..');
  return { kind, access: { ...asker, kind: name, id, method: method ?? 'view' } };
}

export const runIn = (kind: Kind, seen: unknown) => (kind.isWorkflow ? (seen as RunWithInput) : undefined);

/** @throws Problem unless `allow` returns `true` */
export async function permitFor({ kind, access }: Address, app: Opened): Promise<Permit> {
  const target = kind.in(app);
  /** It tells the run that `allow` has seen from a later one with its id. */
  let startedAtMs: number | undefined;

  async function ask(run: RunWithInput | undefined): Promise<void> {
    if ((await kind.allow({ ...access, ...(kind.isWorkflow && { run }) })) !== true)
      throw new Problem(403, 'ERR_NOT_ALLOWED', 'The caller may not do this.');
    startedAtMs = run?.startedAtMs;
  }

  async function viewOf(seen: unknown): Promise<() => unknown> {
    // The rights to a run follow from its input, so a permit for an unused id must not show a run that starts later.
    const run = runIn(kind, seen);
    if (run !== undefined && run.startedAtMs !== startedAtMs) await ask(run);
    return () => (seen === undefined ? null : (kind.view?.(seen, access.caller) ?? null));
  }

  const run = kind.isWorkflow ? runIn(kind, await target.read(access.id)) : undefined;
  await ask(run);
  return { kind, access, target, run, viewOf };
}
