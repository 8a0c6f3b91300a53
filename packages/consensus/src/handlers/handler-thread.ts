/** A lasting thread beside a node that runs handlers of the app. Its messages are structured clones. */
import { messageOf } from '@quorate/core';

/** The property under which a definition has a function that creates its `HandlerServer`. */
export const handlerServerKey: unique symbol = Symbol.for('quorate.handler-server');

/** After this long in one task of a request, the node stops waiting for the thread. */
export const slowHandlerMs = 50;
/** Marks a thread that is not in a handler. */
export const noTask = -1;

/** What a request can reach from its thread. */
export interface HandlerLink {
  nowMs(): number;
  /** Tells the node without a message which handler of which task begins. */
  mark(task: number, handler: number): void;
  /** Sends a part of the answer ahead. */
  send(piece: unknown): void;
  /** Blocks until the node has answered. The wait does not count towards the handler's time limit. */
  ask(question: unknown): unknown;
}

export interface HandlerServer {
  /** What the node relies on in the code. A thread loads the module later than its node, and may find another one. */
  readonly outline: string;
  /** @returns the last piece of the answer */
  serve(request: unknown, link: HandlerLink): unknown;
}

/** Modules are numbered, so that a request does not carry a URL. */
export type ToHandlerThread =
  | readonly ['preload', url: string]
  | readonly ['load', module: number, url: string, outline: string]
  | readonly ['run', module: number, request: unknown];

export type FromHandlerThread =
  | readonly ['loaded', module: number, failure?: string | undefined, sourceHash?: string | undefined]
  | readonly ['piece' | 'last', piece: unknown]
  | readonly ['question', question: unknown]
  | readonly ['uncaught', error: string];

/** The places in `HandlerThread.progress`. The counters wrap around. */
export const progressAt = {
  marks: 0,
  task: 1,
  handler: 2,
  /** Counts the beginnings and ends of waits in `ask`, so it is odd during one. */
  waitEdges: 3,
  /** The thread's clock minus all of its waits, as of the latest wait. */
  ownUs: 4,
  isAnswered: 5,
  /** Counts the messages of a real thread, so that its node can block until the next one. */
  posts: 6,
} as const;

export interface HandlerThread {
  /** Shared memory with the number of marks so far, and the latest one. */
  readonly progress: Int32Array;
  /** False if a handler that does not return may be at a breakpoint. */
  readonly isInterruptible: boolean;
  /** How many threads can run at once. */
  readonly cores: number;
  post(message: ToHandlerThread): void;
  /** Lets the thread continue after a question. An order to load a module may be waiting, so this takes another way than `post`. */
  answer(value: unknown): void;
  terminate(): void;
}

export interface HandlerThreadEvents {
  received(message: FromHandlerThread): void;
  exited(reason: string): void;
}

export function handlerServerOf(definition: unknown): HandlerServer | undefined {
  return (definition as { [handlerServerKey]?(): HandlerServer } | undefined)?.[handlerServerKey]?.();
}

export function newProgress(): Int32Array {
  const progress = new Int32Array(new SharedArrayBuffer(4 * Object.keys(progressAt).length));
  markProgress(progress, noTask, 0);
  return progress;
}

export function markAnswered(progress: Int32Array): void {
  Atomics.store(progress, progressAt.isAnswered, 1);
  Atomics.notify(progress, progressAt.isAnswered);
}

export function markProgress(progress: Int32Array, task: number, handler: number): void {
  progress[progressAt.marks] = (progress[progressAt.marks] as number) + 1;
  progress[progressAt.task] = task;
  progress[progressAt.handler] = handler;
}

export function describeChange(url: string): string {
  return `module ${url} has changed since this process loaded it. Restart the process`;
}

interface ServingParts extends Omit<HandlerLink, 'send' | 'ask'> {
  readonly progress: Int32Array;
  takeAnswer(): unknown;
  loadModule(url: string): Promise<Readonly<Record<string, unknown>>>;
  /** Absent where modules are not files. */
  sourceHashOf?(url: string): string;
  post(message: FromHandlerThread): void;
}

/** The thread's side. @returns its listener for the messages of the node */
export function serveHandlers({
  nowMs,
  mark,
  progress,
  takeAnswer,
  loadModule,
  sourceHashOf,
  post,
}: ServingParts): (message: ToHandlerThread) => void {
  const servers: HandlerServer[] = [];
  let waitedMs = 0;
  const ask = (question: unknown): unknown => {
    const { isAnswered, ownUs, waitEdges } = progressAt;
    // Posting is part of the wait, because the node that it wakes may take this thread's core.
    const fromMs = nowMs();
    Atomics.store(progress, ownUs, 1_000 * (fromMs - waitedMs));
    Atomics.store(progress, isAnswered, 0);
    Atomics.add(progress, waitEdges, 1);
    try {
      post(['question', question]);
      while (Atomics.load(progress, isAnswered) === 0) Atomics.wait(progress, isAnswered, 0);
    } finally {
      // A handler can survive a stack overflow in `post`, and must not appear to wait from then on.
      Atomics.add(progress, waitEdges, 1);
    }
    waitedMs += nowMs() - fromMs;
    return takeAnswer();
  };
  const link: HandlerLink = { nowMs, mark, ask, send: (piece) => post(['piece', piece]) };
  const load = async (module: number, url: string, outline: string): Promise<void> => {
    const server = handlerServerOf((await loadModule(url))['default']);
    if (server?.outline !== outline) throw new Error(describeChange(url));
    servers[module] = server;
  };
  return (message) => {
    // A module that needs the library reports the failure.
    if (message[0] === 'preload') return void loadModule(message[1]).catch(() => undefined);
    const module = message[1];
    if (message[0] === 'run')
      return post(['last', (servers[module] as HandlerServer).serve(message[2], link)]);
    load(module, message[2], message[3]).then(
      () => post(['loaded', module, undefined, sourceHashOf?.(message[2])]),
      (error: unknown) => post(['loaded', module, messageOf(error)]),
    );
  };
}
