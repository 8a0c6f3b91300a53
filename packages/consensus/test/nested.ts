/** A value of arrays within arrays. */

export const nested = (levels: number): never =>
  Array.from({ length: levels }).reduce((inner) => [inner], 1 as unknown) as never;
