/** The functions of `app/app.mjs`, as the test sees them. */
import type { ClusterHealth, ClusterStatus } from '@quorate/cluster';
import type { ListOperation } from '@quorate/simulation/histories';

interface Call {
  readonly timeoutMs: number;
}

export type Tally = 'actor' | 'database';

export interface AppCalls {
  get(key: string, call: Call): { value: number; revision: number } | undefined;
  put(key: string, value: number, call: Call & { ifRevision?: number }): number;
  transact(operations: readonly ListOperation[], call: Call): { seen: ListOperation[]; shards: number };
  /** @returns the fencing token */
  acquire(name: string, call: Call): number;
  /** `isHeld`: the signal of the lock had not aborted when the answer arrived. */
  getHolding(name: string, token: number, key: string, call: Call): { count: number; isHeld: boolean };
  putFenced(name: string, token: number, key: string, value: number, call: Call): undefined;
  release(name: string, token: number, call: Call): undefined;
  writeFile(path: string, value: number, call: Call): undefined;
  readFile(path: string, call: Call): number | undefined;
  lackingBlocks(call: Call): number;
  /** Adds one euro. @returns the balance in euros */
  deposit(call: Call): number;
  balance(call: Call & { node?: string; consistency?: 'eventual' }): number;
  /** @returns the new count */
  raiseTally(tally: Tally, call: Call): number;
  /** Raises the tally of the database. */
  raiseInTransaction(call: Call): number;
  countInTransaction(call: Call): number;
  readTally(tally: Tally, call: Call): number;
  /** @returns the number of the order */
  placeOrder(call: Call & { idempotencyKey?: string }): number;
  /** It always fails with a rejection, whose message has the count of the orders. */
  declineOrder(call: Call & { idempotencyKey: string }): never;
  leadOrders(member: string, call: Call): undefined;
  /** Waits for a message, its reply and a job. @returns 1 if they have succeeded */
  shipOrder(id: string, call: Call): number;
  /** @returns the results or error codes of `read` and `pending` */
  lookAtOrder(id: string, call: Call): unknown[];
  /** Runs a workflow, which the first call opens with these options. */
  travel(id: string, options: { eager?: boolean }, call: Call): 'directly' | 'as a job';
  /** Turns tracing on. @returns the names of the spans so far */
  trace(): string[];
  health(call: Call): ClusterHealth;
  status(): ClusterStatus;
}

export interface Failure {
  readonly ok: false;
  readonly code: string | undefined;
  readonly message: string;
}

export type Functions<Calls> = Record<keyof Calls, (...given: never[]) => unknown>;

export type Answer<Name extends keyof Calls, Calls extends Functions<Calls> = AppCalls> =
  | { readonly ok: true; readonly result: ReturnType<Calls[Name]> }
  | Failure;

/** The code for a call whose process has ended. */
export const processEnded = 'process ended';

export const mayHaveHappened = ({ code }: Failure): boolean =>
  code === 'ERR_OUTCOME_UNKNOWN' || code === processEnded;
