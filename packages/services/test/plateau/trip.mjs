/**
 * A workflow with a step, an undo, a scope that times out, a call, a child, and a notice that races a sleep. Its child
 * expires by itself.
 */
import { defineWorkflow } from '@quorate/services';

const monthMs = 30 * 86_400_000;

export const trip = defineWorkflow({
  steps: { book: { run: (_, note) => note.length, undo() {} }, hold: { run() {}, undo() {} } },
  async run({ id, steps, call, child, scope, sleep, waitFor }, note) {
    const booked = await steps.book(note);
    const upgrade = scope(() => steps.hold().then(() => waitFor('upgrade')), { timeoutMs: 20 });
    await upgrade.catch((error) => {
      if (error.code !== 'ERR_ASK_TIMEOUT') throw error;
    });
    await call('guests', `trip/${id}`).visit(note);
    const approval = await Promise.race([waitFor('approval'), sleep(monthMs)]);
    return child('legs', booked + approval, { version: 1 });
  },
});

export const leg = defineWorkflow({
  keepMs: 1_000,
  async run({ sleep }, value) {
    await sleep(10);
    return value;
  },
});
