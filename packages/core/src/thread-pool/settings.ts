/** Checks the options of a pool that owns its threads, and fills in their defaults. */
import { availableParallelism } from 'node:os';
import { checkMailboxOptions } from '../actor/mailbox.ts';
import { delayMsMax } from '../async/clock.ts';
import { checkNames, isRecord, isWhole } from '../checks.ts';
import { optionInvalid } from '../errors/coded-error.ts';
import type { ThreadPoolOptions } from './thread-pool.ts';

type Defaulted = 'threadsMin' | 'threadsMax' | 'idleMs' | 'concurrency' | 'resume' | 'stopTimeoutMs';
export type PoolSettings = ThreadPoolOptions & Required<Pick<ThreadPoolOptions, Defaulted>>;

type Rule = readonly [allowed: string, holds: (value: unknown) => boolean];

const threadsLimit = 1_024;

const wholeNumber = (min: number, max?: number): Rule => [
  max === undefined ? `a whole number >= ${min}` : `a whole number from ${min} to ${max}`,
  (value) => isWhole(value, min, max),
];
const duration = (min: number): Rule => [
  `milliseconds from ${min} to ${delayMsMax}`,
  (value) => typeof value === 'number' && value >= min && value <= delayMsMax,
];
const rules: Readonly<Record<keyof ThreadPoolOptions, Rule>> = {
  threadsMin: wholeNumber(0, threadsLimit),
  threadsMax: wholeNumber(1, threadsLimit),
  idleMs: duration(1),
  concurrency: wholeNumber(1),
  runMsMax: duration(1),
  interruptAfterMs: duration(0),
  recycleAfterCalls: wholeNumber(1),
  resume: ['true or false', (value) => typeof value === 'boolean'],
  onCall: ['a function', (value) => typeof value === 'function'],
  argument: ['any value', () => true],
  mailbox: ['an object, such as { capacity: 100 }', isRecord],
  heapMiB: wholeNumber(1),
  log: ['a logger, such as console', (value) => typeof Reflect.get(Object(value), 'warn') === 'function'],
  stopTimeoutMs: duration(1_000),
};

/** @throws CodedError `ERR_OPTION_INVALID` */
export function settingsOf(options: ThreadPoolOptions): PoolSettings {
  checkNames(options, Object.keys(rules));
  for (const [name, [allowed, holds]] of Object.entries(rules)) {
    const value: unknown = Reflect.get(options, name);
    if (value !== undefined && !holds(value)) throw optionInvalid(name, value, allowed);
  }
  const { threadsMin = 1, idleMs = 30_000, concurrency = 1, resume = true, stopTimeoutMs = 10_000 } = options;
  const { threadsMax = Math.max(threadsMin, availableParallelism()), mailbox = {} } = options;
  if (threadsMax < threadsMin)
    throw optionInvalid('threadsMax', threadsMax, `at least threadsMin, which is ${threadsMin}`);
  checkNames(mailbox, ['capacity', 'overflow'], 'mailbox.');
  checkMailboxOptions(mailbox);
  return { ...options, threadsMin, threadsMax, idleMs, concurrency, resume, stopTimeoutMs };
}
