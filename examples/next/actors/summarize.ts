/** Runs in a thread of its own. Unlike an actor's method, a task may wait, for example for a language model. */
import { defineTask } from 'quorate/services';
import type { Line } from '@/lib/lines';

export default defineTask((lines: Line[]) => {
  const authors = new Intl.ListFormat('en').format(new Set(lines.map(({ author }) => author)));
  const words = lines.flatMap(({ text }) => text.match(/\S+/g) ?? []).length;
  return `${authors} wrote ${words} ${words === 1 ? 'word' : 'words'}.`;
});
