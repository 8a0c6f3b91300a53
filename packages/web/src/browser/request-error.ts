/** The error of a request, and whether another attempt is worthwhile. */

/** The error of a call, a read or a store. `from` of a class of `defineRejection` recognizes it. */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  /** The HTTP status, or 0 if no answer came. */
  readonly status: number;
  /** That of a listed rejection, `INVALID_INPUT`, or one of Quorate. It is undefined unless the handler has answered. */
  readonly code: string | undefined;
  readonly details: Readonly<Record<string, unknown>> | undefined;
  /** Whether any attempt with the call's key has taken effect, or has ended with an unknown outcome. */
  mayHaveTakenEffect = false;

  constructor(
    problem: { status: number; code?: string; detail?: string; details?: Record<string, unknown> },
    cause?: unknown,
  ) {
    super(problem.detail ?? (problem.status ? `HTTP ${problem.status}` : 'No answer came.'), { cause });
    this.status = problem.status;
    this.code = problem.code;
    this.details = problem.details;
  }
}

export const requestErrorOf = (thrown: unknown): RequestError =>
  thrown instanceof RequestError ? thrown : new RequestError({ status: 0 }, thrown);

/** A proxy's 500 is worth another attempt, and that of the handler is not. */
export const isTransient = ({ status, code }: RequestError): boolean =>
  [0, 408, 429].includes(status) || status > 500 || (status === 500 && code === undefined);

export const backoffMs = (failures: number): number =>
  Math.min(200 * 2 ** failures, 10_000) * (0.5 + Math.random() / 2);
