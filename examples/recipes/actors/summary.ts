/** A workflow whose step reads a collection of any size. */
import { defineWorkflow } from 'quorate/services';

export default defineWorkflow({
  steps: {
    async countWords(_, user: string): Promise<number> {
      const { quorate } = await import('../quorate.ts');
      const { actors } = await quorate.open();
      let count = 0;
      for await (const [, text] of actors.history.entries(user, 'events')) count += text.split(' ').length;
      return count;
    },
  },
  run: ({ steps }, user: string) => steps.countWords(user),
});
