/** The type check of `npm run lint` judges this file. */
import { expectTypeOf, test } from 'vitest';
import {
  collection,
  type DurableActor,
  defineDurableActor,
  defineTask,
  type HandlerContext,
  type Jobs,
  type Sender,
  type TaskUrl,
  taskUrl,
} from '../../src/index.ts';

const mail = defineTask(async ({ to }: { to: string }) => to.length);
const mailUrl: TaskUrl<typeof mail> = new URL('./mail.ts', import.meta.url);
const plainUrl = new URL('./other.ts', import.meta.url);

test('the calls of Jobs take their types from the URL', () => {
  expectTypeOf((jobs: Jobs) => jobs.run(mailUrl, { to: 'ada' })).returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf((jobs: Jobs) => jobs.map(mailUrl, [{ to: 'ada' }])).returns.toEqualTypeOf<
    AsyncIterable<number>
  >();
  expectTypeOf((jobs: Jobs) => [
    // @ts-expect-error the input has no such field
    jobs.run(mailUrl, { too: 1 }),
    // @ts-expect-error the inputs are objects
    jobs.map(mailUrl, ['ada']),
    // @ts-expect-error the field is missing
    jobs.enqueue(mailUrl, {}),
    // @ts-expect-error the field is a string
    jobs.schedule('daily', mailUrl, { to: 1 }, { everyMs: 1 }),
  ]).toBeFunction();
});

test('taskUrl has the types of its argument, and does not infer them from its use', () => {
  expectTypeOf(taskUrl<typeof mail>('./mail.ts', import.meta.url)).toEqualTypeOf<TaskUrl<typeof mail>>();
  expectTypeOf((jobs: Jobs) => jobs.run(taskUrl('./other.ts', import.meta.url), 1)).returns.toEqualTypeOf<
    Promise<unknown>
  >();
});

test('a plain URL accepts any input, and a caller can still name the result', () => {
  expectTypeOf((jobs: Jobs) => jobs.run(plainUrl, 1)).returns.toEqualTypeOf<Promise<unknown>>();
  expectTypeOf((jobs: Jobs) => jobs.run<number>(plainUrl, 1)).returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf((jobs: Jobs) => jobs.run<number>(mailUrl, { to: '' })).returns.toEqualTypeOf<
    Promise<number>
  >();
  expectTypeOf((jobs: Jobs): Promise<string> => jobs.run(plainUrl, 1)).toBeFunction();
});

test("an actor's enqueue takes its types from the URL, also in a helper", () => {
  const state = { count: 0 };
  const tasks = { mail: mailUrl, other: plainUrl };
  const collections = { lines: collection<number, string>() };
  function helper(
    actor: HandlerContext<{
      state: typeof state;
      tasks: typeof tasks;
      collections: typeof collections;
      timers: 'tick';
    }>,
  ) {
    expectTypeOf(actor.collections.lines.get(actor.state.count)).toEqualTypeOf<string | undefined>();
    // @ts-expect-error the input has no such field
    actor.enqueue('mail', { too: 1 });
    // @ts-expect-error there is no such timer
    actor.setTimer('tock', 1);
  }
  const narrow = (actor: HandlerContext<{ state: typeof state }>) => actor.enqueue('any', actor.state.count);
  const released = (actor: DurableActor<typeof state> & Sender) => actor.enqueue('any', 1, { reply: 'sent' });
  const named = (actor: DurableActor<typeof state, 'tick', 'other'>) => actor.enqueue('other', 1);
  const generic = <Task extends string>(actor: DurableActor<typeof state, string, Task>, task: Task) =>
    actor.enqueue(task, 1);
  defineDurableActor({
    state,
    tasks,
    collections,
    timers: { tick: helper },
    // @ts-expect-error the input has no such field
    replies: { sent: ({ enqueue }) => enqueue('mail', { too: 1 }) },
    methods: {
      released,
      named,
      helper,
      all(actor) {
        for (const use of [helper, narrow, released, named] as const) use(actor);
        generic(actor, 'other');
        actor.enqueue('mail', { to: 'ada' }, { reply: 'sent' });
        actor.enqueue('other', 1);
        // @ts-expect-error the input has no such field
        actor.enqueue('mail', { too: 1 }, { reply: 'sent' });
        // @ts-expect-error there is no such task
        actor.enqueue('male', { to: 'ada' });
      },
    },
  });
  // @ts-expect-error the input has no such field
  defineDurableActor({ version: 1, state, tasks, methods: { go: ({ enqueue }) => enqueue('mail', 1) } });
  defineDurableActor({ state, methods: { narrow, released, go: (actor) => released(actor) } });
});

test('generic code, wrappers and stand-ins that were written for plain URLs still compile', () => {
  expectTypeOf(<Name extends string>(tasks: Record<Name, URL>, name: Name) =>
    defineDurableActor({ state: 0, tasks, methods: { go: ({ enqueue }) => enqueue(name, 1) } }),
  ).toBeFunction();
  expectTypeOf((jobs: Jobs, ...given: Parameters<Jobs['run']>) => jobs.run<number>(...given)).toBeFunction();
  const enqueue = async (_task: URL, { to }: { to: string }) => to;
  expectTypeOf({ enqueue } satisfies Pick<Jobs, 'enqueue'>).toBeObject();
});
