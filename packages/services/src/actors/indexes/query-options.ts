/** The options and the result of a query across actors. */
import type { IndexRange, KeySpan } from '@quorate/cluster/store/format/row-indexes';
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { checkWhole, invalid } from '../../format/limits.ts';
import { type Bytes, beyond } from '../replicated/pages/bytes.ts';
import type { Index } from './declared-index.ts';
import { isCut, nullPart, otherPart, partOf, spanOfType, textBytesMax } from './index-keys.ts';

type Scalar = string | number | bigint | boolean | Date | null | undefined;

/** The fields of a state that an index can name. An array has to be one in the state of a new actor. */
export type IndexField<State> = {
  [Field in keyof State & string]-?: State[Field] extends Scalar
    ? Field
    : State[Field] extends readonly Scalar[]
      ? Field
      : never;
}[keyof State & string];

type ItemOf<Value> = Value extends readonly (infer Item)[] ? Item : Value extends undefined ? null : Value;
type ValueOf<State, Field> = ItemOf<State[Field & keyof State]>;

/** Each length of the prefix has its own type for the bounds. */
type Bounds<State, Fields, Prefix extends unknown[] = []> = Fields extends readonly [
  infer Next,
  ...infer Rest,
]
  ?
      | ((Prefix extends [] ? { readonly prefix?: readonly [] } : { readonly prefix: Readonly<Prefix> }) & {
          readonly from?: NonNullable<ValueOf<State, Next>> | undefined;
          readonly to?: NonNullable<ValueOf<State, Next>> | undefined;
        })
      | Bounds<State, Rest, [...Prefix, ValueOf<State, Next>]>
  : { readonly prefix: Readonly<Prefix>; readonly from?: undefined; readonly to?: undefined };

/** `prefix` gives the values of the first fields, and `from <= value < to` holds for the next one. */
export type QueryOptions<State, Fields> = Bounds<State, Fields> & {
  readonly reverse?: boolean | undefined;
  /** 0 to 1,000. Default: 100. */
  readonly limit?: number | undefined;
  /** The `next` of the previous page. */
  readonly after?: string | undefined;
  /** Asks for the `count` of the whole range, which stops at this number. At most 10,000. */
  readonly countUpTo?: number | undefined;
};

/** The result of {@link DurableActors.query}. */
export interface QueryPage<State> {
  /** If a state is unreadable, as when its migration fails, only using it throws. */
  readonly actors: { readonly id: string; readonly state: State }[];
  /** The `after` of the next page. It is encrypted, so a browser may have it. Undefined on the last page. */
  readonly next: string | undefined;
  /** Undefined without `countUpTo`. */
  readonly count: number | undefined;
}

export interface Query {
  readonly index: Index;
  /** The cursor has not been applied to it. */
  readonly range: IndexRange;
  readonly after: string | undefined;
  readonly wantsCount: boolean;
}

const optionNames = ['prefix', 'from', 'to', 'reverse', 'limit', 'after', 'countUpTo'] as const;
const valueTypes = 'a string, number, bigint, boolean or date';

/** @throws CodedError ERR_OPTION_INVALID */
export function queryOf(index: Index, options: object): Query {
  checkOptionNames(options, optionNames);
  const given = options as Partial<Record<(typeof optionNames)[number], unknown>>;
  const { prefix: values = [], from, to, reverse = false, limit = 100, after, countUpTo } = given;
  if (typeof reverse !== 'boolean') throw invalid('reverse', reverse, 'true or false');
  if (after !== undefined && typeof after !== 'string') throw invalid('after', after, 'the next of a page');
  const prefix = prefixOf(index, values, from !== undefined || to !== undefined);
  const [low, high] = boundsOf(from, to);
  const whole: KeySpan = [prefix + low, prefix + high];
  const range = {
    identity: index.identity,
    prefix,
    whole,
    rest: whole,
    isReverse: reverse,
    limit: checkWhole('limit', limit, 0, 1_000),
    countMax: countUpTo === undefined ? 0 : checkWhole('countUpTo', countUpTo, 0, 10_000),
  };
  return { index, range, after, wantsCount: countUpTo !== undefined };
}

function prefixOf({ fields, arrayAt }: Index, values: unknown, isBounded: boolean): Bytes {
  const most = fields.length - Number(isBounded);
  if (!Array.isArray(values) || values.length > most)
    throw invalid('prefix', values, `an array with the values of at most ${most} of ${fields.join(', ')}`);
  // An actor would otherwise be listed once for each of its items, and not at all without one.
  if (values.length <= arrayAt)
    throw invalid('prefix', values, `values up to one item of the array ${fields[arrayAt]}`);
  const parts = Array.from(values, (value, at) => {
    const part = partOf(value);
    // A value that the app has failed to find must not select the actors that have none.
    if (value === undefined || part === otherPart)
      throw invalid(`prefix[${at}]`, value, `${valueTypes}, or null`);
    return part;
  });
  return parts.join('');
}

/** An open end stays within the type of the other bound, so that `to: nowMs` does not select null. */
function boundsOf(from: unknown, to: unknown): KeySpan {
  const [low, high] = [boundOf('from', from), boundOf('to', to)];
  const either = low ?? high;
  if (either === undefined) return ['', beyond];
  const [first, last] = spanOfType(either);
  if (high !== undefined && spanOfType(high)[0] !== first)
    throw invalid('to', to, 'a value of the type of from');
  return [low ?? first, high ?? last];
}

function boundOf(name: string, value: unknown): Bytes | undefined {
  if (value === undefined) return undefined;
  const part = partOf(value);
  if (part === nullPart || part === otherPart) throw invalid(name, value, valueTypes);
  if (isCut(part))
    throw invalid(name, value, `at most ${textBytesMax} bytes, by which an index sorts strings`);
  return part;
}

/** A cursor can only narrow the range. */
export function rangeBehind(range: IndexRange, key: Bytes): IndexRange {
  const [low, high] = range.whole;
  const rest: KeySpan = range.isReverse
    ? [low, key < high ? key : high]
    : [key < low ? low : `${key}\0`, high];
  return { ...range, rest };
}
