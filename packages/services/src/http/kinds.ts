/** Checks the listed actors and workflows, and gives them one form, so that routes and streams rarely tell them apart. */
import { timeoutMsOf } from '@quorate/consensus/internal';
import type { DurableActors } from '../actors/durable-actors.ts';
import { isProbed } from '../actors/handlers.ts';
import { checkFunction, invalid } from '../format/limits.ts';
import type { Workflows } from '../workflows/workflows.ts';
import { isSegment } from './input.ts';
import type { Access, Caller, Opened, Rejection, RunWithInput, Schema } from './listing.ts';

export type Run = RunWithInput<unknown, unknown>;

interface Method {
  readonly schema: Schema | true;
  readonly args?: (input: unknown, access: Access) => unknown;
}

export interface Kind {
  readonly methods: ReadonlyMap<string, Method>;
  readonly rejections: readonly Rejection[];
  readonly allow: (access: Access) => unknown;
  readonly view: ((seen: unknown, caller: Caller) => unknown) | undefined;
  /** It returns the same target until a reload replaces the service. */
  readonly in: (app: Opened) => Target;
}

/** A kind in one running cluster. */
export interface Target {
  call(id: string, method: string, args: unknown[], idempotencyKey: string | undefined): Promise<unknown>;
  /** It is linearizable, and its result is frozen. */
  read(id: string): Promise<unknown>;
  /** Only a workflow has it, where it is the same as `read`. */
  readRun?(id: string): Promise<Run | undefined>;
  /** Yields at once, and after each change. */
  changes(id: string, signal: AbortSignal): AsyncIterable<unknown>;
}

/** The listing of an actor or a workflow, as far as it can be known without their types. */
export interface Listing extends Partial<Pick<Kind, 'rejections' | 'view'>>, Pick<Kind, 'allow'> {
  readonly methods?: object;
  readonly read?: object;
  readonly start?: unknown;
  readonly cancel?: unknown;
  readonly notices?: object;
  readonly rounds?: object;
}

export type Listings = Readonly<Record<string, Listing | undefined>>;
type Actors = DurableActors<unknown, Record<string, (actor: never, ...args: unknown[]) => unknown>>;

/** @throws CodedError ERR_OPTION_INVALID */
export function kindsOf(actors: Listings, workflows: Listings): ReadonlyMap<string, Kind> {
  return byName('actors and workflows', [
    ...entriesOf(actors).map(([name, listing]) => [name, actorKind(name, listing)] as const),
    ...entriesOf(workflows).map(([name, listing]) => [name, workflowKind(name, listing)] as const),
  ]);
}

function actorKind(name: string, listing: Listing): Kind {
  timeoutMsOf(listing as object, ['allow', 'methods', 'rejections', 'read', 'view']);
  const { methods = {}, read = {} } = listing;
  return kindOf('actors', name, listing, entriesOf(methods), (actors: Actors) => ({
    call: async (id, method, args, idempotencyKey) =>
      actors.at(id, { idempotencyKey, keepsRejection: true })[method]?.(...args),
    read: async (id) => freeze(await actors.read(id, read)),
    changes: (id, signal) => actors.watch(id, { signal }),
  }));
}

function workflowKind(name: string, listing: Listing): Kind {
  timeoutMsOf(listing as object, ['allow', 'start', 'notices', 'rounds', 'cancel', 'view']);
  const { start, cancel, notices = {}, rounds = {} } = listing;
  if (cancel !== undefined && cancel !== true) throw invalid(`${name}.cancel`, cancel, 'true');
  const named = [...entriesOf(notices), ...entriesOf(rounds)];
  const taken = named.find(([method]) => method === 'start' || method === 'cancel');
  if (taken) throw invalid(name, taken[0], 'notices and rounds that are not named start or cancel');
  return kindOf(
    'workflows',
    name,
    listing,
    [...entriesOf({ start, cancel }), ...named],
    (runs: Workflows) => ({
      call(id, method, [value], idempotencyKey) {
        const run = runs.at(id, { idempotencyKey });
        if (method === 'start') return run.start(value);
        if (method === 'cancel') return run.cancel();
        return Reflect.get(rounds, method) ? run.append(method, value) : run.notify(method, value);
      },
      read: (id) => readRun(runs, id),
      readRun: (id) => readRun(runs, id),
      changes: (id, signal) => runs.watch(id, { signal }),
    }),
  );
}

async function readRun(runs: Workflows, id: string): Promise<Run | undefined> {
  const run = await runs.get(id);
  if (run === undefined) return undefined;
  // If the run was removed between the two reads, the history is empty, or is that of a later run.
  for await (const { atMs, value } of runs.history(id))
    return atMs === run.startedAtMs ? freeze({ ...run, input: value }) : undefined;
  return undefined;
}

function kindOf<Service extends object>(
  option: keyof Opened,
  name: string,
  { allow, view, rejections = [] }: Listing,
  listed: readonly (readonly [string, unknown])[],
  targetOf: (service: Service) => Target,
): Kind {
  checkFunction(`${name}.allow`, allow);
  if (view !== undefined) checkFunction(`${name}.view`, view);
  if (!Array.isArray(rejections) || !rejections.every((one) => typeof one?.from === 'function'))
    throw invalid(`${name}.rejections`, rejections, 'an array of classes from defineRejection');
  const methods = byName(
    `the methods of ${name}`,
    listed.map(([method, how]) => [method, methodOf(`${name}.${method}`, how)]),
  );
  if (methods.has('view')) throw invalid(name, 'view', 'another name, because allow gets this one for reads');
  const targets = new WeakMap<Service, Target>();
  const targetIn = (app: Opened): Target => {
    const services = app[option] ?? {};
    const service: Service | undefined = Reflect.get(services, name);
    if (!service) throw invalid(option, name, `those that are open: ${Object.keys(services).join(', ')}`);
    const target = targets.get(service) ?? targetOf(service);
    targets.set(service, target);
    return target;
  };
  return { allow, view, rejections, methods, in: targetIn };
}

function methodOf(option: string, listed: unknown): Method {
  if (isSchema(listed)) return { schema: listed };
  const { schema, args } = Object(listed);
  if (isSchema(schema) && typeof args === 'function') return { schema, args };
  throw invalid(option, listed, 'a Standard Schema, the result of withArgs, or true if there is no input');
}

function isSchema(listed: unknown): listed is Schema | true {
  return listed === true || typeof Object(listed)['~standard']?.validate === 'function';
}

/** A field that is `undefined` is not listed. */
function entriesOf<Value>(fields: Readonly<Record<string, Value | undefined>> | object): [string, Value][] {
  return Object.entries(fields).filter(([, value]) => value !== undefined);
}

/** It also refuses the names that a URL cannot carry, and those that the client keeps for itself. */
function byName<Value>(what: string, entries: readonly (readonly [string, Value])[]): Map<string, Value> {
  const found = new Map<string, Value>();
  for (const [name, value] of entries) {
    if (found.has(name) || !isSegment(name) || isProbed(name) || /^(\$|__)/.test(name)) {
      const allowed =
        'unique names without a slash or a leading $ or __, except then, toJSON and those of Object';
      throw invalid('name', name, allowed, `among ${what}, the name ${JSON.stringify(name)} is not allowed`);
    }
    found.set(name, value);
  }
  return found;
}

function refuseChange(): never {
  throw new TypeError('a view must not change its argument');
}

/** All watchers of an actor share what was read, so a view that sorts it in place has to fail. */
function freeze<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || Object.isFrozen(value))
    return value;
  const isCollection = value instanceof Map || value instanceof Set;
  for (const field of isCollection ? value : Object.values(value)) freeze(field);
  for (const name of isCollection ? ['set', 'add', 'delete', 'clear'] : [])
    Object.defineProperty(value, name, { value: refuseChange });
  return Object.freeze(value);
}
