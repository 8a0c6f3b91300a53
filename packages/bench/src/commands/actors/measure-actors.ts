/** Measures each operation on each library in turn, round after round, so that a busy moment strikes all alike. */
import { type Clock, CodedError } from '@quorate/core';
import { withStarted } from '../../platform/cleanup.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { answerMsMax, type Library } from './library.ts';
import { DeliveryError, type Operation, operationsWith, type Step, type Subject } from './operations.ts';
import { type ActorConditions, type ActorRow, type Round, rowsOfOperation } from './result.ts';

/** Round 0 is not counted, and is as long as this many: code is optimized only after thousands of messages. */
const warmUpRounds = 3;

/**
 * @param libraries the first is the one to which the others are compared
 * @throws DeliveryError
 */
export function measureActors(
  libraries: readonly Library[],
  conditions: ActorConditions,
  clock: Clock,
  onProgress: OnProgress,
): Promise<ActorRow[]> {
  const { clients } = conditions;
  // The ask that follows a burst of tells is under way with them.
  return withSubjects(libraries, clients + 1, (subjects) =>
    measureOperations(operationsWith(clients), subjects, conditions, clock, onProgress),
  );
}

/**
 * @param subjects the first is the one to which the others are compared
 * @throws DeliveryError
 */
export async function measureOperations<On extends { readonly name: string }>(
  operations: readonly Operation<On>[],
  subjects: readonly On[],
  { rounds, durationMs }: ActorConditions,
  clock: Clock,
  onProgress: OnProgress,
): Promise<ActorRow[]> {
  const rows: ActorRow[] = [];
  for (const [at, operation] of operations.entries()) {
    const series = subjects.map((subject) => ({
      system: subject.name,
      step: operation.stepOf(subject),
      rounds: [] as Round[],
    }));
    for (let round = 0; round <= rounds; round++) {
      const passed = round === 0 ? 0 : warmUpRounds + round - 1;
      onProgress((at + passed / (warmUpRounds + rounds)) / operations.length, operation.name);
      const roundMs = round === 0 ? warmUpRounds * durationMs : durationMs;
      // The order changes, since each inherits the garbage of the one before it.
      for (const { system, step, rounds } of rotated(series, round)) {
        if (typeof step === 'string') continue;
        const measured = await measureRound(operation, step, roundMs, clock).catch((cause: unknown) => {
          if (!(cause instanceof DeliveryError || cause instanceof CodedError)) throw cause;
          throw new DeliveryError(`${system}, ${operation.name}: ${cause.message}`, { cause });
        });
        if (round > 0) rounds.push(measured);
      }
    }
    const outcomes = series.map(({ system, step, rounds }) =>
      typeof step === 'string' ? { system, unsupported: step } : { system, rounds },
    );
    rows.push(...rowsOfOperation(operation, outcomes));
  }
  return rows;
}

function withSubjects<T>(
  [library, ...others]: readonly Library[],
  outstanding: number,
  work: (subjects: readonly Subject[]) => Promise<T>,
): Promise<T> {
  if (library === undefined) return work([]);
  return withStarted(
    library.start(outstanding),
    (thread) => thread.stop(),
    (thread) =>
      withSubjects(others, outstanding, (rest) =>
        work([{ name: library.name, library, thread, sent: 0 }, ...rest]),
      ),
  );
}

export function rotated<T>(items: readonly T[], by: number): T[] {
  const first = by % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}

/** The time goes on until the last answer has come. */
export async function measureRound(
  { loops }: Pick<Operation, 'loops'>,
  step: Step,
  durationMs: number,
  clock: Clock,
): Promise<Round> {
  let isOver = false;
  let operations = 0;
  const loop = async (): Promise<void> => {
    while (!isOver) {
      const done = await step();
      operations += done;
    }
  };
  let giveUp: (error: DeliveryError) => void;
  const timers = [
    clock.after(durationMs, () => (isOver = true)),
    clock.after(durationMs + answerMsMax, () =>
      giveUp(new DeliveryError(`no answer within ${answerMsMax} ms`)),
    ),
  ];
  const beganMs = clock.nowMs();
  try {
    await new Promise((resolve, reject) => {
      giveUp = reject;
      Promise.all(Array.from({ length: loops }, loop)).then(resolve, reject);
    });
    return { operations, perSecond: (operations * 1_000) / (clock.nowMs() - beganMs) };
  } finally {
    isOver = true;
    for (const timer of timers) timer.cancel();
  }
}
