/** The operations that `actors` measures, each the same for every library, and the check of their answers. */
import type { Library, Thread } from './library.ts';

/** A message or its answer did not arrive, or not once and in order. */
export class DeliveryError extends Error {}

/** A library with its running thread. */
export interface Subject {
  readonly name: string;
  readonly library: Library;
  readonly thread: Thread;
  /** How many messages the first counter of the thread was sent. */
  sent: number;
}

/** Resolves with the number of operations that it has done and checked. */
export type Step = () => Promise<number>;

export interface Operation<On = Subject> {
  readonly name: string;
  readonly meaning: string;
  /** How many steps are under way at once. */
  readonly loops: number;
  /** Text says why the library has no such operation. */
  stepOf(subject: On): Step | string;
}

export function operationsWith(clients: number): Operation[] {
  const many = clients.toLocaleString('en-US');
  return [
    {
      name: 'tell',
      meaning: `${many} messages without an answer, then an ask for their count`,
      loops: 1,
      stepOf: (subject) => tellStep(subject, clients),
    },
    { name: 'ask-one', meaning: 'one at a time, so that each is a round trip', loops: 1, stepOf: askStep },
    { name: 'ask-many', meaning: `${many} outstanding`, loops: clients, stepOf: askStep },
    {
      name: 'spawn',
      meaning: 'a new receiver in a running thread, its first answer, and its end',
      loops: 1,
      stepOf: spawnStep,
    },
    {
      name: 'spawn-thread',
      meaning: 'a new thread with a receiver, its first answer, and its end',
      loops: 1,
      stepOf: threadStep,
    },
  ];
}

function askStep(subject: Subject): Step {
  return () => {
    const sequence = ++subject.sent;
    return subject.thread.ask({ sequence }).then((count) => checked(count, sequence));
  };
}

function tellStep(subject: Subject, tells: number): Step | string {
  const { tell } = subject.thread;
  if (typeof tell === 'string') return tell;
  const askForCount = askStep(subject);
  return async () => {
    for (let told = 0; told < tells; told++) tell({ sequence: ++subject.sent });
    await askForCount();
    return tells;
  };
}

function spawnStep({ thread: { spawn } }: Subject): Step | string {
  return typeof spawn === 'string' ? spawn : async () => askOnceAndStop(await spawn());
}

function threadStep({ library }: Subject): Step {
  return async () => askOnceAndStop(await library.start(1));
}

async function askOnceAndStop(receiver: Pick<Thread, 'ask'> & { stop(): unknown }): Promise<number> {
  try {
    return checked(await receiver.ask({ sequence: 1 }), 1);
  } finally {
    await receiver.stop();
  }
}

/** @returns 1, for the one ask that was checked */
function checked(count: number, sent: number): number {
  if (count !== sent)
    throw new DeliveryError(`at least one of ${sent} messages was lost, duplicated or out of order`);
  return 1;
}
