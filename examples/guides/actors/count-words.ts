/** A task: how often each word is in one file of the store. */
import { defineTask } from 'quorate/services';

export default defineTask(async (path: string, { readFile }) => {
  const counts = new Map<string, number>();
  for (const [word] of (await readFile(path, 'utf8')).toLowerCase().matchAll(/\p{L}+/gu))
    counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts];
});
