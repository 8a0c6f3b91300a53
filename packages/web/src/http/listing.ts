/** What an app lists for its clients, and the types that the client derives from that list. */
import type { RejectionType } from '@quorate/core';
import type { Slice, SliceRequest } from '@quorate/services/actors/caller/slices';
import type { EntryOf } from '@quorate/services/actors/collection';
import type { DurableActors } from '@quorate/services/actors/durable-actors';
import type { WorkflowInfo } from '@quorate/services/workflows/run-api';
import type { Workflows } from '@quorate/services/workflows/workflows';

/** The part of Standard Schema that is used here. Zod, Valibot and ArkType implement it. */
export interface StandardSchema<Input = unknown, Output = unknown> {
  readonly '~standard': {
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
    readonly validate: (value: unknown) => Awaitable<Validated<Output>>;
  };
}

export type Awaitable<Value> = Value | Promise<Value>;
type Validated<Output> = { value: Output; issues?: undefined } | { issues: readonly object[] };

/** What `identify` returns. Its other fields are for `allow`, `view` and {@link withArgs}. */
export interface Caller {
  /** Callers with one id share their idempotency keys and their limits. */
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

/** It is a function, because the compiler checks a call that returns one only after it has inferred the caller. */
export type WithArgs<Who, Input, Args, Output = unknown> = {
  (input: never, access: Access<Who>): Awaitable<Args>;
  readonly schema: StandardSchema<Input, Output> | true;
};

/**
 * Lists a method whose arguments the server makes: `withArgs(z.string(), (text, { caller }) => [caller.id, text])`.
 * For a query, they are the name of an index and the range. For a transaction, an array of its further ids comes first.
 * @param schema `true` if the method takes no input.
 * @param args It runs after `allow` and the schema. For a repeated key, it has to return the same arguments.
 */
export function withArgs<Who extends Caller, Args extends unknown[] | [], Input = void, Output = undefined>(
  schema: StandardSchema<Input, Output> | true,
  args: (input: Output, access: Access<Who>) => Awaitable<Args>,
): WithArgs<Who, NoInfer<Input>, Args, NoInfer<Output>> {
  return Object.assign((input: Output, access: Access<Who>) => args(input, access), { schema });
}

/** The ways to list a method with these parameters. */
type Listed<Who, Args extends unknown[]> =
  | ([] extends Args ? true : [undefined] extends Args ? true : never)
  | (Args extends [] ? never : [Args[0]] extends Args ? StandardSchema<unknown, Args[0]> : never)
  | WithArgs<Who, unknown, Args>;

export type Rejection = Pick<RejectionType<object>, 'from'>;

/** The result of `embed().open()` fits, and so does an object that the app has filled itself. */
export interface Opened {
  readonly actors?: object;
  readonly workflows?: object;
}

export type RunWithInput<Input = unknown, Result = unknown> = WorkflowInfo<Result> & { input: Input };

export type At<Type, Name> = Name extends keyof Type ? Type[Name] : unknown;
export type PartsOf<Service> =
  Service extends DurableActors<
    infer State,
    infer Methods,
    infer Collections,
    infer Indexes,
    infer Transactions
  >
    ? {
        state: State;
        methods: Methods;
        collections: Collections;
        indexes: Indexes;
        transactions: Transactions;
      }
    : never;
type RunOf<Service> =
  Service extends Workflows<infer Input, infer Result> ? RunWithInput<Input, Result> : never;
type MethodsOf<Service> = PartsOf<Service>['methods'];
type TransactionsOf<Service> = PartsOf<Service>['transactions'];
type CollectionsOf<Service> = PartsOf<Service>['collections'];
type ParametersOf<Method> = Method extends (actor: never, ...args: infer Args) => unknown ? Args : never;
export type ReturnOf<Method> = Method extends (...args: never) => infer Result ? Result : never;

/** `OwnRead` is the listing's own `read`, which decides the collections that `view` gets. */
interface ActorListing<Service, Who, OwnRead> {
  /** Only `true` permits the request. For a transaction it is asked about every id. */
  readonly allow: (
    access: Access<Who, keyof MethodsOf<Service> | keyof TransactionsOf<Service>> & {
      /** It is false only for the further actors of a transaction. */
      readonly isFirst: boolean;
    },
  ) => Awaitable<boolean>;
  readonly methods?: {
    readonly [Name in keyof MethodsOf<Service>]?: Listed<Who, ParametersOf<MethodsOf<Service>[Name]>>;
  };
  /** Each becomes a method of its first actor: `withArgs(schema, (input) => [[input.to], input.cents])`. */
  readonly transactions?: {
    readonly [Name in keyof TransactionsOf<Service>]?: WithArgs<
      Who,
      unknown,
      [furtherIds: readonly string[], ...ParametersOf<TransactionsOf<Service>[Name]>]
    >;
  };
  /** The errors whose code, message and details reach the caller. */
  readonly rejections?: readonly Rejection[];
  /** The parts of collections that `view` gets, as in `DurableActors.read`. */
  readonly read?: {
    readonly [Name in keyof CollectionsOf<Service>]?: SliceRequest<EntryOf<CollectionsOf<Service>[Name]>[0]>;
  };
  /** What this caller sees. `null` looks like an actor that does not exist. The first argument is frozen. */
  readonly view?: (actor: ActorParts<Service, keyof OwnRead>, caller: Who) => unknown;
}

/** An interface could not be named in the declaration of an exported handler. */
type ActorParts<Service, Names> = {
  readonly id: string;
  readonly state: PartsOf<Service>['state'];
  readonly collections: {
    [Name in keyof CollectionsOf<Service> & Names]: Slice<EntryOf<CollectionsOf<Service>[Name]>>;
  };
};

interface WorkflowListing<Seen, Who> {
  /** Only `true` permits the request. `run` is `undefined` before the start. */
  readonly allow: (access: Access<Who> & { readonly run: Seen | undefined }) => Awaitable<boolean>;
  readonly start?: Listed<Who, [At<Seen, 'input'>]>;
  /** Each becomes a method that calls `notify`. */
  readonly notices?: Readonly<Record<string, Listed<Who, [unknown]>>>;
  /** Each becomes a method that calls `append`, and returns the round. */
  readonly rounds?: Readonly<Record<string, Listed<Who, [unknown]>>>;
  readonly cancel?: true;
  /** What this caller sees. `null` looks like a run that does not exist. The first argument is frozen. */
  readonly view?: (run: Seen, caller: Who) => unknown;
}

/** The second part lets the compiler infer each `read`, as `Parts`, before it types the parameters of `view`. */
export type ActorsOption<App extends Opened, Who, Parts, Given> = Checked<
  Given,
  { [Kind in keyof App['actors']]?: ActorListing<App['actors'][Kind], Who, At<Parts, Kind>> }
> & { [Kind in keyof Parts]: { readonly read?: Parts[Kind] } };

export type WorkflowsOption<App extends Opened, Who, Given> = Checked<
  Given,
  { [Kind in keyof App['workflows']]?: WorkflowListing<RunOf<App['workflows'][Kind]>, Who> }
>;

/** An inferred type gets no check for unknown fields, so this refuses them, down to the names of methods. */
export type Checked<Given, Known> = Given & Known & NoInfer<OnlyKnown<Given, Known, 'kinds'>>;
type OnlyKnown<Given, Known, Level> = {
  [Name in keyof Given]: Name extends keyof Known
    ? [Level, Name] extends ['kinds', unknown] | ['fields', 'methods' | 'transactions' | 'read']
      ? OnlyKnown<Given[Name], NonNullable<Known[Name]>, Level extends 'kinds' ? 'fields' : 'names'>
      : Name extends 'view'
        ? Synchronous<ReturnOf<Given[Name]>>
        : unknown
    : never;
};
type Synchronous<View> = [View] extends [Awaited<View>] ? unknown : 'a view cannot be async';

type ClientInput<How> = How extends StandardSchema<infer Input> | WithArgs<never, infer Input, unknown>
  ? [input: Input]
  : [];
type RunCalls<Listed, Result> = { [Name in keyof Listed]: (...input: ClientInput<Listed[Name]>) => Result };

type ActorCalls<Listed, Methods> = {
  [Name in keyof Listed]: (...input: ClientInput<Listed[Name]>) => ReturnOf<At<Methods, Name>>;
};
type WorkflowCalls<Listing> = RunCalls<Pick<Listing, keyof Listing & ('start' | 'cancel')>, null> &
  RunCalls<At<Listing, 'notices'>, null> &
  RunCalls<At<Listing, 'rounds'>, number>;

/** It drops the aliases, so that the declaration of an exported handler needs no private type of this file. */
export type Plain<Type> = { [Name in keyof Type]: Type[Name] } extends infer Fields ? Fields : never;

/** For each kind, its view and its methods as the client calls them. Those of queries are passed on. */
export type ApiTypes<App extends Opened, Actors, Flows, Queries> = Plain<
  Queries & {
    [Kind in keyof Actors | keyof Flows]: {
      view: ReturnOf<At<At<Actors & Flows, Kind>, 'view'>>;
      methods: Kind extends keyof Actors
        ? Plain<
            ActorCalls<At<Actors[Kind], 'methods'>, MethodsOf<At<App['actors'], Kind>>> &
              ActorCalls<At<Actors[Kind], 'transactions'>, TransactionsOf<At<App['actors'], Kind>>>
          >
        : Plain<WorkflowCalls<At<Flows, Kind>>>;
    };
  }
>;
