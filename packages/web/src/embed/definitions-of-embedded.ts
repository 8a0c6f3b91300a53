/**
 * The definitions that each result of `embed` was given, so that `expose` can check its list before anything starts. The key
 * is its function `close`, which an app that wraps `open` keeps.
 */
export const definitionsOfEmbedded = new WeakMap<object, { actors: object; workflows: object }>();
