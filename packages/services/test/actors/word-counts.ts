/** The actors of `words.mjs`, with their types. */
import type { DurableActorDefinition } from '@quorate/services';

type Counts = Record<string, string>;
type Words = DurableActorDefinition<
  { all: Counts; byUser: Map<string, Counts> },
  { count(actor: never, user: string, word: string): string[] }
>;

export const stateMachines = {
  words: new URL('./words.mjs', import.meta.url),
  versioned: new URL('./words-versioned.mjs', import.meta.url),
};
export const words: Words = (await import(stateMachines.words.href)).default;
export const versioned: Words = (await import(stateMachines.versioned.href)).default;
