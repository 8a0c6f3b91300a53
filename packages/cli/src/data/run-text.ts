/** How the command line and the console describe a run of a workflow. */
import type { WorkflowEvent } from '@quorate/services';
import type { RunInspector, ShownRun } from '@quorate/services/internal';
import { shortened, timeText } from '../short-text.ts';
import { causesOf, type Field } from './job-text.ts';
import { typedJson } from './typed-json.ts';

export const statuses = ['running', 'waiting', 'stuck', 'completed', 'failed', 'cancelled'] as const;

type Failure = Error & { readonly code?: unknown; readonly details?: unknown };

export function runFields(
  name: string,
  run: ShownRun,
  { input, result }: Awaited<ReturnType<RunInspector['values']>>,
): Field[] {
  const { parent, error, undoErrors = [] } = run;
  const fields: Field[] = [
    ['Run', `${name} ${typedJson(run.id)}`],
    ['Status', `${statusText(run)}${run.isForced ? ' (retried with force)' : ''}`],
    ['Problem', run.problem ?? ''],
    ...run.waitingFor.map((wait): Field => ['Waits for', wait]),
    ...(error ? errorFields(error) : []),
    ...undoErrors.map((one): Field => ['Undo error', failureText(one)]),
    ['Parent', parent ? `${parent.name} ${typedJson(parent.id)}` : ''],
    ['Version', run.version === 0 ? 'none: no worker has begun the run' : `${run.version}`],
    ['Started', timeText(run.startedAtMs)],
    ['Ended', timeText(run.endedAtMs)],
    ['Input', valueText(input)],
    ['Result', valueText(result)],
  ];
  return fields.filter(([, text]) => text !== '');
}

export function statusText({ status, isCancelled, endedAtMs }: ShownRun): string {
  return isCancelled && endedAtMs === undefined ? `${status}, being cancelled` : status;
}

/** The most urgent fact about a run, for a list. */
export function runNote({ problem, undoErrors: [undoError] = [], error, waitingFor }: ShownRun): string {
  if (undoError !== undefined && problem === undefined)
    return shortened(`an undo has failed: ${failureText(undoError)}`);
  return shortened(problem ?? (error ? failureText(error) : waitingFor.join(', ')));
}

export function eventNote({ value, error, dueAtMs, target }: WorkflowEvent): string {
  const parts = [
    target && `${target.name} ${typedJson(target.id)}`,
    valueText(value),
    error && shortened([failureText(error), ...detailsOf(error)].join('; ')),
    // A sleep can end after the last date that JavaScript has.
    dueAtMs && `${error ? 'next attempt at' : 'until'} ${timeText(dueAtMs) || dueAtMs}`,
  ];
  return parts.filter(Boolean).join('; ');
}

export function durationText(ms: number): string {
  const units = [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1_000],
  ] as const;
  const unit = units.find(([, size]) => ms >= size);
  return unit ? `${(ms / unit[1]).toFixed(1)} ${unit[0]}` : `${Math.round(ms)} ms`;
}

/** A run or an entry for JSON. Fields without a value are left out. */
export function runData(record: Partial<Pick<ShownRun, 'error' | 'undoErrors'>>): object {
  const { error, undoErrors } = record;
  return present({ ...record, error: error && errorData(error), undoErrors: undoErrors?.map(errorData) });
}

function errorData(error: Failure): object {
  const { name, code, message, details } = error;
  const [properties, causes, places] = [propertiesOf(error), causesOf(error.cause), placesOf(error)];
  return present({
    name: name === 'Error' ? undefined : name,
    code,
    message,
    details,
    properties,
    causes: causes.length === 0 ? undefined : causes.map(present),
    stack: places.length === 0 ? undefined : places,
  });
}

function present(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

function errorFields(error: Failure): Field[] {
  const properties = propertiesOf(error);
  return [
    ['Error', failureText(error)],
    ['Properties', valueText(properties)],
    ...causesOf(error.cause).map((cause): Field => ['Cause', failureText(cause)]),
    ['Thrown', placesOf(error)[0] ?? ''],
  ];
}

/** The properties and the causes of an error, for one line. */
function detailsOf(error: Failure): string[] {
  const causes = causesOf(error.cause).map((cause) => `cause: ${failureText(cause)}`);
  return [valueText(propertiesOf(error)), ...causes].filter(Boolean);
}

/** Those that the app has added, such as `status`. */
function propertiesOf(error: Failure): object | undefined {
  const { name: _name, code: _code, details: _details, ...others } = error;
  return Object.keys(others).length === 0 ? undefined : others;
}

/** The frames of a stored stack. An error without one has those of this process, but no `name` of its own. */
function placesOf(error: Failure): string[] {
  return Object.hasOwn(error, 'name') ? (error.stack?.match(/(?<=^ +)at .*/gm) ?? []) : [];
}

function failureText({
  name = 'Error',
  code,
  message,
}: Pick<Failure, 'code' | 'message'> & { name?: string }): string {
  const kind = code ?? (name === 'Error' ? undefined : name);
  return kind === undefined ? message || '(no message)' : `${kind}: ${message}`;
}

function valueText(value: unknown): string {
  return value === undefined ? '' : shortened(typedJson(value));
}
