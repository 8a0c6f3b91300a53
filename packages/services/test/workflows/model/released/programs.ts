/** Drawn programs that use the flow in the ways that depend most on the details of an execution. */
import type { Random } from '@quorate/core';
import { defineWorkflow, type Flow, type ScopeOptions, type WorkflowDefinition } from '@quorate/services';

const steps = { look: () => undefined, book: { run: () => undefined, undo: () => undefined } };

/** What the parts of one execution share. */
interface Shared {
  readonly flow: Flow<{ [Name in keyof typeof steps]: (context: unknown, trail: string) => unknown }>;
  /** Each part adds to it, and it is in all arguments, so the prints show any other order. */
  trail: string;
  /** The end of a queue whose tasks run in the context of their callers. */
  tail: Promise<unknown>;
  /** Gives a task to a loop of the function, which runs it in the function's context. */
  submit(task: () => Promise<unknown>): Promise<unknown>;
  /** The promise of the latest part that nobody has awaited. */
  kept?: Promise<unknown>;
}

type Part = (shared: Shared) => unknown;

export const notices = ['paid', 'shipped'];

/**
 * @param hasScopes false for a program that uses only what 0.7.0 had
 * @param elapsed the number of microtasks since the latest entry
 * @param changedAt the number of a part that is drawn differently, as after a careless deploy
 */
export function drawProgram(
  random: Random,
  hasScopes: boolean,
  elapsed: () => number,
  changedAt = -1,
): WorkflowDefinition {
  let count = 0;
  const draw = (from: Random, depth: number): Part => {
    const own = ++count === changedAt ? from.fork('changed') : from;
    let inners = 0;
    const inner = () => draw(own.fork(`part ${inners++}`), depth - 1);
    const isLeaf = depth === 0 || (depth < 3 && own.chance(0.3));
    const part = isLeaf ? drawLeaf(own) : drawComposite(own, inner, hasScopes);
    const mark = own.below(100);
    // Without this wrapper, the code gets the flow's own promise.
    if (own.chance(0.4)) return part;
    return async (shared) => {
      const value = await part(shared);
      shared.trail = `${shared.trail.slice(-60)} ${mark}@${elapsed()}:${typeof value === 'string' ? value : ''}`;
    };
  };
  const parts = [2, 3, 3].map((depth, at) => draw(random.fork(`top ${at}`), depth));
  const hasProbe = random.chance(0.3);
  return defineWorkflow({
    steps,
    async run(flow) {
      const shared: Shared = { flow, trail: '', tail: Promise.resolve(), submit: startLoop() };
      try {
        for (const part of parts) await part(shared);
        return shared.trail;
      } finally {
        if (hasProbe) void probe(flow);
      }
    },
  });
}

function pick<Item>(random: Random, weighted: readonly (readonly [number, Item])[]): Item {
  const items = weighted.flatMap(([weight, item]) => Array<Item>(weight).fill(item));
  return items[random.below(items.length)] as Item;
}

async function microtasks(count: number): Promise<void> {
  for (let left = count; left > 0; left--) await undefined;
}

/** The number of calls that it gets shows in which microtask the run stops. */
async function probe(flow: Shared['flow']): Promise<void> {
  for (let count = 0; count < 10; count++) {
    void flow.call('stock', 'one')['probe']?.();
    await undefined;
  }
}

function drawLeaf(random: Random): Part {
  const name = notices[random.below(notices.length)] ?? '';
  const count = random.below(12);
  if (random.chance(0.002))
    // These are more than may be in flight.
    return ({ flow }) => Promise.all(Array.from({ length: 104 }, (_, at) => flow.steps.look(`${at}`)));
  return pick<Part>(random, [
    [30, ({ flow, trail }) => flow.steps.book(trail)],
    [15, ({ flow, trail }) => flow.steps.look(trail)],
    [10, ({ flow }) => flow.sleep(count)],
    [20, ({ flow }) => flow.waitFor(name)],
    [6, ({ flow, trail }) => flow.call('stock', 'one')['note']?.(trail)],
    [12, ({ flow, trail }) => flow.child('parcel', trail, { version: 1 })],
    [15, () => microtasks(count)],
    [6, ({ kept }) => kept],
    [4, () => microtasks(count).then(() => Promise.reject(new Error('refused')))],
    [1, ({ flow }) => (count < 6 ? flow.sleep(Number.NaN) : Promise.reject(new TypeError('a bug')))],
  ]);
}

function drawComposite(random: Random, inner: () => Part, hasScopes: boolean): Part {
  const [first, second] = [inner(), inner()];
  const count = random.below(16);
  const both = (shared: Shared) => [first(shared), second(shared)];
  const series = async (shared: Shared) => {
    await first(shared);
    return second(shared);
  };
  const beside = (shared: Shared) => {
    shared.kept = Promise.resolve(first(shared));
    return second(shared);
  };
  const undoing = (undo: Part) => (shared: Shared) => {
    shared.flow.undo(() => undo(shared));
    return second(shared);
  };
  const chained = (shared: Shared) =>
    (shared.tail = shared.tail.then(() => first(shared)).catch(() => 'lost'));
  const submitted = (shared: Shared) => shared.submit(async () => first(shared));
  const scoped = (options: ScopeOptions) => (shared: Shared) =>
    shared.flow.scope(() => first(shared), options);
  const scopes: [number, Part][] = [
    [4, scoped({})],
    [3, scoped({ final: true })],
    [5, (shared) => scoped({})(shared).catch(() => second(shared))],
    [5, (shared) => scoped({ timeoutMs: 1 + count })(shared).catch(() => second(shared))],
  ];
  return pick<Part>(random, [
    ...(hasScopes ? scopes : []),
    [5, series],
    [4, (shared) => Promise.all(both(shared))],
    [4, (shared) => Promise.race(both(shared))],
    [1, (shared) => Promise.any(both(shared))],
    [1, (shared) => Promise.allSettled(both(shared))],
    [3, beside],
    [3, (shared) => Promise.resolve(first(shared)).catch(() => second(shared))],
    [1, (shared) => Promise.resolve(first(shared)).finally(() => second(shared))],
    [3, undoing(first)],
    [1, undoing(chained)],
    [2, undoing(submitted)],
    [1, chained],
    [1, submitted],
    [
      // A branch continues some microtasks after the code around it, which may have returned or thrown by then.
      6,
      (shared) => {
        const begun = Promise.resolve(first(shared));
        const later = () => microtasks(count).then(() => second(shared));
        void begun.then(later, later);
        return begun;
      },
    ],
  ]);
}

function startLoop(): Shared['submit'] {
  const tasks: (() => Promise<unknown>)[] = [];
  let wake: (value?: unknown) => void = () => undefined;
  void (async () => {
    for (;;) await (tasks.shift()?.() ?? new Promise((resolve) => (wake = resolve)));
  })();
  return (task) =>
    new Promise((resolve, reject) => {
      tasks.push(() => task().then(resolve, reject));
      wake();
    });
}
