/** A call, from its permit to its result, and what its refusal says about earlier attempts. */
import type { Arrival } from './arrivals.ts';
import { furtherIdsOf, validate } from './input.ts';
import type { Opened } from './listing.ts';
import { type Address, permitFor, requireAllowed } from './permit.ts';
import { malformed, notFound, Problem, problemOfCall, problemOfRejection } from './problems.ts';

export interface Call extends Address {
  readonly arrival: Arrival;
  readonly key: string | undefined;
  readonly body: unknown;
}

/**
 * A refusal says only that this request has had no effect. But a browser repeats a request by itself if its connection
 * breaks, and the first attempt may have caused the refusal, as when it has left a room.
 */
export async function runCall(call: Call, app: Opened): Promise<unknown> {
  const { kind, access, arrival, key } = call;
  const { caller, id, method } = access;
  const target = kind.in(app);
  let args: unknown[];
  try {
    args = await argumentsOf(call, app);
  } catch (error) {
    if (key === undefined || !mayRefuseOnlyRepetition(error)) throw error;
    const isInDoubt = arrival.hasTwin() || (await target.hasKey(id, key, method).catch(() => true));
    throw isInDoubt ? error.inDoubt() : error;
  }
  // A run compares a repetition by its values, which `withArgs` may have changed.
  const isRepeated = kind.isWorkflow && key !== undefined && (await target.hasKey(id, key, method));
  if (!arrival.pass(caller.id))
    throw malformed('The client has left, and a later call has overtaken this one.', 408);
  try {
    return await target.call(id, method, args, key);
  } catch (error) {
    const problem = problemOfRejection(error, kind.rejections) ?? problemOfCall(error);
    throw isRepeated && problem instanceof Problem && problem.status === 409 ? problem.inDoubt() : problem;
  }
}

/** These come from `allow`, from a run that has been removed, and from `withArgs` and the ids that it has returned. */
function mayRefuseOnlyRepetition(error: unknown): error is Problem {
  return (
    error instanceof Problem && ([403, 404, 422].includes(error.status) || error.code === 'ERR_VALUE_INVALID')
  );
}

async function argumentsOf(call: Call, app: Opened): Promise<unknown[]> {
  const { kind, access, body } = call;
  const { run } = await permitFor(call, app);
  // `allow` has seen no run, so the call must not reach one that somebody else starts meanwhile.
  if (kind.isWorkflow && run === undefined && access.method !== 'start') throw notFound();
  const { schema = true } = kind.methods.get(access.method) ?? {};
  const args = await made(call, await validate(schema, body));
  if (!kind.transactions?.has(access.method)) return args;
  if (!Array.isArray(args[0]))
    throw new TypeError(
      `withArgs of the transaction ${access.method} has to return an array of further ids first`,
    );
  const further = furtherIdsOf(access.id, args[0]);
  for (const id of further) await requireAllowed(kind, { ...access, id, isFirst: false });
  return [further, ...args.slice(1)];
}

/** What `withArgs` makes of the input. */
async function made({ kind, access }: Call, input: unknown[]): Promise<unknown[]> {
  const argsOf = kind.methods.get(access.method)?.args;
  try {
    const args = argsOf ? await argsOf(input[0], access) : input;
    if (!Array.isArray(args)) throw new TypeError(`withArgs of ${access.method} has to return an array`);
    return args;
  } catch (error) {
    throw problemOfRejection(error, kind.rejections) ?? error;
  }
}
