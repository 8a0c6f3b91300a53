/** The workflow of the fixture `scoped-runs`. Before it waits, it has had scopes, a round, a full error and a failed undo. */
import { defineWorkflow, NonRetryableError } from '@quorate/services';

/** @type {string[]} */
export const ran = [];

/** @param {number} version */
export const subscriptionOf = (version) =>
  defineWorkflow({
    version,
    keepMs: Number.POSITIVE_INFINITY,
    steps: {
      charge: {
        run: (_, /** @type {string} */ what) => void ran.push(`+${what}`),
        undo(_, /** @type {string} */ what) {
          if (what === 'visa') throw new NonRetryableError('no refund');
          ran.push(`-${what}`);
        },
      },
      decline() {
        ran.push('decline');
        const error = new NonRetryableError('declined', { cause: new Error('no funds') });
        throw Object.assign(error, { status: 402, stack: 'declined\n    at decline (bank.js:1:1)' });
      },
    },
    async run({ id, version, scope, steps, sleepUntil, waitFor, waitForRound }, /** @type {Date} */ since) {
      if (id.startsWith('often@')) return { since, version };
      const late = await scope(() => steps.charge('visa').then(() => waitFor('never')), {
        timeoutMs: 500,
      }).catch(({ code }) => code);
      const error = await steps.decline().catch((thrown) => thrown);
      await scope(() => steps.charge('january'), { final: true });
      await sleepUntil(since.getTime());
      const rounds = await scope(
        async () => [
          await waitForRound('message', 0),
          await steps.charge('february'),
          await waitForRound('message', 1),
        ],
        { timeoutMs: 2 ** 47 },
      );
      return { late, rounds, error: [error.name, error.status, error.cause.message, error.stack] };
    },
  });
