/** Every call, read and watch gets its actor or run from here, and so has passed `allow`. */
import { decodeSegment, isSegment } from './input.ts';
import type { Kind, Run, Target } from './kinds.ts';
import type { Access, Caller, Opened } from './listing.ts';
import { malformed, notFound, Problem } from './problems.ts';

/** What a request names. It is listed, but `allow` has not seen it yet. */
export interface Address {
  readonly kind: Kind;
  readonly access: Access;
}

/** @param segments the encoded kind and id, and for a call also the method @throws Problem */
export function addressOf(
  kinds: ReadonlyMap<string, Kind>,
  segments: readonly string[],
  request: Request,
  caller: Caller,
): Address {
  const [name = '', id = '', method] = segments.map(decodeSegment);
  const kind = kinds.get(name);
  if (!kind || !(method === undefined ? kind.view : kind.methods.has(method))) throw notFound();
  if (!isSegment(id))
    throw malformed(
      'An id has 1 to 1,024 bytes of UTF-8, no slash, null character or leading byte order mark, and is not . or ..',
    );
  return { kind, access: { request, caller, kind: name, id, method: method ?? 'view' } };
}

export class Permit {
  readonly target: Target;
  readonly #address: Address;
  /** The start of the run that `allow` has seen. It tells that run from a later one with its id. */
  #startedAtMs: number | undefined;

  /** @throws Problem unless `allow` returns `true` */
  static async obtain(address: Address, app: Opened): Promise<{ permit: Permit; run: Run | undefined }> {
    const permit = new Permit(address, address.kind.in(app));
    const run = await permit.target.readRun?.(address.access.id);
    await permit.#ask(run);
    return { permit, run };
  }

  private constructor(address: Address, target: Target) {
    this.#address = address;
    this.target = target;
  }

  /**
   * The rights to a run follow from its input, so a permit for an unused id must not reach a run that somebody else
   * starts later. `allow` is asked again about each run that it has not seen.
   * @returns a function that computes the caller's view
   */
  async viewOf(seen: unknown): Promise<() => unknown> {
    const run = this.target.readRun && (seen as Run | undefined);
    if (run !== undefined && run.startedAtMs !== this.#startedAtMs) await this.#ask(run);
    return () => this.#view(seen);
  }

  async #ask(run: Run | undefined): Promise<void> {
    const { kind, access } = this.#address;
    if ((await kind.allow({ ...access, ...(this.target.readRun && { run }) })) !== true)
      throw new Problem(403, 'ERR_NOT_ALLOWED', 'The caller may not do this.');
    this.#startedAtMs = run?.startedAtMs;
  }

  #view(seen: unknown): unknown {
    const { kind, access } = this.#address;
    const view = seen === undefined ? null : (kind.view?.(seen, access.caller) ?? null);
    if (typeof Object(view).then !== 'function') return view;
    // An unhandled rejection would end the process.
    Promise.resolve(view).catch(() => undefined);
    throw new TypeError(`the view of ${access.kind} has returned a promise, but has to be synchronous`);
  }
}
