/** A TypeScript module for `startPool`. */
export const limit: number = 3;
export const add = (a: number, b: number): number => a + b;
