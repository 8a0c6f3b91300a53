/**
 * The workflow of the fixtures that `write-runs.mjs` has written. Their histories fit only this code, so never change a
 * program. The input names the one that a run follows.
 */
import { defineWorkflow, NonRetryableError } from '@quorate/services';

/** @typedef {{ run: string, what: string, key: string, attempt: number }} Attempt */

/** The names of the workflow. On disk, the runs of the first are in a snapshot, and those of the second only in the log. */
export const parts = ['snapshot', 'log'];

/** In the build that writes the data, whatever is `held` never returns. */
export const writer = { isWriting: false };

const hourMs = 3_600_000;

/** A stack would put the writer's path into the data. */
const withoutStack = (/** @type {Error} */ error) => Object.assign(error, { stack: '' });

/** @type {Record<string, (flow: any, run: string, part: string) => Promise<unknown>>} */
const programs = {
  completed: ({ steps }, run) => steps.book(run, 'a'),

  async stepping({ steps }, run) {
    return [await steps.book(run, 'a'), await steps.book(run, 'held'), await steps.book(run, 'c')];
  },

  retrying: ({ steps }, run) => steps.dial(run),

  async sleeping({ steps, sleep }, run) {
    await steps.book(run, 'a');
    await sleep(hourMs);
    return steps.book(run, 'b');
  },

  waiting: ({ sleep, waitFor }) => Promise.race([waitFor('go'), sleep(876_000 * hourMs)]),

  async undoing({ steps }, run) {
    for (const item of ['a', 'undo held', 'c']) await steps.book(run, item);
    await steps.refuse();
  },

  /** The writer cancels this run, and the test the next one. */
  async cancelling({ steps, waitFor }, run) {
    for (const item of ['a', 'undo held']) await steps.book(run, item);
    await waitFor('never');
  },

  async cancelledLater({ steps, undo, waitFor }, run) {
    await steps.book(run, 'a');
    undo(() => steps.mail(run, 'sorry'));
    await steps.book(run, 'b');
    await waitFor('never');
  },

  async stuck({ steps }, run) {
    await steps.book(run, 'a');
    if (writer.isWriting) throw withoutStack(new TypeError('a bug that a later deploy fixes'));
    return steps.book(run, 'b');
  },

  parent: ({ child }, _, part) => child(part, [part, 'stepping', 'child'], { version: 1 }),

  /** The writer lacks the groups `later` and `stock`, so the messages of these two stay in the outbox. */
  startingChild: ({ child }, _, part) => child('later', [part, 'completed', 'late child'], { version: 1 }),

  calling: ({ call }, _, part) => call('stock', part).add(5),

  /** The second branch gets ahead. Its step has no undo, so the history does not say which branch has begun which. */
  branching: ({ steps, waitFor }, run) =>
    Promise.all([
      waitFor('early').then(() => steps.mail(run, 'first held')),
      steps.mail(run, 'ahead').then(() => steps.mail(run, 'second held')),
    ]),

  /** Both branches have the same arguments, and only the first has its result. */
  twins: ({ steps }, run) => Promise.all([steps.draw(run), steps.draw(run)]),

  /** One entry continues all branches, so only the order of their microtasks numbers their steps. */
  async racing({ steps, waitFor }, run) {
    await waitFor('early');
    const shared = steps.mail(run, 'shared');
    const branch = async (/** @type {string} */ name, /** @type {() => unknown} */ delay) => {
      await shared;
      await delay();
      return steps.mail(run, `${name} held`);
    };
    const ticks = async (/** @type {number} */ count) => {
      for (let tick = 0; tick < count; tick++) await undefined;
    };
    return Promise.all([
      branch('notice', () => waitFor('early')),
      ...[2, 1, 0].map((count) => branch(`${count}`, () => ticks(count))),
    ]);
  },

  /** From here on, the programs need 0.8.0. This one has an undone scope and a final one behind it, and waits in a third. */
  async scoped({ scope, steps, waitForRound }, run) {
    const declining = () => steps.book(run, 'a').then(() => steps.decline());
    const { name, status } = await scope(declining).catch((/** @type {unknown} */ error) => error);
    await scope(() => steps.book(run, 'final'), { final: true });
    /** @type {unknown[]} */
    const rounds = [];
    await scope(async () => {
      await steps.book(run, 'b');
      for (const round of [0, 1]) rounds.push(await waitForRound('message', round));
      await steps.refuse();
    }).catch(() => undefined);
    return [name, status, ...rounds];
  },

  undoingScope: ({ scope, steps }, run) =>
    scope(async () => {
      for (const item of ['a', 'undo held']) await steps.book(run, item);
      await steps.refuse();
    }).catch(() => steps.book(run, 'c')),

  timingOut: ({ scope, steps, waitFor }, run) =>
    scope(() => steps.book(run, 'a').then(() => waitFor('never')), { timeoutMs: hourMs }).catch(
      (/** @type {{ code: string }} */ { code }) => code,
    ),
};

export const programNames = Object.keys(programs);

/** @param {Attempt[]} attempts gets each attempt of a step or an undo when it begins */
export function defineTrip(attempts) {
  /**
   * @param {import('@quorate/services').StepContext} context
   * @param {string} run
   * @param {string} what
   */
  async function perform({ key, attempt }, run, what, isHeld = false) {
    attempts.push({ run, what, key, attempt });
    if (isHeld && writer.isWriting) await new Promise(() => undefined);
    return `${writer.isWriting ? 'old' : 'new'} ${what}`;
  }

  return defineWorkflow({
    keepMs: Number.POSITIVE_INFINITY,
    steps: {
      book: {
        run: (context, run, item) => perform(context, run, `book ${item}`, item === 'held'),
        undo: (context, run, item) => perform(context, run, `unbook ${item}`, item === 'undo held'),
      },
      mail: (context, run, item) => perform(context, run, `mail ${item}`, item.endsWith('held')),
      draw(context, run) {
        const isSecond = attempts.some((attempt) => attempt.run === run);
        return perform(context, run, 'draw', isSecond);
      },
      dial: {
        async run(context, run) {
          const answer = await perform(context, run, 'dial');
          if (writer.isWriting) throw withoutStack(new Error('busy'));
          return answer;
        },
        backoff: { delayMs: hourMs, delayMsMax: hourMs },
      },
      refuse: () => Promise.reject(withoutStack(new NonRetryableError('refused'))),
      decline: () =>
        Promise.reject(withoutStack(Object.assign(new NonRetryableError('declined'), { status: 402 }))),
    },
    async run(
      flow,
      /** @type {[part: string, program: string, label?: string]} */ [part, name, label = name],
    ) {
      return programs[name]?.(flow, `${part} ${label}`, part);
    },
  });
}
