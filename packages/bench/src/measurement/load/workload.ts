/**
 * What a load asks of a cluster, one operation after the other. The loops decide when, the workload what.
 */
import type { Cluster } from '@quorate/cluster';
import { hasCode } from '@quorate/core';

/** How an operation ended. `failed`: it did not happen. `unknown`: it may have happened, or still happen. */
export type Outcome = 'ok' | 'failed' | 'unknown';

/** Is told how each operation ended, and when it had started. Times are those of one monotonic clock. */
export interface Meter {
  /** @param sentMs later than `startedMs` if an open loop had to hold the operation back, and infinite if it was never sent */
  record(outcome: Outcome, startedMs: number, endedMs: number, isRead?: boolean, sentMs?: number): void;
}

/**
 * An operation in four steps. They are apart so that a loop can wait for the cluster's own promise: at hundreds of
 * thousands of operations a second, one more promise for each takes a tenth of the client's time.
 */
export interface Workload<Operation> {
  /**
   * Chooses the next operation of a process. A process has one operation outstanding. After one that ended `unknown` it
   * is never used again, because that operation may still be going on.
   */
  next(process: number): Operation;
  /** Whether the operation changes nothing. Default: every operation writes. */
  isRead?(operation: Operation): boolean;
  /** Carries the operation out. Rejects when it did not end well. */
  ask(operation: Operation): Promise<unknown>;
  /** Takes the answer of an operation that ended well. */
  succeeded(operation: Operation, answer: unknown): void;
  /** Takes the error of an operation that did not, and says what that means. */
  failed(operation: Operation, error: unknown): Exclude<Outcome, 'ok'>;
}

/** Carries out the next operation of a process, from beginning to end. */
export async function carryOut(
  workload: Workload<unknown>,
  process: number,
  operation = workload.next(process),
): Promise<Outcome> {
  let answer: unknown;
  try {
    answer = await workload.ask(operation);
  } catch (error) {
    return workload.failed(operation, error);
  }
  workload.succeeded(operation, answer);
  return 'ok';
}

/**
 * What an error says of its operation. A read changes nothing, so without an answer it failed. A write may have
 * happened if the error has the one code that says so, or no code at all; every other code promises that it did not.
 */
export function outcomeOfError(error: unknown, f: 'read' | 'write' | 'cas'): Exclude<Outcome, 'ok'> {
  if (f === 'read') return 'failed';
  return hasCode(error, 'ERR_OUTCOME_UNKNOWN') || codeOf(error) === undefined ? 'unknown' : 'failed';
}

/** Counts an operation that did not end well, by the code of its error. */
export function countError(errors: Map<string, number>, error: unknown): void {
  const code = codeOf(error) ?? String(error);
  errors.set(code, (errors.get(code) ?? 0) + 1);
}

/** The code of an error; undefined for one that nobody expected. */
function codeOf(error: unknown): string | undefined {
  const code = (error as { readonly code?: unknown } | null | undefined)?.code;
  return typeof code === 'string' ? code : undefined;
}

/** Collects what a cluster warns of from now on, and which of its nodes stop for good; each only once. */
export function warningsOf(cluster: Pick<Cluster, 'on'>): ReadonlySet<string> {
  const warnings = new Set<string>();
  cluster.on('warning', ({ message }) => warnings.add(message));
  cluster.on('node-failed', ({ node, code, message }) => warnings.add(`node ${node}: ${code}: ${message}`));
  return warnings;
}
