/** `embed` needs no casts. The type check of `npm run lint` tests that. */

import { collection, defineDurableActor, defineTask } from '@quorate/services';
import { expect, expectTypeOf, test } from 'vitest';
import { embed } from '../../src/embed/index.ts';

const greet = defineTask((name: string) => ({ text: `Hello, ${name}` }));
const room = defineDurableActor({
  state: { count: 0 },
  collections: { lines: collection<number, string>() },
  methods: { bump: ({ state }, by: number) => (state.count += by) },
});

test('embed checks no storage before it is opened, and infers the types of actors and tasks', () => {
  const quorate = embed({ actors: { room }, tasks: { greet }, storage: { postgres: undefined } });
  const use = async () => {
    const { actors, tasks, jobs } = await quorate.open();
    expectTypeOf(await actors.room.at('a').bump(1)).toEqualTypeOf<number>();
    expectTypeOf(await actors.room.get('a')).toEqualTypeOf<{ count: number } | undefined>();
    for await (const [, line] of actors.room.entries('a', 'lines'))
      expectTypeOf(line).toEqualTypeOf<string>();
    expectTypeOf(await jobs.run(tasks.greet, 'Ann')).toEqualTypeOf<{ text: string }>();
    // @ts-expect-error the input of the task is a string
    await jobs.enqueue(tasks.greet, 7);
    // @ts-expect-error there is no such key
    actors.hall;
    // @ts-expect-error a task is no actor
    embed({ actors: { greet }, storage: 'memory' });
  };
  return expect(use()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
});
