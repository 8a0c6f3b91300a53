/** The section on supervision in docs/guides/thread-pools.md. */
import { type ActorDefinition, type ActorRef, calls, defineActor, methods, type RefOf } from 'quorate/core';
import { simulateActors } from 'quorate/simulation';
import { expect, test } from 'vitest';

const url = 'file:///root.js';
const restart = { max: 5, withinMs: 60_000 };

/** Children that record each of their starts, and fail at any message. */
function recordedChildren() {
  const starts: string[] = [];
  const refs = new Map<string, ActorRef<'fail'>>();
  const failing = (name: string) =>
    defineActor<'fail'>(({ self }) => {
      starts.push(name);
      refs.set(name, self);
      return {
        receive() {
          throw new Error(`${name} has failed`);
        },
      };
    });
  const sessionsOn = (_link: ActorRef<'fail'>) => failing('sessions');
  return { seen: { starts, refs }, connection: failing('link'), sessionsOn };
}

/** For each failure in turn, which children start again, or that the parent has ended. */
function restartsAfter(
  root: ActorDefinition<unknown, void>,
  { starts, refs }: ReturnType<typeof recordedChildren>['seen'],
  failures: string[],
) {
  const outcomes: string[] = [];
  return simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: root } }, async (system, { sleep }) => {
    let hasEnded = false;
    system.on('actor-restarting', () => undefined);
    system.on('actor-failed', ({ address }) => {
      if (address === 'a/root') hasEnded = true;
    });
    await system.spawn('a/root', url, { restart });
    for (const name of failures) {
      await sleep(2_000);
      starts.length = 0;
      refs.get(name)?.tell('fail');
      await sleep(2_000);
      outcomes.push(hasEnded ? 'ended' : starts.join());
    }
  }).then(() => outcomes);
}

test('a child that keeps failing escalates to its parent, which has a limit too', async () => {
  const { seen, connection, sessionsOn } = recordedChildren();

  const root = defineActor((context) => {
    const link = context.spawn('link', connection, {
      restart: { max: 2, withinMs: 60_000, beyond: 'escalate' },
    });
    context.spawn('sessions', sessionsOn(link), { restart });
    return { receive() {} };
  });

  const thrice = ['link', 'link', 'link,sessions'];
  expect(await restartsAfter(root, seen, Array(3).fill('link'))).toEqual(thrice);
});

const together = { restart: { max: 0, withinMs: 1, beyond: 'escalate' } } as const;

test('one for all: either failure restarts both children, until the parent gives up', async () => {
  const { seen, connection, sessionsOn } = recordedChildren();

  const oneForAll = defineActor((context) => {
    const link = context.spawn('link', connection, together);
    context.spawn('sessions', sessionsOn(link), together);
    return { receive() {} };
  });

  const failures = ['link', 'sessions', 'link', 'sessions', 'link', 'sessions'];
  expect(await restartsAfter(oneForAll, seen, failures)).toEqual([
    ...Array(5).fill('link,sessions'),
    'ended',
  ]);
});

test('rest for one: the sessions restart with their link, but not the reverse', async () => {
  const { seen, connection, sessionsOn } = recordedChildren();

  const restForOne = defineActor((context) => {
    const link = context.spawn('link', connection, together);
    context.spawn('sessions', sessionsOn(link), { restart });
    return { receive() {} };
  });

  expect(await restartsAfter(restForOne, seen, ['link', 'sessions'])).toEqual(['link,sessions', 'sessions']);
});

test('stashed calls are answered in order once the actor is ready', async () => {
  const printer = defineActor((context) => {
    let isPaused = false;
    let pages = 0;
    return {
      receive: methods({
        print: () => (isPaused ? context.stash() : ++pages),
        pause() {
          isPaused = true;
        },
        resume() {
          isPaused = false;
          context.unstashAll();
        },
      }),
    };
  });

  await simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: printer } }, async (system, { sleep }) => {
    const ref: RefOf<typeof printer> = await system.spawn('a/printer', url);
    const { print, pause, resume } = calls(ref);
    await pause();
    const printed: unknown[] = [];
    const printing = [1, 2].map(async (call) => printed.push([call, await print()]));
    await sleep(1_000);
    expect(printed).toEqual([]);
    await Promise.all([resume(), print(), ...printing]);
    expect(printed).toEqual([
      [1, 1],
      [2, 2],
    ]);
  });
});
