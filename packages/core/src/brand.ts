/** Brands let the compiler distinguish numbers and strings with different meanings, such as an index and a term. */
declare const brand: unique symbol;

/**
 * A `T` that cannot be confused with another: a `Brand<number, 'Term'>` is not assignable to `Brand<number, 'Index'>`.
 */
export type Brand<T, Name extends string> = T & { readonly [brand]: Name };

/** The name of a node, unique in its system: the part of an address before the slash. */
export type NodeId = Brand<string, 'NodeId'>;
