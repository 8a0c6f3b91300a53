/** Checks the options of `defineWorkflow`, and fills in their defaults. */
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { CodedError } from '@quorate/core';
import { optionUnknown } from '@quorate/core/internal';
import { checkFlag, checkFunction, checkName, checkWhole, invalid } from '../format/limits.ts';
import { durationMsMax, termsOf } from '../jobs/queue/queue-options.ts';
import {
  type Flow,
  isPlainObject,
  isWorkflowDefinition,
  optionsKey,
  type StepFunction,
  type StepOptions,
} from './definition.ts';
import { labelBytesMax } from './run-format.ts';

export interface Step {
  readonly run: StepFunction;
  readonly undo: StepFunction | undefined;
  readonly retries: number;
  readonly delayMs: number;
  readonly delayMsMax: number;
  readonly attemptTimeoutMs: number | undefined;
  readonly interruptible: boolean;
  readonly exhausted: 'fail' | 'stuck';
}

export interface WorkflowCode {
  readonly version: number;
  /** Whether it has neither `version` nor `steps`. A client that only starts runs may pass such a definition for the real one, and then knows no version. */
  readonly mayBeStandIn: boolean;
  readonly keepMs: number;
  readonly steps: ReadonlyMap<string, Step>;
  readonly run: (flow: Flow, input: unknown) => unknown;
}

type GivenOptions = Partial<Pick<WorkflowCode, 'version' | 'keepMs'>> &
  Pick<WorkflowCode, 'run'> & { steps?: unknown };

/** @throws CodedError ERR_OPTION_INVALID, which names the workflow, because the stack does not lead to its definition */
export function codeOf(workflow: string, definition: unknown): WorkflowCode {
  if (!isWorkflowDefinition(definition))
    throw invalid('definition', definition, 'the result of defineWorkflow()');
  const place = `defineWorkflow() of ${JSON.stringify(String(workflow))}`;
  return checkAt(place, () => checkedCodeOf(Reflect.get(definition, optionsKey)));
}

function checkAt<Result>(place: string, check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    throw new CodedError(error.code, `${place}: ${error.message}`, error.details);
  }
}

function checkedCodeOf(options: GivenOptions): WorkflowCode {
  checkOptionNames(options as object, ['version', 'keepMs', 'steps', 'run']);
  const { version = 1, keepMs = 7 * 86_400_000, steps = {}, run } = options;
  checkFunction('run', run);
  checkWhole('version', version, 1);
  if (keepMs !== Number.POSITIVE_INFINITY) checkWhole('keepMs', keepMs, 1_000, durationMsMax);
  if (!isPlainObject(steps)) throw invalid('steps', steps, 'a plain object that has the steps by name');
  return {
    version,
    mayBeStandIn: options.version === undefined && options.steps === undefined,
    keepMs,
    steps: new Map(Object.entries(steps).map(([name, step]) => [name, stepOf(name, step)])),
    run,
  };
}

function stepOf(name: string, given: unknown): Step {
  const what = `steps.${name}`;
  checkName('steps', name, 1, labelBytesMax);
  if (name === 'then') throw invalid('steps', name, 'any other name, because `await` would call this step');
  const options = (typeof given === 'function' ? { run: given } : given) as StepOptions;
  const names = ['run', 'undo', 'retries', 'backoff', 'attemptTimeoutMs', 'interruptible', 'exhausted'];
  if (typeof options !== 'object' || options === null)
    throw invalid(what, given, `a function, or an object with ${names.join(', ')}`);
  const unknown = Object.keys(options).find((key) => !names.includes(key));
  if (unknown !== undefined) throw optionUnknown(`${what}.${unknown}`, names.join(', '));
  const {
    run,
    undo,
    retries = 20,
    backoff = {},
    attemptTimeoutMs,
    interruptible = false,
    exhausted = 'fail',
  } = options;
  checkFunction(`${what}.run`, run);
  if (undo !== undefined) checkFunction(`${what}.undo`, undo);
  checkFlag(`${what}.interruptible`, interruptible);
  if (exhausted !== 'fail' && exhausted !== 'stuck')
    throw invalid(`${what}.exhausted`, exhausted, "'fail' or 'stuck'");
  // The three options mean what they do for jobs, which have the same limits.
  checkAt(what, () =>
    termsOf('', { retries, backoff, ...(attemptTimeoutMs !== undefined && { attemptTimeoutMs }) }),
  );
  const delayMs = backoff.delayMs ?? Math.min(1_000, backoff.delayMsMax ?? 1_000);
  const delayMsMax = backoff.delayMsMax ?? Math.max(600_000, delayMs);
  return { run, undo, retries, delayMs, delayMsMax, attemptTimeoutMs, interruptible, exhausted };
}
