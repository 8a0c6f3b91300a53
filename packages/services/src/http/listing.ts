/** What an app lists for its clients, and the types that the client derives from that list. */
import type { Rejected } from '@quorate/core';
import type { Slice, SliceOptions } from '../actors/caller/slices.ts';
import type { EntryOf } from '../actors/collection.ts';
import type { DurableActors } from '../actors/durable-actors.ts';
import type { WorkflowInfo } from '../workflows/run-api.ts';
import type { Workflows } from '../workflows/workflows.ts';

/** The part of Standard Schema that is used here. Zod, Valibot and ArkType implement it. */
export interface Schema<Input = unknown, Output = unknown> {
  readonly '~standard': {
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
    readonly validate: (value: unknown) => Awaitable<Validated<Output>>;
  };
}

type Awaitable<Value> = Value | Promise<Value>;
type Validated<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly object[] };

/** What `identify` returns. Its other fields are for `allow`, `view` and {@link withArgs}. */
export interface Caller {
  /** Callers with one id share their idempotency keys and their limit of watches. */
  readonly id: string;
}

/** A call, read or watch that a caller has asked for. */
export interface Access<Who = Caller, Method = string> {
  readonly request: Request;
  readonly caller: Who;
  /** The name under which the actor or workflow is listed. */
  readonly kind: string;
  readonly id: string;
  /** It is `view` for a read or a watch. */
  readonly method: Method | 'view';
}

export interface WithArgs<Who, Input, Args> {
  readonly schema: Schema<Input> | true;
  readonly args: (input: never, access: Access<Who>) => Awaitable<Args>;
}

/**
 * Lists a method whose arguments the server makes from the validated input and the caller.
 *
 * @param schema `true` if the method takes no input.
 * @param args It runs after `allow` and the schema. For a repeated key, it has to return the same arguments.
 * @example
 * ```ts
 * const post = withArgs(z.string(), (text, { caller }) => [caller.id, text]);
 * ```
 */
export function withArgs<Who extends Caller, Args extends unknown[] | [], Input = void, Output = undefined>(
  schema: Schema<Input, Output> | true,
  args: (input: Output, access: Access<Who>) => Awaitable<Args>,
): WithArgs<Who, NoInfer<Input>, Args> {
  return { schema, args };
}

/** The ways to list a method with these parameters. */
type Listed<Who, Args extends unknown[]> =
  | ([] extends Args ? true : [undefined] extends Args ? true : never)
  | (Args extends [] ? never : [Args[0]] extends Args ? Schema<unknown, Args[0]> : never)
  | WithArgs<Who, unknown, Args>;

/** A class of `defineRejection`. */
export interface Rejection {
  from(error: unknown): Rejected<object> | undefined;
}

/** The result of `embed().open()` fits, and so does an object that the app has filled itself. */
export interface Opened {
  readonly actors?: object;
  readonly workflows?: object;
}

export type RunWithInput<Input, Result> = WorkflowInfo<Result> & { readonly input: Input };

type At<Type, Name> = Name extends keyof Type ? Type[Name] : unknown;
type PartsOf<Service> =
  Service extends DurableActors<infer State, infer Methods, infer Collections>
    ? { state: State; methods: Methods; collections: Collections }
    : never;
type RunOf<Service> =
  Service extends Workflows<infer Input, infer Result> ? RunWithInput<Input, Result> : never;
type MethodsOf<Service> = PartsOf<Service>['methods'];
type CollectionsOf<Service> = PartsOf<Service>['collections'];
type ParametersOf<Method> = Method extends (actor: never, ...args: infer Args) => unknown ? Args : never;
type ResultOf<Method> = Method extends (...args: never) => infer Result ? Result : never;

/** `Read` is the listing's own `read`, which decides the collections that `view` gets. */
interface ActorListing<Service, Who, Read> {
  /** Only `true` permits the request. */
  readonly allow: (access: Access<Who, keyof MethodsOf<Service>>) => Awaitable<boolean>;
  readonly methods?: {
    readonly [Name in keyof MethodsOf<Service>]?: Listed<Who, ParametersOf<MethodsOf<Service>[Name]>>;
  };
  /** The errors whose code, message and details reach the caller. */
  readonly rejections?: readonly Rejection[];
  /** The parts of collections that `view` gets, as in `DurableActors.read`. */
  readonly read?: {
    readonly [Name in keyof CollectionsOf<Service>]?: SliceOptions<EntryOf<CollectionsOf<Service>[Name]>[0]>;
  };
  /** What this caller sees. `null` looks like an actor that does not exist. The first argument is frozen. */
  readonly view?: (actor: SeenOf<Service, keyof Read>, caller: Who) => unknown;
}

/** An interface could not be named in the declaration of an exported handler. */
type SeenOf<Service, Names> = {
  readonly state: PartsOf<Service>['state'];
  readonly collections: {
    [Name in keyof CollectionsOf<Service> & Names]: Slice<EntryOf<CollectionsOf<Service>[Name]>>;
  };
};

interface WorkflowListing<Run, Who> {
  /** Only `true` permits the request. `run` is `undefined` before the start. */
  readonly allow: (access: Access<Who> & { readonly run: Run | undefined }) => Awaitable<boolean>;
  readonly start?: Listed<Who, [At<Run, 'input'>]>;
  /** Each becomes a method that calls `notify`. */
  readonly notices?: Readonly<Record<string, Listed<Who, [unknown]>>>;
  /** Each becomes a method that calls `append`, and returns the round. */
  readonly rounds?: Readonly<Record<string, Listed<Who, [unknown]>>>;
  readonly cancel?: true;
  /** What this caller sees. `null` looks like a run that does not exist. The first argument is frozen. */
  readonly view?: (run: Run, caller: Who) => unknown;
}

export type ActorListings<Services, Who, Reads> = {
  readonly [Kind in keyof Services]?: ActorListing<Services[Kind], Who, At<Reads, Kind>>;
};

/** It lets the compiler infer each `read` before it types the parameters of `view`. */
export type ReadsOf<Reads> = { readonly [Kind in keyof Reads]: { readonly read?: Reads[Kind] } };

export type WorkflowListings<Services, Who> = {
  readonly [Kind in keyof Services]?: WorkflowListing<RunOf<Services[Kind]>, Who>;
};

/** An inferred type gets no check for unknown fields, so this refuses them, down to the names of methods. */
export type Checked<Given, Known> = Given & Known & NoInfer<OnlyKnown<Given, Known, 'kinds'>>;
type OnlyKnown<Given, Known, Level> = {
  [Name in keyof Given]: Name extends keyof Known
    ? [Level, Name] extends ['kinds', unknown] | ['fields', 'methods' | 'read']
      ? OnlyKnown<Given[Name], NonNullable<Known[Name]>, Level extends 'kinds' ? 'fields' : 'names'>
      : Name extends 'view'
        ? Synchronous<ResultOf<Given[Name]>>
        : unknown
    : never;
};
type Synchronous<View> = [View] extends [Awaited<View>] ? unknown : 'a view cannot be async';

type ViewOf<Listing> = ResultOf<At<Listing, 'view'>>;
type InputOf<How> = How extends Schema<infer Input> | WithArgs<never, infer Input, unknown>
  ? [input: Input]
  : [];
type Calls<Listed, Result> = { [Name in keyof Listed]: (...input: InputOf<Listed[Name]>) => Result };

/**
 * For each kind, its view and its methods as the client calls them. The final condition drops this alias, so that the
 * compiler can write the declaration of an exported handler without the private types of this file.
 */
export type Shape<App extends Opened, Actors, Flows> = {
  [Kind in keyof Actors | keyof Flows]: Kind extends keyof Actors
    ? {
        view: ViewOf<Actors[Kind]>;
        methods: {
          [Name in keyof At<Actors[Kind], 'methods'>]: (
            ...input: InputOf<At<Actors[Kind], 'methods'>[Name]>
          ) => ResultOf<At<MethodsOf<At<App['actors'], Kind>>, Name>>;
        };
      }
    : {
        view: ViewOf<At<Flows, Kind>>;
        methods: Calls<Pick<At<Flows, Kind>, keyof At<Flows, Kind> & ('start' | 'cancel')>, null> &
          Calls<At<At<Flows, Kind>, 'notices'>, null> &
          Calls<At<At<Flows, Kind>, 'rounds'>, number>;
      };
} extends infer Plain
  ? Plain
  : never;
