/** The definitions that each result of `embed` was given, so that `expose` can check its list before anything starts. */
export const definitionsOfEmbedded = new WeakMap<object, { actors: object; workflows: object }>();
