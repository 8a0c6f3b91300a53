/** Adds up the pages of all crawls. */
import { defineActor } from 'quorate/core';

export default defineActor<number, number>(() => {
  let total = 0;
  return { receive: (pages) => (total += pages) };
});
