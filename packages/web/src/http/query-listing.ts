/** The types of the queries that an app lists, and of what the client derives from them. */
import type { QueryOptions, QueryPage } from '@quorate/services/actors/indexes/query-options';
import type {
  Access,
  At,
  Awaitable,
  Checked,
  Opened,
  PartsOf,
  Plain,
  ReturnOf,
  WithArgs,
} from './listing.ts';

type QueryArgs<Parts> = Parts extends { state: infer State; indexes: infer Indexes }
  ? { [Name in keyof Indexes]: [index: Name, range?: QueryOptions<State, Indexes[Name]>] }[keyof Indexes]
  : never;

/**
 * After another generic call in the options, such as `z.object`, the compiler checks `withArgs` while `Of` is still
 * unknown. The indexes of all kinds then keep the literals and tuples of its result from being widened.
 */
type PartsIn<Actors, Of> = PartsOf<Actors[Of & keyof Actors]>;

/** `Input` is the output of the schema. */
interface QueryListing<Actors, Of, Who, Input> {
  /** The kind of actor that has the index. */
  readonly of: keyof Actors;
  /** Only `true` permits the request. `input` has passed the schema of `query`. */
  readonly allow: (access: Access<Who, never> & { readonly input: Input }) => Awaitable<boolean>;
  /** Builds the arguments of `DurableActors.query`. The caller gets no actor outside of that range. */
  readonly query: WithArgs<
    Who,
    // biome-ignore lint/suspicious/noConfusingVoidType: It is the input of `withArgs(true, args)`.
    object | void,
    QueryArgs<PartsIn<Actors, Of>>,
    Input
  >;
  /** What this caller sees. The first argument is frozen. */
  readonly view: (page: Plain<QueryPage<PartsIn<Actors, Of>['state']>>, caller: Who) => unknown;
}

/**
 * The later parts let the compiler infer each `of` and each input before it types the functions. It checks a call of
 * `withArgs` in the listing too late for that, so the input then comes from an annotation of `allow`, or is unknown.
 */
export type QueriesOption<App extends Opened, Who, Kinds, Inputs, Given> = Checked<
  Given,
  NoInfer<{ [Name in keyof Kinds]: QueryListing<App['actors'], Kinds[Name], Who, At<Inputs, Name>> }>
> & { [Name in keyof Kinds]: { readonly of: Kinds[Name] } } & {
  [Name in keyof Inputs]: {
    readonly allow: (access: Access<NoInfer<Who>, never> & { readonly input: Inputs[Name] }) => unknown;
    readonly query: Pick<WithArgs<never, unknown, unknown, Inputs[Name]>, 'schema'>;
  };
};

type InputOf<Query> =
  Query extends WithArgs<never, infer Input, unknown>
    ? [Input] extends [object | undefined]
      ? NonNullable<Input>
      : Record<string, never>
    : never;

export type QueryTypes<Queries> = {
  [Name in keyof Queries]: {
    view: ReturnOf<At<Queries[Name], 'view'>>;
    input: InputOf<At<Queries[Name], 'query'>>;
  };
};
