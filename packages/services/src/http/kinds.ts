/** Checks the listed actors and workflows, and gives them one form, so that routes and streams rarely tell them apart. */
import { timeoutMsOf } from '@quorate/consensus/internal';
import { rangesOf } from '../actors/caller/slices.ts';
import { handlersOf, isActorDefinition } from '../actors/definition.ts';
import { type DurableActors, handlersOfOpened } from '../actors/durable-actors.ts';
import { isProbed, lookUp } from '../actors/handlers.ts';
import { checkFunction, invalid } from '../format/limits.ts';
import type { Workflows } from '../workflows/workflows.ts';
import { isSegment } from './input.ts';
import type { Access, Caller, Opened, Rejection, RunWithInput, StandardSchema } from './listing.ts';
import { freeze } from './output.ts';

interface Method {
  readonly schema: StandardSchema | true;
  readonly args?: (input: unknown, access: Access) => unknown;
}

export interface Kind {
  readonly isWorkflow: boolean;
  readonly methods: ReadonlyMap<string, Method>;
  readonly rejections: readonly Rejection[];
  readonly allow: (access: Access) => unknown;
  readonly view: ((seen: unknown, caller: Caller) => unknown) | undefined;
  /** It returns the same target until a reload replaces the service. @throws if the app lacks something listed */
  readonly in: (app: Opened) => Target;
}

/** A kind in one running cluster. */
export interface Target {
  call(id: string, method: string, args: unknown[], idempotencyKey: string | undefined): Promise<unknown>;
  /** It is linearizable, and its result is frozen. */
  read(id: string): Promise<unknown>;
  /** Yields at once, and after each change. */
  changes(id: string, signal: AbortSignal): AsyncIterable<unknown>;
}

/** The listing of an actor or a workflow, as far as it can be known without their types. */
type Listing = Pick<Kind, 'allow' | 'view'> &
  Partial<Pick<Kind, 'rejections'> & Record<'methods' | 'read' | 'notices' | 'rounds', object>> &
  Partial<Record<'start' | 'cancel', unknown>>;
type Actors = DurableActors<unknown, Record<string, (actor: never, ...args: unknown[]) => unknown>>;

/** @throws CodedError ERR_OPTION_INVALID */
export function kindsOf(actors: object, workflows: object): ReadonlyMap<string, Kind> {
  return byName('actors and workflows', [
    ...entriesOf<Listing>(actors).map(([name, listing]) => [name, actorKind(name, listing)] as const),
    ...entriesOf<Listing>(workflows).map(([name, listing]) => [name, workflowKind(name, listing)] as const),
  ]);
}

function actorKind(name: string, listing: Listing): Kind {
  timeoutMsOf(listing as object, ['allow', 'methods', 'rejections', 'read', 'view']);
  const { methods = {}, read = {} } = listing;
  return kindOf('actors', name, listing, entriesOf(methods), (actors: Actors) => {
    // Before `embed` has opened the actors, their definition is passed for the sake of these checks.
    const handlers = isActorDefinition(actors) ? handlersOf(actors) : handlersOfOpened.get(actors);
    if (handlers) for (const [method] of entriesOf(methods)) lookUp('method', method, handlers.methods);
    if (handlers) rangesOf(read, handlers.collections);
    return {
      call: async (id, method, args, idempotencyKey) =>
        actors.at(id, { idempotencyKey, keepsRejection: true })[method]?.(...args),
      read: async (id) => freeze(await actors.read(id, read)),
      changes: (id, signal) => actors.watch(id, { signal }),
    };
  });
}

function workflowKind(name: string, listing: Listing): Kind {
  timeoutMsOf(listing as object, ['allow', 'start', 'notices', 'rounds', 'cancel', 'view']);
  const { start, cancel, notices = {}, rounds = {} } = listing;
  if (cancel !== undefined && cancel !== true) throw invalid(`${name}.cancel`, cancel, 'true');
  const named = [...entriesOf(notices), ...entriesOf(rounds)];
  const taken = named.find(([method]) => method === 'start' || method === 'cancel');
  if (taken) throw invalid(name, taken[0], 'notices and rounds that are not named start or cancel');
  const methods = [...entriesOf({ start, cancel }), ...named];
  return kindOf('workflows', name, listing, methods, (runs: Workflows) => ({
    call(id, method, [value], idempotencyKey) {
      const run = runs.at(id, { idempotencyKey });
      if (method === 'start') return run.start(value);
      if (method === 'cancel') return run.cancel();
      return Reflect.get(rounds, method) ? run.append(method, value) : run.notify(method, value);
    },
    async read(id): Promise<RunWithInput | undefined> {
      const run = await runs.get(id);
      // If the run was removed between the two reads, the history is empty, or is that of a later run.
      for await (const { atMs, value } of run ? runs.history(id) : [])
        return atMs === run?.startedAtMs ? freeze({ ...run, input: value }) : undefined;
      return undefined;
    },
    changes: (id, signal) => runs.watch(id, { signal }),
  }));
}

function kindOf<Service>(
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
  const checked = listed.map(([method, how]) => [method, methodOf(`${name}.${method}`, how)] as const);
  const methods = byName(`the methods of ${name}`, checked);
  if (methods.has('view')) throw invalid(name, 'view', 'another name, because allow gets this one for reads');
  let last: { readonly service: Service; readonly target: Target } | undefined;
  const targetIn = ({ [option]: services = {} }: Opened): Target => {
    if (!(name in services)) throw invalid(option, name, `those of the app: ${Object.keys(services)}`);
    const service: Service = Reflect.get(services, name);
    if (last === undefined || last.service !== service) last = { service, target: targetOf(service) };
    return last.target;
  };
  return { isWorkflow: option === 'workflows', allow, view, rejections, methods, in: targetIn };
}

function methodOf(option: string, listed: unknown): Method {
  const isSchema = (one: unknown): one is Method['schema'] => one === true || '~standard' in Object(one);
  if (isSchema(listed)) return { schema: listed };
  const { schema, args } = Object(listed);
  if (isSchema(schema) && typeof args === 'function') return { schema, args };
  throw invalid(option, listed, 'a Standard Schema, the result of withArgs, or true if there is no input');
}

/** A field that is `undefined` is not listed. */
function entriesOf<Value>(fields: object): [string, Value][] {
  return Object.entries(fields).filter(([, value]) => value !== undefined);
}

/** It also refuses the names that a URL cannot carry, and those that the client keeps for itself. */
function byName<Value>(what: string, entries: readonly (readonly [string, Value])[]): Map<string, Value> {
  const allowed = 'unique names without a slash or a leading $ or __, and not then, toJSON or one of Object';
  const found = new Map<string, Value>();
  for (const [name, value] of entries) {
    if (found.has(name) || !isSegment(name) || isProbed(name) || /^(\$|__)/.test(name))
      throw invalid('name', name, allowed, `among ${what}, the name ${JSON.stringify(name)} is not allowed`);
    found.set(name, value);
  }
  return found;
}
