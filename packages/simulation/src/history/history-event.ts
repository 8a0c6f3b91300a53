/**
 * One event of a history in the words of its file, and the pairing of invocations with completions.
 *
 * A process is a client that does one thing at a time: it invokes again only after a completion. An
 * `info` is a completion too. Clients of Jepsen continue under a new process number after one. Here the number may
 * be used again, because the `info` has closed the operation and nothing is left to confuse with the next one.
 */
import { CodedError } from '@quorate/core';
import { isRecord, isWhole } from '@quorate/core/internal';
import { type PlaceUnit, RecordedPlaces } from './event-places.ts';
import { type History, type OperationKind, operationKinds } from './history.ts';
import { HistoryRecorder } from './history-recorder.ts';
import { type HistoryValue, InternedKeys, InternedValues, NO_VALUE } from './history-value.ts';

/** One line of a history: the invocation or the completion of an operation. Lines are in real-time order. */
export interface HistoryEvent {
  /** The client that issued the operation, as a non-negative integer. */
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: OperationKind;
  /** The key. Omit it if the history has only one object. */
  readonly key?: string | undefined;
  /** The input of an `invoke` event. The completion may repeat it. */
  readonly value?: HistoryValue | readonly [from: HistoryValue, to: HistoryValue] | undefined;
  /** For an `ok` event, the value that a read returned, or whether a compare-and-set succeeded. */
  readonly result?: HistoryValue | undefined;
}

/** An event that can be a line of its own, to show what is expected. */
export const exampleEvent = '{"process":0,"type":"invoke","f":"read"}';

/** @param line where it is, counted from 1; of an array, which of its events */
export function historyInvalid(
  { unit, line }: { readonly unit: PlaceUnit; readonly line: number },
  reason: string,
  options?: ErrorOptions,
): CodedError {
  return new CodedError('ERR_HISTORY_INVALID', `${unit} ${line}: ${reason}`, { unit, line, reason }, options);
}

/** Builds a history from events, validating each one as it is added. */
export class HistoryBuilder {
  readonly #values = new InternedValues();
  readonly #keys = new InternedKeys();
  readonly #recorder = new HistoryRecorder({ values: this.#values, keys: this.#keys });
  readonly #openOperations = new Map<number, { readonly operation: number; readonly event: HistoryEvent }>();
  readonly #places: RecordedPlaces;

  /** @param unit The word for an event's position in errors and verdicts. */
  constructor(unit: PlaceUnit = 'line') {
    this.#places = new RecordedPlaces(unit);
  }

  /**
   * Validates an event and adds it to the history.
   * @param event The event, which may come from an untrusted source.
   * @param place Its position, counted from 1. Default: after the last event.
   * @throws CodedError `ERR_HISTORY_INVALID`, with the position and the reason.
   */
  add(event: unknown, place: number = this.#places.last + 1): void {
    this.#places.add(place);
    const violation = eventViolation(event);
    if (violation !== undefined) this.refuse(place, violation);
    const checked = event as HistoryEvent;
    if (checked.type === 'invoke') this.#invoke(checked);
    else this.#complete(checked);
  }

  /** Returns the history so far. It is valid until the next call of {@link add}. */
  history(): History {
    return { ...this.#recorder.history(), places: this.#places };
  }

  /**
   * Rejects the event at `place`.
   * @throws CodedError `ERR_HISTORY_INVALID`, always.
   */
  refuse(place: number, reason: string, options?: ErrorOptions): never {
    throw historyInvalid({ unit: this.#places.unit, line: place }, reason, options);
  }

  #invoke(event: HistoryEvent): void {
    const { process } = event;
    if (this.#openOperations.has(process)) {
      this.refuse(
        this.#places.last,
        `process ${process} invokes an operation before its previous one has completed`,
      );
    }
    this.#openOperations.set(process, { operation: this.#record(event), event });
  }

  #record(event: HistoryEvent): number {
    const { process, value } = event;
    const key = this.#keys.idOf(event.key);
    if (event.f === 'read') return this.#recorder.invokeRead(process, key);
    if (event.f === 'cas') {
      const [from, to] = value as readonly [HistoryValue, HistoryValue];
      return this.#recorder.invokeCas(process, key, this.#values.idOf(from), this.#values.idOf(to));
    }
    const input = this.#values.idOf(value as HistoryValue);
    if (event.f === 'write') return this.#recorder.invokeWrite(process, key, input);
    return this.#recorder.invokeAppend(process, key, input);
  }

  #complete(event: HistoryEvent): void {
    const { process } = event;
    const open = this.#openOperations.get(process);
    if (open === undefined) {
      this.refuse(this.#places.last, `process ${process} completes an operation that it has not invoked`);
    }
    const difference = completionDifference(open.event, event);
    if (difference !== undefined) this.refuse(this.#places.last, difference);
    this.#openOperations.delete(process);
    if (event.type === 'fail') this.#recorder.fail(open.operation);
    else if (event.type === 'info') this.#recorder.info(open.operation);
    else this.#recorder.ok(open.operation, this.#resultId(event));
  }

  #resultId(event: HistoryEvent): number {
    if (event.f === 'cas') return event.result === true ? 1 : 0;
    return event.f === 'read' ? this.#values.idOf(event.result as HistoryValue) : NO_VALUE;
  }
}

/** JSON has numbers of any size, and JavaScript gives several of these the same value. */
function isRounded(value: unknown): boolean {
  return typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER);
}

const eventTypes = ['invoke', 'ok', 'fail', 'info'] as const;
const processMax = 0x7fff_ffff;

/** What is wrong with the fields of one event, or undefined. Fields that are not of the format are let be. */
function eventViolation(event: unknown): string | undefined {
  if (!isRecord(event)) {
    return `not a JSON object such as ${exampleEvent}`;
  }
  const { process, type, f, key, value, result } = event as Record<keyof HistoryEvent, unknown>;
  if (!isWhole(process, 0, processMax)) {
    return `"process" must be a whole number from 0 to ${processMax}, is ${shown(process)}`;
  }
  if (!(eventTypes as readonly unknown[]).includes(type)) {
    return `"type" must be one of ${eventTypes.join(', ')}, is ${shown(type)}`;
  }
  if (!(operationKinds as readonly unknown[]).includes(f)) {
    return `"f" must be one of ${operationKinds.join(', ')}, is ${shown(f)}`;
  }
  if (key !== undefined && typeof key !== 'string') return `"key" must be text, is ${shown(key)}`;
  const rounded = [value, result].flat().find(isRounded);
  if (rounded !== undefined) {
    return `a number beyond 2^53, here about ${rounded}, is not exact; write it as a string`;
  }
  const kind = f as OperationKind;
  if (type === 'invoke') return inputViolation(kind, value);
  if (value !== undefined && value !== null && kind !== 'read') return inputViolation(kind, value);
  return type === 'ok' ? resultViolation(kind, result) : undefined;
}

function inputViolation(f: OperationKind, value: unknown): string | undefined {
  if (f === 'read') return value === undefined || value === null ? undefined : 'a read takes no "value"';
  if (f === 'cas') {
    if (Array.isArray(value) && value.length === 2 && value.every(isHistoryValue)) return undefined;
    return `the "value" of a cas must be [from, to], is ${shown(value)}`;
  }
  if (isHistoryValue(value)) return undefined;
  return `the "value" of ${f} must be null, a boolean, a number or text, is ${shown(value)}`;
}

function resultViolation(f: OperationKind, result: unknown): string | undefined {
  if (f === 'cas' && typeof result !== 'boolean') {
    return `the "result" of an ok cas must be true or false, is ${shown(result)}`;
  }
  if (f === 'read' && !isHistoryValue(result)) {
    return `the "result" of an ok read must be null, a boolean, a number or text, is ${shown(result)}`;
  }
  return undefined;
}

/** How a completion contradicts its invocation, or undefined. What it leaves out it does not contradict. */
function completionDifference(invoked: HistoryEvent, completed: HistoryEvent): string | undefined {
  const { process } = invoked;
  if (completed.f !== invoked.f) {
    return `process ${process} completes a ${completed.f}, but its open operation is a ${invoked.f}`;
  }
  if (completed.key !== undefined && completed.key !== invoked.key) {
    return `process ${process} completes on key ${shown(completed.key)} what it invoked on key ${shown(invoked.key)}`;
  }
  const repeats = completed.value === undefined || completed.value === null || invoked.f === 'read';
  if (repeats || JSON.stringify(completed.value) === JSON.stringify(invoked.value)) return undefined;
  return `process ${process} completes with "value" ${shown(completed.value)} what it invoked with ${shown(invoked.value)}`;
}

function isHistoryValue(value: unknown): value is HistoryValue {
  return value === null || ['boolean', 'number', 'string'].includes(typeof value);
}

/** At most forty characters of a value that should not have been there. */
function shown(value: unknown): string {
  if (value === undefined) return 'missing';
  const text = JSON.stringify(value);
  return text.length <= 40 ? text : `${text.slice(0, 37)}...`;
}
